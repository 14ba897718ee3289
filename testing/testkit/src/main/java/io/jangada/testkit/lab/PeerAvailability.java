package io.jangada.testkit.lab;

import java.util.concurrent.TimeUnit;

/**
 * Tracks whether one server answers, and how long calls to it take, to avoid useless calls.
 *
 * <p>A server counts as silent if a call has had no answer for longer than usual, or if it has never answered or not
 * for a long time and a call is open. Calls to a silent server have growing intervals, like attempts to reconnect. Any
 * message from the server ends this. Thread-safe.
 */
final class PeerAvailability {
    /** Longer than an unreliable network delays a request that it loses once, and the processing time. */
    private static final long PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(60);

    /** Longer than an unreliable network delays a request. Slower servers do not count for a majority. */
    private static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    /** Longer than a call takes that is lost twice. A server that has not answered by then is away. */
    private static final long ABSENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Longer than a call takes on a reliable network. */
    private static final long QUICK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** A server that has returned within this time may soon be away again. */
    private static final long RETURN_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A server that was heard within this time counts as available. */
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /**
     * The first and the longest interval between calls to a silent server. The intervals are longer for a server that
     * has never answered.
     */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(190);
    private static final long PAUSE_AT_FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long LONGEST_PAUSE_AT_FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(1_000);

    private boolean known;
    private long heardAtNanos;
    private boolean open;
    /** The time of the first call without a later message from the server, if {@link #open}. */
    private long openSinceNanos;

    /** True if one of the open calls carries a message that the sender does not repeat. */
    private boolean openMatters;

    private long calledAtNanos;
    private long pauseNanos = PAUSE_AT_FIRST_NANOS;
    private boolean lost;
    private long callNanos;
    private long returnedAtNanos = -RETURN_NANOS;

    /**
     * Returns whether to call the server now. If not, the message is lost, as on a broken connection.
     *
     * @param matters whether the sender must be notified of the loss when the server is heard again
     */
    synchronized boolean mayCall(boolean matters, long nowNanos) {
        if (isSilent(nowNanos)) {
            if (nowNanos - calledAtNanos < pauseNanos) {
                lost |= matters;
                return false;
            }
            pauseNanos = Math.min(2 * pauseNanos, known ? LONGEST_PAUSE_NANOS : LONGEST_PAUSE_AT_FIRST_NANOS);
        }
        if (!open) {
            open = true;
            openSinceNanos = nowNanos;
        }
        calledAtNanos = nowNanos;
        openMatters |= matters;
        return true;
    }

    private boolean isSilent(long nowNanos) {
        return open && (!known || nowNanos - heardAtNanos > FRESH_NANOS || nowNanos - openSinceNanos >= PATIENCE_NANOS);
    }

    /**
     * Records a message from the server. Returns true if a message that matters has been lost since the previous one,
     * or probably has: an available server would have answered it by now.
     */
    synchronized boolean heard(long nowNanos) {
        boolean hasLost = lost || (open && openMatters && nowNanos - openSinceNanos >= PATIENCE_NANOS);
        if (isAway(nowNanos)) {
            returnedAtNanos = nowNanos;
        }
        lost = false;
        openMatters = false;
        known = true;
        heardAtNanos = nowNanos;
        open = false;
        pauseNanos = PAUSE_NANOS;
        return hasLost;
    }

    /** Records that a call was answered after this time. */
    synchronized void answeredAfter(long nanos) {
        callNanos = callNanos == 0 ? nanos : (callNanos + nanos) / 2;
    }

    /** Returns the recent average duration of calls. */
    synchronized long callNanos() {
        return callNanos;
    }

    /** Returns whether this server has answered before and no call to it is overdue. */
    synchronized boolean isAnswering(long nowNanos) {
        return known && (!open || nowNanos - openSinceNanos < ANSWER_NANOS);
    }

    /** Returns whether a call to this server has taken longer than usual. */
    synchronized boolean isOverdue(long nowNanos) {
        return known && open && nowNanos - openSinceNanos >= (callNanos > QUICK_NANOS ? ANSWER_NANOS : QUICK_NANOS);
    }

    private boolean isAway(long nowNanos) {
        return known && open && nowNanos - openSinceNanos >= ABSENCE_NANOS;
    }

    /** Returns whether this server has stopped answering, or did so until recently. */
    synchronized boolean isUnsteady(long nowNanos) {
        return isAway(nowNanos) || nowNanos - returnedAtNanos < RETURN_NANOS;
    }
}
