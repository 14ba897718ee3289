package io.jangada.core.role;

import io.jangada.core.event.Event;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.Entry;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.model.RoleName;
import io.jangada.core.read.HeartbeatRounds;
import io.jangada.core.replication.CommitRule;
import io.jangada.core.replication.Replicator;
import io.jangada.core.snapshot.LogCompaction;
import io.jangada.core.step.TransferOutcome;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Leads one term: appends proposals, replicates and commits them, and confirms its leadership for reads (Figure 2,
 * "Leaders").
 */
final class Leader extends ActiveRole {
    private final Replicator replicator;
    private final HeartbeatRounds rounds;
    private final LeaderReads reads;
    private final LeaderLease lease;
    private final LeaderProposals proposals;
    private final LeaderRestore restore;
    private final LeadershipTransfer transfer;
    private final MembershipChanges changes;
    private final IdleCheck idle;
    private final WitnessCompaction witnesses;
    /** The start of the epoch ends the term, so this holds for a whole leadership. */
    private boolean awaitsEpoch;

    private long intervalNanos;
    private long heartbeatDeadlineNanos;
    private long maintenanceDeadlineNanos;

    Leader(Context context, Transitions transitions, boolean onRequest, boolean stays, boolean afterFailedTransfer) {
        super(context, transitions);
        this.intervalNanos = context.config.timing().heartbeatIntervalNanos();
        this.replicator = new Replicator(context.config, context.log, context.term(), context.membership());
        this.rounds = new HeartbeatRounds(context::membership, context.self(), intervalNanos, context.now());
        this.reads = new LeaderReads(context);
        this.lease = new LeaderLease(context, rounds);
        this.proposals = new LeaderProposals(context, replicator, rounds);
        this.restore = new LeaderRestore(context, replicator, proposals);
        this.transfer = new LeadershipTransfer(context, replicator, rounds, stays, afterFailedTransfer);
        this.changes = new MembershipChanges(context, replicator, rounds);
        this.witnesses = new WitnessCompaction(context, replicator);
        this.idle = new IdleCheck(context, replicator, rounds, changes, witnesses);
        if (onRequest) {
            // The previous leader has sent the same entries to all members, and commands are waiting.
            replicator.assumeEqualLogs();
        }
    }

    @Override
    RoleName name() {
        return RoleName.LEADER;
    }

    @Override
    NodeId leader() {
        return context.self();
    }

    @Override
    long deadlineNanos() {
        return replicator.nextDeadlineNanos(heartbeatDeadlineNanos);
    }

    /**
     * Returns whether a majority has confirmed this leader within the shortest election timeout (thesis §6.2). Another
     * leader can exist nevertheless.
     */
    @Override
    boolean leaderIsLive() {
        return rounds.isolatedForNanos(context.now()) < context.config.timing().electionTimeoutMinNanos();
    }

    /** Returns whether this leader accepts changes, and may use its lease. */
    private boolean acceptsWork() {
        return leaderIsLive() && !transfer.blocksWork() && !awaitsEpoch;
    }

    /** Only a member may acknowledge a command, because a skip asks only the members. */
    private boolean acceptsCommands() {
        return leaderIsLive()
                && !transfer.holdsCommands()
                && !awaitsEpoch
                && context.membership().isMember(context.self());
    }

    /** Returns null while this leader accepts no commands. */
    @Nullable
    LeaderProposals openProposals() {
        return acceptsCommands() ? proposals : null;
    }

    boolean isFitSuccessor(NodeId peer, long nowNanos) {
        return transfer.successors.isFit(peer, nowNanos);
    }

    /** Returns whether this leader has requested another node to start an election. */
    boolean hasRequestedElection() {
        return transfer.hasSentRequest();
    }

    long lowestMatchIndex() {
        return replicator.lowestMatchIndex();
    }

    List<PeerProgress> progress(long nowNanos) {
        return replicator.progress(node -> rounds.unheardForNanos(node, nowNanos));
    }

