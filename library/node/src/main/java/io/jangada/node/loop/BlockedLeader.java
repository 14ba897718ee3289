package io.jangada.node.loop;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.RaftStatus;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.Event;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers the leadership while the state machine of this node is blocked, because it answers no client. The target
 * must have applied the entries that block this node. So if all members are blocked, the leadership does not circle.
 * Only for the thread of the loop.
 */
final class BlockedLeader {
    private static final Logger LOG = LoggerFactory.getLogger(BlockedLeader.class);

    /** The request id for which no client waits. */
    private static final long NO_REQUEST = 0;

    /** The number of longest election timeouts without an applied entry before each attempt. */
    private static final int TIMEOUTS = 10;

    private long timeoutNanos;
    private long appliedIndex;

    /** The commit index when the state machine stopped to advance; 0 while it has nothing to apply. */
    private long dueIndex;

    private long nextAttemptNanos;
    private boolean seeksTarget;
    private long attemptTerm;

    BlockedLeader(long electionTimeoutMaxNanos) {
        this.timeoutNanos = electionTimeoutMaxNanos;
    }

    void setTimeoutNanos(long electionTimeoutMaxNanos) {
        timeoutNanos = electionTimeoutMaxNanos;
    }

    /** Returns a read if an attempt is due. Its heartbeats make even idle followers report their applied index. */
    @Nullable
    Event check(RaftStatus status, long applied, long nowNanos) {
        if (applied != appliedIndex || applied >= dueIndex) {
            appliedIndex = applied;
            dueIndex = status.commitIndex();
            nextAttemptNanos = nowNanos + TIMEOUTS * timeoutNanos;
            seeksTarget = false;
            attemptTerm = 0;
            return null;
        }
        // The time as a follower counts too, so that a leadership that returns leaves again at once.
        boolean hasReturned = attemptTerm != 0 && attemptTerm != status.term();
        if (!status.leads() || (nowNanos - nextAttemptNanos < 0 && !hasReturned)) {
            return null;
        }
        attemptTerm = status.term();
        nextAttemptNanos = nowNanos + TIMEOUTS * timeoutNanos;
        seeksTarget = true;
        return new Event.Read(List.of(NO_REQUEST));
    }

    /** Returns a transfer if this message shows a voter that works. Each attempt has at most one. */
    @Nullable
    Event received(Message message, RaftStatus status) {
        if (!seeksTarget
                || !status.leads()
                || !(message instanceof HeartbeatResponse response)
                || response.term() != status.term()
                || response.appliedIndex() < dueIndex
                || !mayLead(status.currentMembership(), response.from())) {
            return null;
        }
        seeksTarget = false;
        LOG.warn(
                inGroup("node {} transfers its leadership to node {}: its state machine has applied nothing after"
                        + " entry {} for at least {} ms. Find the call that blocks, or restart this node"),
                status.self(),
                response.from(),
                appliedIndex,
                TimeUnit.NANOSECONDS.toMillis(TIMEOUTS * timeoutNanos));
        return new Event.Transfer(NO_REQUEST, response.from(), timeoutNanos);
    }

    private static boolean mayLead(Membership members, NodeId node) {
        return members.isVoter(node) && members.infoOf(node).priority() > MemberInfo.NEVER_LEADS;
    }
}
