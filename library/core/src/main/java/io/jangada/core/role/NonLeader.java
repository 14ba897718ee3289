package io.jangada.core.role;

import io.jangada.core.election.VoteRules;
import io.jangada.core.event.Event;
import io.jangada.core.event.Proposal;
import io.jangada.core.event.Refusal;
import io.jangada.core.membership.Epochs;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.Entry;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.step.TransferOutcome;

/** A role that does not lead: it rejects requests to the leader and ignores late responses to one. */
abstract sealed class NonLeader extends ActiveRole permits Follower, AbstractCandidate {

    /** The time at which this node begins the next election, or repeats its requests for pre-votes. */
    long electionDeadlineNanos;

    NonLeader(Context context, Transitions transitions) {
        super(context, transitions);
    }

    @Override
    long deadlineNanos() {
        return electionDeadlineNanos;
    }

    /** Returns whether this node gives its vote. It gives none if its disk hangs, or a lease binds it to a leader. */
    final boolean grants(VoteRequest request) {
        boolean bound = !request.transfer() && context.followerLease.isActive(context.now());
        return !bound
                && !context.disk.hangs(context.now())
                && VoteRules.vote(context.hardState(), context.log, context.damage, request);
    }

    @Override
    public void onPropose(Event.Propose event) {
        for (Proposal proposal : event.proposals()) {
            context.out().refuse(proposal.requestId(), Refusal.NOT_LEADER, NodeId.NONE);
        }
    }

    @Override
    public void onRead(Event.Read event) {
        for (long requestId : event.requestIds()) {
            context.out().refuse(requestId, Refusal.NOT_LEADER, NodeId.NONE);
        }
    }

    @Override
    public final void onLeaseRead(Event.LeaseRead event) {
        onRead(new Event.Read(event.requestIds()));
    }

    @Override
    public void onChangeMembership(Event.ChangeMembership event) {
        context.out().refuse(event.requestId(), Refusal.NOT_LEADER, NodeId.NONE);
    }

    @Override
    public final void onTransfer(Event.Transfer event) {
        context.out().transferEnded(event.requestId(), TransferOutcome.NOT_LEADER);
    }

    @Override
    public final void onStepDown(Event.StepDown event) {
        context.out().transferEnded(event.requestId(), TransferOutcome.NOT_LEADER);
    }

    @Override
    public final void onAbortTransfer(Event.AbortTransfer event) {}

    @Override
    public final void onReconfigure(Event.Reconfigure event) {
        long longer = event.timing().electionTimeoutMinNanos()
                - context.config.timing().electionTimeoutMinNanos();
        context.reconfigure(event);
        electionDeadlineNanos += longer;
        if (longer < 0) {
            // The random part of the running timeout comes from the previous timing, and can exceed the new one.
            electionDeadlineNanos = Math.min(electionDeadlineNanos, context.now() + context.longestTimeoutNanos());
        }
    }

    @Override
    public final void onBootstrap(Event.Bootstrap event) {
        SnapshotMeta state = event.state();
        long lostTerm = state == null ? 0 : state.term() + Epochs.skippedTerms(state.term());
        transitions.toFollowerInTerm(Math.max(context.term(), lostTerm) + 1, NodeId.NONE);
        if (state == null) {
            context.append(Entry.membership(context.log.lastIndex() + 1, context.term(), event.members()));
        } else {
            context.install(state);
        }
        transitions.toPreCandidate();
    }

    @Override
    public void onPersisted(Event.Persisted event) {}

    @Override
    public void onPeerConnected(Event.PeerConnected event) {
        context.incarnations.connected(event);
        context.repair.onPeerConnected(event.peer(), context.now());
    }

    @Override
    public final void onChunkStaged(Event.ChunkStaged event) {
        context.snapshotReceiver.onStaged(event, context.term(), false, context.out());
        context.compactIfWitness();
    }

    @Override
    public final void onRepairResponse(RepairResponse message) {
        context.repair(message);
        context.fetch.onResponse(message, leader());
    }

    @Override
    public final void onReadIndexRequest(ReadIndexRequest message) {
        Rejections.reject(context, message);
    }

    @Override
    public final void onForwardRequest(ForwardRequest message) {
        Rejections.reject(context, message);
    }

    @Override
    public final void onChangeRequest(ChangeRequest message) {
        Rejections.reject(context, message);
    }

    @Override
    public void onLoaded(Event.Loaded event) {}

    @Override
    public final void onChunkRead(Event.ChunkRead event) {}

    @Override
    public final void onAppendResponse(AppendResponse message) {}

    @Override
    public final void onHeartbeatResponse(HeartbeatResponse message) {}

    @Override
    public final void onSnapshotResponse(SnapshotResponse message) {}
}
