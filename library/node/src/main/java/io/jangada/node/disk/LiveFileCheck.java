package io.jangada.node.disk;

import java.util.concurrent.TimeUnit;

/**
 * Delays the copy of the files of a snapshot until their stamps can show that commands write to them.
 *
 * <p>The node learns the paths only from {@code files()}, which may itself write the files, and runs concurrently with
 * later commands. If such commands have run, a further command must leave the stamps unchanged. If none arrives, the
 * node takes the snapshot again.
 */
final class LiveFileCheck {
    /** Longer than a tick of the clock for file times. A second write in one tick leaves a stamp unchanged. */
    static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    enum Step {
        /** The store has not asked for files that commands could change. */
        UNLISTED,
        LISTED,
        AWAITS_TICK,
        AWAITS_COMMAND,
        COPY,
        REPEAT
    }

    private final AppliedBatches batches;
    private Step step = Step.UNLISTED;
    private long change;
    private long startNanos;
    private long untilNanos;

    LiveFileCheck(AppliedBatches batches) {
        this.batches = batches;
        this.change = batches.latest();
    }

    /** Records that the files have stamps, and returns whether the store may copy them now. */
    boolean permitsCopy() {
        step = step == Step.UNLISTED ? Step.LISTED : step;
        return step == Step.COPY;
    }

    boolean waits() {
        return step == Step.LISTED || step == Step.AWAITS_TICK || step == Step.AWAITS_COMMAND;
    }

    Step advance(long nowNanos) {
        if (step == Step.UNLISTED) {
            startNanos = nowNanos;
        } else if (step == Step.LISTED) {
            step = Step.AWAITS_TICK;
            untilNanos = nowNanos + PAUSE_NANOS;
        } else if (step == Step.AWAITS_TICK && nowNanos >= untilNanos) {
            step = batches.latest() == change ? Step.COPY : Step.AWAITS_COMMAND;
            change = batches.latest();
            // A repetition succeeds only in a pause between commands that is as long as this attempt.
            untilNanos = nowNanos + 2 * (nowNanos - startNanos);
        } else if (step == Step.AWAITS_COMMAND && batches.hasEndedAfter(change)) {
            step = Step.COPY;
        } else if (step == Step.AWAITS_COMMAND && nowNanos >= untilNanos && batches.isIdle()) {
            step = Step.REPEAT;
        }
        return step;
    }
}
