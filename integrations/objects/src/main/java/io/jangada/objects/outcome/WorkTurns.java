package io.jangada.objects.outcome;

import org.jspecify.annotations.Nullable;

/**
 * Divides the time of the leader between requests and due timers. The older command runs first, until its kind has had
 * half a second more than the other. Then both kinds get equal time, however many wait and however long each takes.
 */
final class WorkTurns {
    private static final long SLICE_NANOS = 500_000_000;

    /** A pause of the whole group counts for one kind, and must not delay that kind for as long again. */
    private static final long MAX_LEAD_NANOS = 4 * SLICE_NANOS;

    /** The time of the timers minus that of the requests, while both kinds have waited. */
    private long leadNanos;

    /** 1 if a timer has the turn and a request waits, -1 for the reverse, otherwise 0. */
    private int turn;

    private long turnStartNanos;

    /** Returns the next command. Its turn lasts until the next call, so it includes waits for commits. */
    @Nullable
    PendingWork choose(@Nullable PendingWork request, @Nullable PendingWork dueTimer, long nowNanos) {
        leadNanos += turn * (nowNanos - turnStartNanos);
        leadNanos = Math.max(-MAX_LEAD_NANOS, Math.min(leadNanos, MAX_LEAD_NANOS));
        turnStartNanos = nowNanos;
        turn = 0;
        if (dueTimer == null) {
            leadNanos = 0;
            return request;
        } else if (request == null) {
            // The timers keep their lead, so that a crowd of them delays only the first of consecutive calls.
            leadNanos = Math.max(0, leadNanos);
            return dueTimer;
        }
        boolean timerIsNext =
                Math.abs(leadNanos) < SLICE_NANOS ? dueTimer.dueMillis <= request.dueMillis : leadNanos < 0;
        turn = timerIsNext ? 1 : -1;
        return timerIsNext ? dueTimer : request;
    }
}
