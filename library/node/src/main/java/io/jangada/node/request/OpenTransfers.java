package io.jangada.node.request;

import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.TransferFailedException;
import io.jangada.core.RaftStatus;
import io.jangada.core.event.Effects;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.TransferOutcome;
import java.util.List;
import java.util.function.Supplier;

/**
 * The leadership transfers and step-downs that clients of this node have requested and that are not finished. A
 * transfer is finished when the next leader is known. The node repeats only those that it requests from any leader.
 */
public final class OpenTransfers extends RequestTable<GroupOperation> {

    public void ended(Effects.TransferEnded ended, RaftStatus status) {
        GroupOperation operation = open.get(ended.requestId());
        if (operation == null) {
            return;
        }
        if (ended.outcome() == TransferOutcome.NOT_LEADER) {
            fail(operation, new NotLeaderException(status.leader()));
        } else if (ended.outcome() != TransferOutcome.DONE) {
            fail(operation, new TransferFailedException(ended.outcome()));
        } else if (operation instanceof GroupOperation.StepDown stepDown) {
            open.remove(stepDown.id);
            stepDown.future.succeed(null);
        } else if (operation instanceof GroupOperation.Transfer transfer) {
            transfer.transferred = true;
            leadershipChanged(status);
        }
    }

    /** Completes the transfers for which the next leader is now known. Returns those to submit again. */
    List<GroupOperation> leadershipChanged(RaftStatus status) {
        NodeId leader = status.leader();
        if (leader.isNone()) {
            return List.of();
        }
        for (GroupOperation operation : List.copyOf(open.values())) {
            if (operation instanceof GroupOperation.Transfer transfer && transfer.transferred) {
                open.remove(transfer.id);
                transfer.future.succeed(leader);
            }
        }
        return open.values().stream().filter(OpenTransfers::isViaLeader).toList();
    }

    private static boolean isViaLeader(GroupOperation operation) {
        return operation instanceof GroupOperation.Transfer transfer && transfer.viaLeader;
    }

    /** Returns whether to ask the current leader for this transfer. Ends the transfer if it is done or impossible. */
    public boolean needsRequest(GroupOperation.Transfer transfer, RaftStatus status) {
        NodeId leader = status.leader();
        NodeId target = transfer.target;

        transfer.asked = transfer.asked.isNone() ? leader : transfer.asked;
        if (transfer.future.isCancelled()) {
            open.remove(transfer.id);
        }
        if (leader.isNone() || !open.containsKey(transfer.id)) {
            return false;
        } else if (target.isNone() ? !leader.equals(transfer.asked) : leader.equals(target)) {
            open.remove(transfer.id);
            transfer.future.succeed(leader);
            return false;
        } else if ((status.leads() || transfer.knowsMembers) && isBadTarget(target, status)) {
            fail(transfer, new TransferFailedException(TransferOutcome.BAD_TARGET));
            return false;
        }
        return true;
    }

    /** Returns whether the membership of this node shows a target that cannot lead, not even after its promotion. */
    public static boolean isBadTarget(NodeId target, RaftStatus status) {
        Membership members = status.currentMembership();
        boolean votes = members.isVoter(target) || members.promotions().containsKey(target);
        return !target.isNone() && (!votes || members.infoOf(target).priority() < 0);
    }

    /** Fails the requests to any leader. The core ends the other transfers. */
    public void abort() {
        for (GroupOperation operation : List.copyOf(open.values())) {
            if (isViaLeader(operation)) {
                fail(operation, new TransferFailedException(TransferOutcome.ABORTED));
            }
        }
    }

    @Override
    boolean review(GroupOperation operation, RaftStatus status, long nowNanos) {
        return isViaLeader(operation) && nowNanos - operation.changedAtNanos >= retryNanos;
    }

    @Override
    RaftException overdue(GroupOperation operation, RaftStatus status) {
        if (isViaLeader(operation)) {
            return new OutcomeUnknownException(
                    "the leadership has not moved in time. Check that the target runs, has caught up"
                            + " and has free disk space, and that a leader is reachable");
        }
        return new OutcomeUnknownException(
                operation instanceof GroupOperation.Transfer transfer && transfer.transferred
                        ? "this node has transferred its leadership, but knows no new leader yet; look at the status of"
                                + " the other nodes"
                        : "the operation did not end in time; look at the status of the node");
    }

    @Override
    RaftException stopped(GroupOperation operation, Supplier<RaftException> notSubmitted) {
        return operation.isHeld()
                ? notSubmitted.get()
                : new OutcomeUnknownException("this node stopped during the leadership transfer");
    }
}
