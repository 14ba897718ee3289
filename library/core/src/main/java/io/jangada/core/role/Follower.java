package io.jangada.core.role;

import io.jangada.core.event.Event;
import io.jangada.core.event.Proposal;
import io.jangada.core.event.Refusal;
import io.jangada.core.log.AppendCheck;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.ForwardOutcome;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.Entry;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.core.snapshot.SnapshotReceiver;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Replicates the log of a leader and forwards client requests to it. If it hears from no leader for an election
 * timeout, it becomes a pre-candidate (§5.2).
 */
final class Follower extends NonLeader {
    private final HistoryCheck history;
    private NodeId leader;
    private long leaderHeardAtNanos;
    private long commitDueNanos;

    /** Null unless the leader is reported as unreachable, and has not been heard since. */
    private @Nullable EarlyPreVote early;

    /** The time of that report. */
    private long lostAtNanos;

    Follower(Context context, Transitions transitions, NodeId leader, long electionDeadlineNanos) {
        super(context, transitions);
        this.history = new HistoryCheck(context);
        this.leader = leader;
        this.electionDeadlineNanos = electionDeadlineNanos;
        this.leaderHeardAtNanos = context.now();
        this.commitDueNanos = context.now();
    }

    @Override
    RoleName name() {
        return RoleName.FOLLOWER;
    }

    @Override
    NodeId leader() {
        return leader;
    }

    @Override
    boolean leaderIsLive() {
        return early == null && heardRecently();
    }

    private boolean heardRecently() {
        return !leader.isNone()
                && context.now() - leaderHeardAtNanos < context.config.timing().electionTimeoutMinNanos();
    }

    @Override
    void contact(NodeId peer, long atNanos) {
        if (peer.equals(leader) && atNanos - leaderHeardAtNanos > 0) {
            early = atNanos - lostAtNanos > 0 ? null : early;
            leaderHeardAtNanos = atNanos;
            electionDeadlineNanos = atNanos + context.electionTimeoutNanos();
        }
    }

    @Override
    boolean needsNoTicks(Predicate<NodeId> inContact, long nowNanos) {
        return !leader.isNone() && inContact.test(leader);
    }

    @Override
    long overdueAtNanos(Predicate<NodeId> inContact) {
        return awaitsCommit() ? commitDueNanos : Long.MAX_VALUE;
    }

    /** A steady leader sends no heartbeats, which would repeat a lost commit notice and detect lost entries. */
    private boolean awaitsCommit() {
        return context.hasContacts
                && !leader.isNone()
                && (context.log.commitIndex() < context.log.lastIndex() || context.damage.lacksAcknowledged());
    }

    /** Sends a response without a request. A steady leader answers with a round of heartbeats. */
    private void report() {
        context.sendAfterTerm(
                new HeartbeatResponse(context.self(), leader, context.term(), 0, context.log.lastIndex()));
    }

    /** The new replica would report a repeated command as not appended, although the leader may have appended it. */
    @Override
    void replicaReplaced(NodeId peer) {
        stopFollowing(peer);
    }

    @Override
    void stopFollowing(NodeId peer) {
        if (peer.equals(leader)) {
            leader = NodeId.NONE;
        }
    }

    private void heardFromLeader(NodeId node) {
        if (!node.equals(leader)) {
            leader = node;
        }
        early = null;
        leaderHeardAtNanos = context.now();
        commitDueNanos = context.now() + context.lossNanos();
        context.followerLease.renew(context.now());
        electionDeadlineNanos = context.now() + context.electionTimeoutNanos();
    }

    @Override
    public void onTick(Event.Tick event) {
        if (awaitsCommit() && context.now() - commitDueNanos >= 0) {
            commitDueNanos = context.now() + context.lossNanos();
            report();
        }
        if (context.now() - electionDeadlineNanos < 0) {
            return;
        }
        if (context.mayStartElection()) {
            transitions.toPreCandidate();
        } else {
            leader = NodeId.NONE;
            electionDeadlineNanos = context.now() + context.electionTimeoutNanos();
        }
    }

