package io.jangada.storage.shared;

import java.util.concurrent.TimeUnit;

/**
 * Schedules the passes over a segment with records that cannot be read. A read error can be temporary, so entries count
 * as lost only after all passes have failed for about two minutes. Not thread-safe.
 */
final class PassRetries {
    /** The first pause is a second, and each further one is twice as long. */
    private static final int PAUSES = 7;

    private int pauses;
    /** True from a failed read until the end of the next pause. */
    private boolean failed;

    private long resumeAtNanos = Long.MAX_VALUE;

    /** Records a failed read. Returns whether it is the first one in this segment. */
    boolean fail() {
        boolean first = !failed && pauses == 0;
        failed = true;
        return first;
    }

    /** Returns whether the next pass must wait for {@link #resumeIfDue}. */
    boolean mustPause() {
        return failed;
    }

    /** Returns whether a record that fails in the current pass is lost. */
    boolean isExhausted() {
        return pauses == PAUSES;
    }

    /** Starts or ends the pause after a failed pass. Returns its end, or {@link Long#MAX_VALUE} if it has ended. */
    long resumeIfDue(long nowNanos) {
        if (resumeAtNanos == Long.MAX_VALUE) {
            resumeAtNanos = nowNanos + TimeUnit.SECONDS.toNanos(1L << Math.min(pauses, PAUSES - 1));
        } else if (nowNanos - resumeAtNanos >= 0) {
            resumeAtNanos = Long.MAX_VALUE;
            failed = false;
            pauses = Math.min(PAUSES, pauses + 1);
        }
        return resumeAtNanos;
    }
}
