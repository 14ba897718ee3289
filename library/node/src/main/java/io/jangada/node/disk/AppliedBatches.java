package io.jangada.node.disk;

import java.util.concurrent.atomic.AtomicLong;

/** The progress of the state machine, for a {@link LiveFileCheck}. Only the applier changes it. */
public final class AppliedBatches {
    /** The number of the latest command, timer or restore. */
    private final AtomicLong begun = new AtomicLong();

    private volatile long ended;

    /** Precedes a call that can change the state. */
    public void begin() {
        begun.incrementAndGet();
    }

    /** Follows the end of a batch. */
    public void end() {
        ended = begun.get();
    }

    long latest() {
        return begun.get();
    }

    boolean isIdle() {
        return ended == begun.get();
    }

    boolean hasEndedAfter(long change) {
        return ended > change;
    }
}