    @Override
    void enter() {
        context.forwarded.begin(context.term());
        if (context.log.lastIndex() == 0) {
            // No log may have an entry without the evidence of its group.
            changes.identifyGroup();
        }
        // Earlier entries can be committed only together with one of this term (§5.4.2), and so can reads start (§8).
        proposals.append(Entry.noOp(context.log.lastIndex() + 1, context.term()));
        awaitsEpoch = context.awaitsEpoch();
        changes.identifyGroup();
        transfer.leaveIfUnwanted();
        // The entry announces the leader, so the first heartbeat can wait.
        heartbeatDeadlineNanos = context.now() + intervalNanos;
        maintenanceDeadlineNanos = heartbeatDeadlineNanos;
        replicator.sendToAll(context.now(), context.out());
    }

    @Override
    void leave() {
        // Clients may still use reads that this leader has answered with its lease.
        context.followerLease.renew(context.now());
        transfer.leadershipEnded();
        reads.abandon();
        LogCompaction.compact(context.log, context.writes, Long.MAX_VALUE);
    }

    @Override
    public void onReconfigure(Event.Reconfigure event) {
        context.reconfigure(event);
        intervalNanos = event.timing().heartbeatIntervalNanos();
        rounds.setIntervalNanos(intervalNanos);
        replicator.setConfig(context.config);
        changes.timingChanged();
        maintenanceDeadlineNanos = context.now();
        sendHeartbeats();
    }

    // Heartbeats

    @Override
    void contact(NodeId peer, long atNanos) {
        rounds.progressed(peer, atNanos);
    }

    @Override
    boolean needsNoTicks(Predicate<NodeId> inContact, long nowNanos) {
        return !transfer.blocksWork() && !proposals.space.needsReports() && idle.isSteady(inContact, nowNanos);
    }

    @Override
    long overdueAtNanos(Predicate<NodeId> inContact) {
        return idle.overdueAtNanos(inContact, !reads.isEmpty(), heartbeatDeadlineNanos - intervalNanos);
    }

    @Override
    public void onTick(Event.Tick event) {
        boolean diskHangs = context.disk.hangs(context.now()) && !context.isOnlyVoter();
        boolean isolated = rounds.isolatedForNanos(context.now())
                >= context.config.timing().electionTimeoutMaxNanos();
        if (isolated || diskHangs || transfer.mustStepDown()) {
            // Without a majority or a working disk, this leader can commit nothing for its clients (thesis §6.2).
            transitions.toFollower(NodeId.NONE);
        } else if (context.now() - heartbeatDeadlineNanos >= 0) {
            boolean hasNews = !reads.isEmpty()
                    || !replicator.areAllUpToDate()
                    || replicator.isAnyOverdue(context.now())
                    || changes.states().needsReports();
            long rest = hasNews ? 0 : rounds.restNanos(context.now());
            // A host that has delayed this tick will also delay the next one, so the round can wait for that.
            long delay = hasNews || !context.hasContacts ? 0 : context.now() - heartbeatDeadlineNanos;
            heartbeatDeadlineNanos = context.now() + rest;
            if (rest + delay <= 0) {
                sendHeartbeats();
            }
            maintain();
        } else {
            replicator.sendSnapshots(context.now(), context.out());
        }
    }

    /** Does the periodic work, once per heartbeat interval, even if no heartbeats are necessary. */
    private void maintain() {
        if (context.now() - maintenanceDeadlineNanos < 0) {
            return;
        }
        maintenanceDeadlineNanos = context.now() + intervalNanos;
        changes.onHeartbeat(acceptsWork() && !proposals.isReserved());
        transfer.onHeartbeat(changes.isOpen() || proposals.isReserved(), changes.states());
        witnesses.onHeartbeat();
        LogCompaction.compact(context.log, context.writes, keptAfter());
    }

    /** The entries for followers that catch up stay only while the disk has space for them. */
    @Override
    long keptAfter() {
        return context.disk.space().isAmple()
                ? replicator.keptAfter(node -> rounds.unheardForNanos(node, context.now()))
                : Long.MAX_VALUE;
    }

    private void sendHeartbeats() {
        heartbeatDeadlineNanos = context.now() + intervalNanos;
        long round = rounds.begin(context.now());
        replicator.repeatLost(round, node -> rounds.unheardForNanos(node, context.now()), context.now(), context.out());
        sendRound(round);
    }

