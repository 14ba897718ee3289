package io.jangada.core.role;

import io.jangada.core.message.TimeoutNow;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.NodeId;
import io.jangada.core.read.HeartbeatRounds;
import io.jangada.core.replication.Replicator;
import io.jangada.core.step.TransferOutcome;
import org.jspecify.annotations.Nullable;

/**
 * Transfers leadership to another voter (thesis §3.10).
 *
 * <p>The leader accepts no new work, replicates the whole log to the target, and then requests it to start an election.
 * The transfer ends when this leader is deposed, after a timeout, or when it is aborted. In the last two cases this
 * node continues to lead.
 */
final class LeadershipTransfer {
    /** The request id of a transfer that no client has requested. */
    private static final long NO_REQUEST = 0;

    /** The longest election timeouts for which a new leader does not transfer to a higher priority. */
    private static final int TIMEOUTS_AFTER_ELECTION = 4;

    /** The same after a target could not win, for example for lack of links. Each attempt stops the group. */
    private static final int TIMEOUTS_AFTER_FAILURE = 100;

    /** The urgency with which a leader transfers its leadership without a request. */
    private enum Leaving {
        NO,
        /** The leader should not lead, but does if no other voter takes over. */
        IF_POSSIBLE,
        /** The leader cannot lead: it is a witness or has been removed from the voters. */
        IN_ANY_CASE
    }

    private final Context context;
    private final Replicator replicator;
    final Successors successors;
    private final long startNanos;
    private final int waitTimeouts;
    /** True if this node serves whatever its priority: it got the leadership by a transfer, or succeeds itself. */
    private final boolean stays;

    private long requestId;
    private NodeId target = NodeId.NONE;
    private long deadlineNanos;
    private long holdsCommandsUntilNanos;
    /** True if the target has received the request since the last heartbeat. */
    private boolean sentSinceHeartbeat;
    /** True if the target has received the request in this transfer. */
    private boolean sentInTransfer;
    /** True if any node has received a request in this term. */
    private boolean sentInTerm;

    private long leaseUsedUntilNanos;
    private Leaving leaving = Leaving.NO;

    private long leaveDeadlineNanos;

    /** @param afterFailure whether this node succeeds itself, because the target of its transfer could not win */
    LeadershipTransfer(
            Context context, Replicator replicator, HeartbeatRounds rounds, boolean stays, boolean afterFailure) {
        this.waitTimeouts = afterFailure ? TIMEOUTS_AFTER_FAILURE : TIMEOUTS_AFTER_ELECTION;
        this.stays = stays;
        this.context = context;
        this.replicator = replicator;
        this.successors = new Successors(context, replicator, rounds);
        this.startNanos = context.now();
        this.leaseUsedUntilNanos = context.now();
    }

    boolean isOpen() {
        return !target.isNone();
    }

    /**
     * Returns whether any node has been requested to start an election in this term. The request may arrive at any
     * time, so this leader can no longer use its lease.
     */
    boolean hasSentRequest() {
        return sentInTerm;
    }

    /** Records that clients may read with the lease until this time. No election is requested before. */
    void leaseUsedUntil(long untilNanos) {
        if (untilNanos - leaseUsedUntilNanos > 0) {
            leaseUsedUntilNanos = untilNanos;
        }
    }

    /**
     * Starts a transfer that a client has requested.
     *
     * @param wanted the new leader, or {@link NodeId#NONE} to choose the best one
     * @return the outcome if no transfer starts, or null
     */
    @Nullable
    TransferOutcome begin(long id, NodeId wanted, long timeoutNanos) {
        if (isOpen()) {
            return TransferOutcome.BUSY;
        }
        if (!wanted.isNone()
                && (!context.membership().isVoter(wanted)
                        || context.membership().infoOf(wanted).isWitness())) {
            return TransferOutcome.BAD_TARGET;
        }
        if (wanted.equals(context.self())) {
            return TransferOutcome.DONE;
        }
        NodeId chosen = wanted.isNone() ? best() : wanted;
        if (chosen.isNone()) {
            return TransferOutcome.NO_TARGET;
        }
        requestId = id;
        target = chosen;
        deadlineNanos = context.now() + timeoutNanos;
        holdsCommandsUntilNanos = context.now() + context.config.timing().electionTimeoutMaxNanos();
        sentSinceHeartbeat = false;
        sentInTransfer = false;
        advance();
        return null;
    }

    /** Returns whether this leader must not accept new work. */
    boolean blocksWork() {
        return isOpen() || leaving != Leaving.NO;
    }

    /**
     * Returns whether commands must wait. A transfer holds them for one election timeout at a time, so that a target
     * that is down or lags does not stop the group (thesis §3.10).
     */
    boolean holdsCommands() {
        return leaving != Leaving.NO || (isOpen() && context.now() - holdsCommandsUntilNanos < 0);
    }

    /**
     * Starts to leave after the election of a witness or of a member that never leads. Such a node is elected only to
     * pass its log to a voter that could not win without it.
     */
    void leaveIfUnwanted() {
        if (context.log.isOfWitness()) {
            leave();
        } else if (priorityOf(context.self()) == MemberInfo.NEVER_LEADS && !stays && hasVoterThatMayLead()) {
            leave(Leaving.IF_POSSIBLE);
        }
    }

