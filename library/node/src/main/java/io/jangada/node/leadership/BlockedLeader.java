package io.jangada.node.leadership;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.RaftStatus;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.step.Event;
import io.jangada.node.duty.Turn;
import io.jangada.node.observe.Slowness;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the leadership to a voter that works, while this node does not:
 *
 * <ul>
 *   <li>Its state machine is blocked, and the voter has applied the entries that block it.
 *   <li>It limps: without overload, its process or its disk is {@linkplain Slowness much slower} than the voter's.
 * </ul>
 *
 * So if all members are blocked or slow, the leadership does not circle. Only for the thread of the loop.
 */
final class BlockedLeader {
    private static final Logger LOG = LoggerFactory.getLogger(BlockedLeader.class);

    /** The number of longest election timeouts without an applied entry before each attempt. */
    static final int TIMEOUTS = 10;

    /** The number of longest election timeouts for which a limping leader does not get its leadership back. */
    private static final int REST = 60;

    /** So many uncommitted entries show an overload, which would follow the leadership. */
    private static final int OVERLOAD_ENTRIES = 1_000;

    private final Slowness slowness;
    private long timeoutNanos;
    private long appliedIndex;

    /** The commit index when the state machine stopped to advance; 0 while it has nothing to apply. */
    private long dueIndex;

    private long nextAttemptNanos;
    private long progressNanos;
    private boolean seeksTarget;
    private long attemptTerm;

    /** The commit index at the latest probe of a slow leader, or when it became slow; -1 while it is not slow. */
    private long slowIndex = -1;

    /** The previous {@link #slowIndex}, which a healthy voter has applied; -1 if no attempt is open. */
    private long healthyIndex = -1;

    private long nextProbeNanos;

    BlockedLeader(long electionTimeoutMaxNanos, Slowness slowness) {
        this.slowness = slowness;
        this.timeoutNanos = electionTimeoutMaxNanos;
    }

    void setTimeoutNanos(long electionTimeoutMaxNanos) {
        timeoutNanos = electionTimeoutMaxNanos;
    }

    /** Returns a read if an attempt is due. Its heartbeats make even idle followers report their applied index. */
    @Nullable
    Event check(RaftStatus status, long applied, boolean rejectsCommands, long nowNanos) {
        boolean overloaded = rejectsCommands || status.lastIndex() - status.commitIndex() >= OVERLOAD_ENTRIES;
        boolean limps = checkSpeed(status, overloaded, nowNanos);
        return checkMachine(status, applied, nowNanos) || limps ? Turn.PROBE : null;
    }

    /** Returns whether the state machine has had work, but no progress, for the longest election timeout. */
    boolean isBlocked(long applied, long nowNanos) {
        return applied == appliedIndex && applied < dueIndex && nowNanos - progressNanos >= timeoutNanos;
    }

    boolean seeksTarget() {
        return seeksTarget || healthyIndex >= 0;
    }

    private boolean checkSpeed(RaftStatus status, boolean overloaded, long nowNanos) {
        if (!status.leads() || overloaded || !slowness.isSlow(nowNanos)) {
            slowIndex = -1;
            healthyIndex = -1;
        } else if (slowIndex < 0 || nowNanos - nextProbeNanos >= 0) {
            healthyIndex = slowIndex;
            slowIndex = status.commitIndex();
            nextProbeNanos = nowNanos + timeoutNanos;
            return healthyIndex >= 0;
        }
        return false;
    }

    private boolean checkMachine(RaftStatus status, long applied, long nowNanos) {
        if (applied != appliedIndex || applied >= dueIndex) {
            appliedIndex = applied;
            dueIndex = status.commitIndex();
            progressNanos = nowNanos;
            nextAttemptNanos = nowNanos + TIMEOUTS * timeoutNanos;
            seeksTarget = false;
            attemptTerm = 0;
            return false;
        }
        // The time as a follower counts too, so that a leadership that returns leaves again at once.
        boolean hasReturned = attemptTerm != 0 && attemptTerm != status.term();
        if (!status.leads() || (nowNanos - nextAttemptNanos < 0 && !hasReturned)) {
            return false;
        }
        attemptTerm = status.term();
        nextAttemptNanos = nowNanos + TIMEOUTS * timeoutNanos;
        seeksTarget = true;
        return true;
    }

    /** Returns a transfer if this message of a fit voter shows that it works. Each attempt has at most one. */
    @Nullable
    Event received(Message message, RaftStatus status, long nowNanos) {
        if (!status.leads() || !(message instanceof HeartbeatResponse response) || response.term() != status.term()) {
            return null;
        }
        String why;
        if (seeksTarget && response.appliedIndex() >= dueIndex) {
            why = "its state machine has applied nothing after entry " + appliedIndex + " for at least "
                    + TimeUnit.NANOSECONDS.toMillis(TIMEOUTS * timeoutNanos)
                    + " ms. Find the call that blocks, or restart this node";
        } else if (healthyIndex >= 0
                && response.appliedIndex() >= healthyIndex
                && slowness.isSlowerThan(response.delayNanos(), nowNanos)) {
            why = slowness.describe(nowNanos);
            // A transfer that fails stops the group for a timeout, so only the first repetition follows soon.
            nextProbeNanos = nowNanos + (slowness.rests(nowNanos) ? REST : TIMEOUTS) * timeoutNanos;
            slowness.restUntil(nowNanos + REST * timeoutNanos);
        } else {
            return null;
        }
        seeksTarget = false;
        healthyIndex = -1;
        LOG.warn(inGroup("node {} transfers its leadership to node {}: {}"), status.self(), response.from(), why);
        return new Event.Transfer(Turn.NO_REQUEST, response.from(), timeoutNanos);
    }
}