    private void sendRound(long round) {
        reads.roundBegins(round);
        for (NodeId node : context.others()) {
            long known = Math.min(context.log.commitIndex(), replicator.matchIndex(node));
            context.out().send(new HeartbeatRequest(context.self(), node, context.term(), round, known));
        }
        reads.confirm(rounds.confirmedRound());
    }

    @Override
    public void onHeartbeatResponse(HeartbeatResponse message) {
        if (message.round() == 0 || message.round() > rounds.answeredRound(message.from())) {
            rounds.progressed(message.from(), context.now());
        }
        rounds.answered(message.from(), message.round());
        changes.states().observe(message);
        transfer.successors.observe(message);
        proposals.space.observe(message);
        replicator.onHeartbeatResponse(message, context.now(), context.out());
        if (message.round() == 0 && context.hasContacts && context.now() - heartbeatDeadlineNanos >= 0) {
            // The follower may lack the commit index or entries. The round repeats the former, and detects the latter.
            sendHeartbeats();
        }
        reads.confirm(rounds.confirmedRound());
        beginRoundForReads();
    }

    // Reads

    @Override
    public void onRead(Event.Read event) {
        reads.add(event);
        beginRoundForReads();
    }

    @Override
    public void onReadIndexRequest(ReadIndexRequest message) {
        replicator.endQuiet(context.now(), context.out());
        if (reads.add(message)) {
            beginRoundForReads();
        } else {
            Rejections.reject(context, message);
        }
    }

    private void beginRoundForReads() {
        if (reads.wantRound()) {
            sendRound(rounds.begin(context.now()));
        }
    }

    @Override
    public void onLeaseRead(Event.LeaseRead event) {
        long until = lease.untilNanos(context.hasCommittedInTerm() && acceptsWork() && !transfer.hasSentRequest());
        if (until - context.now() <= 0) {
            onRead(new Event.Read(event.requestIds()));
            return;
        }
        transfer.leaseUsedUntil(until);
        for (long requestId : event.requestIds()) {
            context.out().readReady(requestId, context.log.commitIndex(), until);
        }
    }

    // Proposals

    @Override
    public void onPropose(Event.Propose event) {
        proposals.propose(event, acceptsCommands());
    }

    @Override
    public void onForwardRequest(ForwardRequest message) {
        proposals.propose(message, acceptsCommands());
    }

    @Override
    void messagesHandled() {
        proposals.sendForwarded();
    }

    @Override
    public void onAppendUpgrade(Event.AppendUpgrade event) {
        if (acceptsCommands()) {
            proposals.appendUpgrade();
        }
    }

    @Override
    public void onAppendMark(Event.AppendMark event) {
        if (acceptsCommands()) {
            proposals.appendMark(event.id());
        }
    }

    @Override
    public void onAppendTime(Event.AppendTime event) {
        if (acceptsCommands()) {
            proposals.appendTime(event.epochMillis());
        }
    }

    @Override
    public void onAppendEpoch(Event.AppendEpoch event) {
        if (awaitsEpoch && !changes.isOpen()) {
            proposals.append(Entry.epochNotice(context.log.lastIndex() + 1, context.term(), event.number()));
            proposals.append(Entry.epochJump(context.log.lastIndex() + 1, context.term(), event.start()));
            replicator.sendToAll(context.now(), context.out());
        }
    }

    @Override
    public void onReserve(Event.Reserve event) {
        restore.reserve(event);
    }

    @Override
    public void onFillLog(Event.FillLog event) {
        restore.fill(event.lastIndex());
    }

    @Override
    public void onAppendRestore(Event.AppendRestore event) {
        restore.append(event);
    }

    // Replication

    @Override
    public void onAppendResponse(AppendResponse message) {
        rounds.responded(message.from());
        if (message.success() && message.matchIndex() <= context.log.lastIndex()) {
            rounds.entryAcknowledged(message.from(), message.matchIndex());
        }
        if (replicator.onAppendResponse(message, context.now(), context.out())) {
            rounds.progressed(message.from(), context.now());
            transfer.successors.reachable(message.from());
            transfer.followerAdvanced(message.from());
            advanceCommit();
        }
        transfer.advance();
    }

