package io.jangada.storage.shared;

import java.util.concurrent.TimeUnit;

/** Schedules the passes over a segment with records that cannot be read. Not thread-safe. */
final class PassRetries {
    /** The first pause is a second, and each further one is twice as long, up to this exponent. */
    private static final int MAX_DOUBLINGS = 6;

    private int pauses;
    /** True from a failed read until the end of the next pause. */
    private boolean failed;

    private long resumeAtNanos = Long.MAX_VALUE;

    /** Records a failed read. Returns whether to warn: at the first one, and then once in each long pause. */
    boolean fail() {
        boolean warns = !failed && (pauses == 0 || pauses == MAX_DOUBLINGS);
        failed = true;
        return warns;
    }

    /** Returns whether the next pass must wait for {@link #resumeIfDue}. */
    boolean mustPause() {
        return failed;
    }

    /** Starts or ends the pause after a failed pass. Returns its end, or {@link Long#MAX_VALUE} if it has ended. */
    long resumeIfDue(long nowNanos) {
        if (resumeAtNanos == Long.MAX_VALUE) {
            resumeAtNanos = nowNanos + TimeUnit.SECONDS.toNanos(1L << pauses);
        } else if (nowNanos - resumeAtNanos >= 0) {
            resumeAtNanos = Long.MAX_VALUE;
            failed = false;
            pauses = Math.min(MAX_DOUBLINGS, pauses + 1);
        }
        return resumeAtNanos;
    }
}