    private boolean hasVoterThatMayLead() {
        for (NodeId voter : context.membership().voters()) {
            if (priorityOf(voter) > MemberInfo.NEVER_LEADS) {
                return true;
            }
        }
        return false;
    }

    /** Transfers leadership to any full voter, because this node cannot lead. */
    void leave() {
        leave(Leaving.IN_ANY_CASE);
    }

    private void leave(Leaving how) {
        leaving = how;
        leaveDeadlineNanos = context.now() + context.config.timing().electionTimeoutMaxNanos();
        begin(NodeId.NONE);
    }

    /** Gives the target another attempt, or a leader that was elected to pass on its log more time. */
    void followerAdvanced(NodeId follower) {
        long timeoutNanos = context.config.timing().electionTimeoutMaxNanos();
        if (follower.equals(target) && context.now() - holdsCommandsUntilNanos >= timeoutNanos) {
            holdsCommandsUntilNanos = context.now() + timeoutNanos;
        }
        if (context.log.isOfWitness() || leaving == Leaving.IF_POSSIBLE) {
            leaveDeadlineNanos = context.now() + context.config.timing().electionTimeoutMaxNanos();
        }
    }

    boolean mustLeave() {
        return leaving == Leaving.IN_ANY_CASE;
    }

    /** Returns whether a leaving leader must step down, because no voter has taken over in time. */
    boolean mustStepDown() {
        return mustLeave() && context.now() - leaveDeadlineNanos >= 0;
    }

    /** Starts a transfer that this leader needs. Has no effect if that is not possible now. */
    private void begin(NodeId wanted) {
        begin(NO_REQUEST, wanted, context.config.timing().electionTimeoutMaxNanos());
    }

    /**
     * Returns the best fit voter. Without one, a leader that is asked or forced to leave takes an unfit one, and only
     * if forced a member that never leads.
     */
    private NodeId best() {
        // A witness cannot send a state, so only the voter with the longest log may be able to catch up.
        NodeId best = context.log.isOfWitness() ? NodeId.NONE : successors.bestFit();
        best = best.isNone() && leaving != Leaving.IF_POSSIBLE ? successors.lastResort(0) : best;
        return best.isNone() && mustLeave() ? successors.lastResort(MemberInfo.NEVER_LEADS) : best;
    }

    /**
     * Returns a fit voter with a complete log, the state and a higher priority than this node, or {@link NodeId#NONE}.
     * Soon after an election the result is always {@code NONE}, so that a target that cannot win causes elections only
     * rarely.
     */
    private NodeId preferredLeader(MemberStates states) {
        if (context.now() - startNanos < waitTimeouts * context.config.timing().electionTimeoutMaxNanos()) {
            return NodeId.NONE;
        }
        // If any such voter exists, the best one has a complete log too.
        NodeId best = successors.bestFit();
        return isComplete(best) && priorityOf(best) > priorityOf(context.self()) && states.hasState(best)
                ? best
                : NodeId.NONE;
    }

    private int priorityOf(NodeId node) {
        return context.priorityOf(node);
    }

    private boolean isComplete(NodeId node) {
        return replicator.matchIndex(node) == context.log.lastIndex();
    }

    /** Requests the target to start an election, if it has the whole log and no lease is in use. */
    void advance() {
        if (isOpen() && !sentSinceHeartbeat && isComplete(target) && context.now() - leaseUsedUntilNanos >= 0) {
            sentSinceHeartbeat = true;
            sentInTransfer = true;
            sentInTerm = true;
            context.out().send(new TimeoutNow(context.self(), target, context.term()));
        }
    }

    /**
     * Called once per heartbeat interval. Repeats the request of an open transfer, or ends it after its timeout. Starts
     * a transfer if this leader needs one.
     */
    void onHeartbeat(boolean isChangeOpen, MemberStates states) {
        if (leaving == Leaving.IF_POSSIBLE && context.now() - leaveDeadlineNanos >= 0) {
            // The majority has no other possible leader, and the group must not stop for that.
            leaving = Leaving.NO;
        }
        if (isOpen() && requestId == NO_REQUEST && leaving != Leaving.NO && !sentInTransfer) {
            // Another voter may be further ahead by now, or the only one that can catch up.
            target = NodeId.NONE;
        } else if (isOpen() && context.now() - deadlineNanos >= 0) {
            end(TransferOutcome.TIMED_OUT);
        } else {
            sentSinceHeartbeat = false;
            advance();
        }
        if (isOpen()) {
            return;
        }
        NodeId preferred = leaving != Leaving.NO || isChangeOpen ? NodeId.NONE : preferredLeader(states);
        if (leaving != Leaving.NO || !preferred.isNone()) {
            begin(preferred);
        }
    }

    void abort() {
        if (isOpen()) {
            end(TransferOutcome.ABORTED);
        }
    }

    /** Called when this node no longer leads. */
    void leadershipEnded() {
        if (isOpen()) {
            end(sentInTransfer ? TransferOutcome.DONE : TransferOutcome.NOT_LEADER);
        }
    }

    private void end(TransferOutcome outcome) {
        target = NodeId.NONE;
        if (requestId != NO_REQUEST) {
            context.out().transferEnded(requestId, outcome);
        }
    }
}
