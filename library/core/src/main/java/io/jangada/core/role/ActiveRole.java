package io.jangada.core.role;

import io.jangada.core.election.VoteRules;
import io.jangada.core.event.Event;
import io.jangada.core.event.EventHandler;
import io.jangada.core.event.Refusal;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.MessageHandler;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.message.RepairRequest;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.core.snapshot.LogCompaction;
import java.util.function.Predicate;

/**
 * The role of a node in one term. A new object is created for each role and term, so no state of a role outlives it.
 *
 * <p>This class contains the reactions that all roles share. {@link TermGate} has already compared the terms: except
 * for pre-votes, repairs and responses to forwarded commands, each message that arrives here is of the current term.
 */
abstract sealed class ActiveRole implements EventHandler, MessageHandler permits NonLeader, Leader {
    final Context context;
    final Transitions transitions;

    ActiveRole(Context context, Transitions transitions) {
        this.context = context;
        this.transitions = transitions;
    }

    abstract RoleName name();

    /** Returns the leader of this term, or {@link NodeId#NONE} if it is unknown. */
    abstract NodeId leader();

    /** Returns when the next {@code Tick} is due. */
    abstract long deadlineNanos();

    /**
     * Returns whether this node has heard from a leader within the shortest election timeout. Then it rejects votes, so
     * that no node deposes a working leader (§6, thesis §4.2.3).
     */
    abstract boolean leaderIsLive();

    /** See {@link io.jangada.core.protocol.Raft#contact}. */
    void contact(NodeId peer, long atNanos) {}

    /** Returns whether this role has no periodic work before {@link #overdueAtNanos}. */
    boolean needsNoTicks(Predicate<NodeId> inContact, long nowNanos) {
        return false;
    }

    /** Returns the time at which an awaited message counts as lost; {@link Long#MAX_VALUE} if this role awaits none. */
    long overdueAtNanos(Predicate<NodeId> inContact) {
        return Long.MAX_VALUE;
    }

    /** Called if this peer reports that this node is not a member. A follower of that peer then has no leader. */
    void stopFollowing(NodeId peer) {}

    /** Called before the first message of a later {@linkplain Replicas replica} of this peer. */
    void replicaReplaced(NodeId peer) {}

    /** Called once, when this role starts. */
    void enter() {}

    /** Called once, when this role ends and before the term changes. */
    void leave() {}

    /** Called after the last message of a step. */
    void messagesHandled() {}

    /** The free disk space is in {@link DiskSpace} already. */
    @Override
    public final void onSpace(Event.Space event) {
        if (context.releaseTrailingEntries()) {
            LogCompaction.compact(context.log, context.writes, keptAfter());
        }
    }

    @Override
    public final void onSnapshotTaken(Event.SnapshotTaken event) {
        context.snapshotTaken(event.snapshot(), event.largeBefore());
        LogCompaction.compact(context.log, context.writes, keptAfter());
    }

    @Override
    public final void onEpochStored(Event.EpochStored event) {
        if (event.snapshot().index() > context.log.commitIndex()) {
            transitions.toEpoch(event.snapshot());
        }
    }

    /** Returns the index after which entries must stay in the log, although a snapshot covers them. */
    long keptAfter() {
        return Long.MAX_VALUE;
    }

    @Override
    public final void onRepairRequest(RepairRequest message) {
        context.repair
                .responder()
                .respond(message, context.term(), context.out())
                .ifPresent(context::sendAfterTerm);
    }

    @Override
    public final void onReadForRepair(Event.ReadForRepair event) {
        context.sendAfterTerm(context.repair.responder().respond(event, context.term()));
    }

    @Override
    public void onPreVoteRequest(PreVoteRequest message) {
        context.askedForVote(new LogPosition(message.lastLogIndex(), message.lastLogTerm()));
        boolean bound =
                leaderIsLive() || context.disk.hangs(context.now()) || context.followerLease.isActive(context.now());
        boolean granted = VoteRules.preVote(context.hardState(), context.log, context.damage, message, bound);
        context.sendAfterTerm(
                new PreVoteResponse(context.self(), message.from(), message.term(), context.term(), granted));
    }

    /** The response states what happened to one request id, which a later term does not change. */
    @Override
    public final void onForwardResponse(ForwardResponse message) {
        switch (message.outcome()) {
            case APPENDED -> context.out().appended(message.requestId(), message.index(), message.entryTerm());
            case NOT_LEADER -> context.out().refuse(message.requestId(), Refusal.NOT_LEADER, NodeId.NONE);
            case NO_SPACE -> context.out().refuse(message.requestId(), Refusal.NO_SPACE, message.from());
            case OVERLOADED, REFUSED -> context.out().refuse(message.requestId(), Refusal.OVERLOADED, leader());
        }
    }

    // Messages of a leader. Only followers expect them: TermGate makes a candidate a follower first, and a term has no
    // second leader, so a leader receives none from a correct node.

    @Override
    public void onAppendRequest(AppendRequest message) {
        Rejections.reject(context, message);
    }

    @Override
    public void onHeartbeatRequest(HeartbeatRequest message) {}

    @Override
    public void onCommitNotice(CommitNotice message) {}

    @Override
    public void onSnapshotRequest(SnapshotRequest message) {}

    // Messages that only one role expects. The others ignore them, because they are late.

    @Override
    public void onPreVoteResponse(PreVoteResponse message) {}

    @Override
    public void onVoteResponse(VoteResponse message) {}

    @Override
    public void onTimeoutNow(TimeoutNow message) {}

    @Override
    public void onReadIndexResponse(ReadIndexResponse message) {}

    @Override
    public void onChangeResponse(ChangeResponse message) {}
}