    @Override
    public void onPersisted(Event.Persisted event) {
        advanceCommit();
    }

    private void advanceCommit() {
        long committed =
                CommitRule.commitIndex(context.log, context.membership(), context.term(), replicator::matchIndex);
        if (committed > context.log.commitIndex()) {
            context.log.commitTo(committed);
            replicator.sendToAll(context.now(), context.out());
            changes.committed();
            leaveIfRemoved();
            beginRoundForReads();
        }
        proposals.releaseTo(context.log.applicableIndex());
    }

    @Override
    public void onLoaded(Event.Loaded event) {
        replicator.onLoaded(event, context.now(), context.out());
    }

    @Override
    public void onChunkRead(Event.ChunkRead event) {
        replicator.onChunkRead(event, context.now(), context.out());
    }

    @Override
    public void onSnapshotResponse(SnapshotResponse message) {
        witnesses.onResponse(message);
        replicator.onSnapshotResponse(message, context.now(), context.out());
    }

    @Override
    public void onPeerConnected(Event.PeerConnected event) {
        if (context.incarnations.connected(event)) {
            replicator.forget(event.peer());
        }
        transfer.successors.reachable(event.peer());
        // The peer may have restarted, and then restores its state again.
        changes.states().forget(event.peer()::equals);
        replicator.onPeerConnected(event.peer(), context.now(), context.out());
    }

    @Override
    public void onPeerUnreachable(Event.PeerUnreachable event) {
        transfer.successors.unreachable(event.peer());
    }

    @Override
    public void onPeerSending(Event.PeerSending event) {
        if (context.membership().isMember(event.peer())) {
            rounds.progressed(event.peer(), context.now());
        }
    }

    @Override
    void replicaReplaced(NodeId peer) {
        replicator.forget(peer);
        rounds.forget(peer);
        changes.replicaReplaced(peer);
    }

    // Changes of membership and leadership

    @Override
    public void onChangeMembership(Event.ChangeMembership event) {
        changes.begin(event, reasonAgainstChange());
    }

    @Override
    public void onChangeRequest(ChangeRequest message) {
        changes.begin(message, reasonAgainstChange());
    }

    private @Nullable ChangeRefusal reasonAgainstChange() {
        if (!leaderIsLive()) {
            return ChangeRefusal.NO_QUORUM;
        }
        if (proposals.isReserved()) {
            return ChangeRefusal.CHANGE_OPEN;
        }
        return acceptsWork() ? null : ChangeRefusal.TRANSFER_OPEN;
    }

    /**
     * Starts to leave after the membership without this node is committed. The leader first informs all members and
     * transfers its leadership, so that no election timeout is necessary (thesis §4.2.2).
     */
    private void leaveIfRemoved() {
        if (!transfer.mustLeave() && !changes.isOpen() && !context.membership().isVoter(context.self())) {
            sendHeartbeats();
            transfer.leave();
        }
    }

    @Override
    public void onTransfer(Event.Transfer event) {
        TransferOutcome outcome = changes.isOpen() || proposals.isReserved()
                ? TransferOutcome.CHANGE_OPEN
                : transfer.begin(event.requestId(), event.target(), event.timeoutNanos());
        if (outcome != null) {
            context.out().transferEnded(event.requestId(), outcome);
        }
    }

    @Override
    public void onAbortTransfer(Event.AbortTransfer event) {
        transfer.abort();
    }

    @Override
    public void onStepDown(Event.StepDown event) {
        context.out().transferEnded(event.requestId(), TransferOutcome.DONE);
        transitions.toFollowerAfterStepDown();
    }

    @Override
    public void onVoteRequest(VoteRequest message) {
        Rejections.reject(context, message);
    }

    // Late results of requests that this node sent in another role.

    @Override
    public void onChunkStaged(Event.ChunkStaged event) {
        context.snapshotReceiver.onStaged(event, context.term(), true, context.out());
    }

    @Override
    public void onRepairResponse(RepairResponse message) {
        context.fetch.onResponse(message, NodeId.NONE);
    }
}