    // Votes

    @Override
    public void onPeerUnreachable(Event.PeerUnreachable event) {
        if (event.peer().equals(leader) && !context.followerLease.isActive(context.now())) {
            lostAtNanos = context.now();
            early = early == null ? new EarlyPreVote(context) : early;
            early.requestVotes(leader);
        }
    }

    /** If the connection to another peer returns, the network has probably failed, and not the leader. */
    @Override
    public void onPeerConnected(Event.PeerConnected event) {
        super.onPeerConnected(event);
        early = null;
    }

    @Override
    public void onPreVoteRequest(PreVoteRequest message) {
        if (early != null && !early.yieldsTo(message) && heardRecently()) {
            Rejections.reject(context, message);
        } else {
            super.onPreVoteRequest(message);
        }
    }

    @Override
    public void onPreVoteResponse(PreVoteResponse message) {
        if (early != null && early.wins(message)) {
            transitions.toCandidate(false);
        }
    }

    @Override
    public void onVoteRequest(VoteRequest message) {
        boolean granted = grants(message);
        if (granted) {
            context.vote(message.from());
            // Only a given vote delays this node's own election (§5.2).
            electionDeadlineNanos = context.now() + context.electionTimeoutNanos();
        }
        context.sendAfterTerm(new VoteResponse(context.self(), message.from(), context.term(), granted));
    }

    @Override
    public void onTimeoutNow(TimeoutNow message) {
        // Only the leader of this term may transfer leadership (thesis §3.10).
        if (message.from().equals(leader) && context.mayStartElection()) {
            transitions.toCandidate(true);
        }
    }

    // Replication

    @Override
    public void onAppendRequest(AppendRequest message) {
        heardFromLeader(message.from());
        AppendCheck check = AppendCheck.of(context.log, message);
        if (check.verdict() == AppendCheck.Verdict.MALFORMED
                || !history.passes(message)
                || context.fetch.rejectsAppendAfter(message.prevLogIndex(), leader)
                || context.disk.space().ignores(check, message.leaderCommit(), context.now())) {
            return;
        }
        switch (check.verdict()) {
            case MALFORMED -> {}
            case CONFLICT_WITH_COMMITTED -> history.ignored(message);
            case MISMATCH -> rejectUnlessRepairing(message);
            case FITS -> accept(message, check);
            case CONFLICT -> {
                context.truncateAfter(check.truncateAfter());
                accept(message, check);
            }
        }
    }

    private void accept(AppendRequest message, AppendCheck check) {
        for (int i = 0; i < check.fresh().size(); i++) {
            Entry entry = check.fresh().get(i);
            context.append(entry);
        }
        // Later entries of this log may differ from the leader's (Figure 2, receiver step 5).
        context.log.commitTo(Math.min(message.leaderCommit(), message.lastNewIndex()));
        context.sendAfterWrites(
                AppendResponse.matched(context.self(), message.from(), context.term(), message.lastNewIndex()));
    }

    private void rejectUnlessRepairing(AppendRequest message) {
        if (!context.repair.mayStillFillGap(context.now())) {
            reject(message);
        }
    }

    /** Rejects an append, with a hint at the last entry that both logs can share (§5.3). */
    private void reject(AppendRequest message) {
        long hintIndex = context.log.lastIndexWithTermAtMost(message.prevLogTerm(), message.prevLogIndex());
        context.sendAfterTerm(new AppendResponse(
                context.self(),
                message.from(),
                context.term(),
                false,
                message.prevLogIndex(),
                context.log.termAt(hintIndex),
                hintIndex,
                context.damage.lacksAcknowledged()));
    }

