package io.jangada.testkit.lab;

import io.jangada.core.message.PreVoteRequest;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Delays and limits the pre-vote requests of a server, because the labs count calls.
 *
 * <ul>
 *   <li>If this server has just granted a pre-vote, its own request waits, and is dropped if there is a leader by then.
 *       When several servers start at the same time, the second candidate cannot win.
 *   <li>A request that was rejected twice and has not changed is sent less often. It is rejected because another server
 *       has a longer log and must become the candidate itself.
 * </ul>
 *
 * The effect is that of a delayed or lost message, which Raft tolerates. Thread-safe.
 */
final class PreVoteThrottle {
    /** By then, the other candidate leads and has sent a message, or has failed. */
    private static final long WAIT_NANOS = HeartbeatLimiter.LEAST_NANOS;

    /** After this number of rejections, a request is sent less often. */
    private static final int MAX_REJECTIONS = 2;

    private static final long REPEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

    /** Requests to several servers within this time belong to one round. */
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final LabTime time;
    private final Consumer<PreVoteRequest> sender;
    private long grantedAtNanos = -WAIT_NANOS;
    private long leaderHeardAtNanos = -WAIT_NANOS;
    /** The latest request, to any server. */
    private long term;

    private long lastIndex;
    private long askedAtNanos = -REPEAT_NANOS;
    /** The number of rounds in which a server has rejected this request. */
    private int rejections;

    private boolean isRoundRejected;

    PreVoteThrottle(LabTime time, Consumer<PreVoteRequest> sender) {
        this.time = time;
        this.sender = sender;
    }

    /** Records that this server has granted a pre-vote to another one. */
    synchronized void preVoteGranted() {
        grantedAtNanos = time.elapsedNanos();
    }

    /** Records a message from a leader. */
    synchronized void leaderHeard() {
        leaderHeardAtNanos = time.elapsedNanos();
    }

    /** Records that another server has rejected a pre-vote request. */
    synchronized void preVoteRejected() {
        rejections += isRoundRejected ? 0 : 1;
        isRoundRejected = true;
    }

    /** Records that a silent server has answered. It may grant the next request. */
    synchronized void peerReturned() {
        rejections = 0;
    }

    /** Returns whether to send this request now. */
    private boolean isSent(PreVoteRequest question) {
        long now = time.elapsedNanos();
        boolean same = question.term() == term && question.lastLogIndex() == lastIndex;
        boolean again = now - askedAtNanos >= ROUND_NANOS;
        if (same && again && rejections >= MAX_REJECTIONS && now - askedAtNanos < REPEAT_NANOS) {
            return false;
        }
        if (!same) {
            rejections = 0;
        }
        if (!same || again) {
            isRoundRejected = false;
            askedAtNanos = now;
        }
        term = question.term();
        lastIndex = question.lastLogIndex();
        return true;
    }

    /** Sends the request, at once or after the other candidate has had its time. */
    void ask(PreVoteRequest question) {
        long grantedAt;
        long wait;
        synchronized (this) {
            if (!isSent(question)) {
                return;
            }
            grantedAt = grantedAtNanos;
            wait = grantedAt + WAIT_NANOS - time.elapsedNanos();
        }
        if (wait <= 0) {
            sender.accept(question);
        } else {
            time.after(wait, () -> askUnlessLeader(question, grantedAt));
        }
    }

    private void askUnlessLeader(PreVoteRequest question, long sinceNanos) {
        boolean leaderHeard;
        synchronized (this) {
            leaderHeard = leaderHeardAtNanos >= sinceNanos;
        }
        if (!leaderHeard) {
            sender.accept(question);
        }
    }
}