    @Override
    public void onHeartbeatRequest(HeartbeatRequest message) {
        heardFromLeader(message.from());
        commitAnnounced(message.commitIndex());
        context.sendAfterTerm(new HeartbeatResponse(
                context.self(), message.from(), context.term(), message.round(), context.log.lastIndex()));
    }

    /** The heartbeats wait after a large message, so its bytes keep this node and the leader in their roles. */
    @Override
    public void onPeerSending(Event.PeerSending event) {
        if (event.peer().equals(leader)) {
            contact(leader, context.now());
            report();
        }
    }

    @Override
    public void onCommitNotice(CommitNotice message) {
        heardFromLeader(message.from());
        commitAnnounced(message.commitIndex());
    }

    /**
     * Commits up to an index that arrived without a term. Only an entry of the leader's term proves that this log
     * equals the leader's (§5.3). Earlier acknowledgements do not: a repair may have replaced those entries since.
     */
    private void commitAnnounced(long commitIndex) {
        if (context.log.lastTerm() == context.term()) {
            context.log.commitTo(Math.min(commitIndex, context.log.persistedIndex()));
        }
    }

    @Override
    public void onSnapshotRequest(SnapshotRequest message) {
        heardFromLeader(message.from());
        if (SnapshotReceiver.isWellFormed(message) && history.passes(message)) {
            context.snapshotReceiver.onRequest(
                    message, context.fetch.needsSnapshotUpTo(message.snapshot().index()), context.out());
        }
    }

    @Override
    public void onLoaded(Event.Loaded event) {
        history.onLoaded(event);
    }

    // Client requests, which the leader answers

    @Override
    public void onPropose(Event.Propose event) {
        if (leader.isNone()) {
            super.onPropose(event);
            return;
        }
        for (Proposal proposal : event.proposals()) {
            if (!context.disk.space().followerAccepts(proposal.command())) {
                // This node would apply the command, and answer its client, only when it has space again.
                context.out().refuse(proposal.requestId(), Refusal.NO_SPACE, context.self());
            } else if (proposal.command().length > context.config.limits().maxCommandBytes()) {
                context.out().refuse(proposal.requestId(), Refusal.TOO_LARGE, leader);
            } else if (context.config.options().forwardProposals()) {
                context.out()
                        .send(new ForwardRequest(
                                context.self(), leader, context.term(), proposal.requestId(), proposal.command()));
            } else {
                context.out().refuse(proposal.requestId(), Refusal.NOT_LEADER, leader);
            }
        }
    }

    @Override
    public void onRead(Event.Read event) {
        if (leader.isNone()) {
            super.onRead(event);
            return;
        }
        for (long requestId : event.requestIds()) {
            context.out().send(new ReadIndexRequest(context.self(), leader, context.term(), requestId));
        }
    }

    @Override
    public void onReadIndexResponse(ReadIndexResponse message) {
        if (!message.confirmed()) {
            context.out().refuse(message.requestId(), Refusal.NOT_LEADER, NodeId.NONE);
        } else if (history.passes(message)) {
            context.out().readReady(message.requestId(), message.readIndex());
        }
    }

    @Override
    public void onChangeMembership(Event.ChangeMembership event) {
        if (leader.isNone()) {
            super.onChangeMembership(event);
        } else if (context.config.options().forwardProposals()) {
            context.out()
                    .send(new ChangeRequest(context.self(), leader, context.term(), event.requestId(), event.change()));
        } else {
            context.out().refuse(event.requestId(), Refusal.NOT_LEADER, leader);
        }
    }

    @Override
    public void onChangeResponse(ChangeResponse message) {
        ChangeRefusal refusal = message.refusal();
        if (message.outcome() == ForwardOutcome.APPENDED) {
            context.out().appended(message.requestId(), message.index(), message.term());
        } else if (refusal != null) {
            context.out().changeRefused(message.requestId(), refusal);
        } else {
            context.out().refuse(message.requestId(), Refusal.NOT_LEADER, NodeId.NONE);
        }
    }
}
