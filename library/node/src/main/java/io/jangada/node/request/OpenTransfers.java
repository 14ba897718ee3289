package io.jangada.node.request;

import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.TransferFailedException;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.Effects;
import io.jangada.core.step.TransferOutcome;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The leadership transfers and step-downs that clients of this node have requested and that are not finished. A
 * transfer is finished when the next leader is known. The node never repeats them.
 */
public final class OpenTransfers {
    private final Map<Long, GroupOperation> open = new LinkedHashMap<>();

    int size() {
        return open.size();
    }

    void add(long id, GroupOperation operation) {
        operation.id = id;
        open.put(id, operation);
    }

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

    /** Completes the transfers for which the next leader is now known. */
    void leadershipChanged(RaftStatus status) {
        NodeId leader = status.leader();
        if (leader.isNone()) {
            return;
        }
        for (GroupOperation operation : List.copyOf(open.values())) {
            if (operation instanceof GroupOperation.Transfer transfer && transfer.transferred) {
                open.remove(transfer.id);
                transfer.future.succeed(leader);
            }
        }
    }

    void expire(long nowNanos) {
        for (GroupOperation operation : List.copyOf(open.values())) {
            if (nowNanos - operation.deadlineNanos >= 0) {
                boolean transferred = operation instanceof GroupOperation.Transfer transfer && transfer.transferred;
                fail(
                        operation,
                        new OutcomeUnknownException(
                                transferred
                                        ? "this node has transferred its leadership, but knows no new leader yet; look"
                                                + " at the status of the other nodes"
                                        : "the operation did not end in time; look at the status of the node"));
            }
        }
    }

    private void fail(GroupOperation operation, RaftException why) {
        open.remove(operation.id);
        operation.fail(why);
    }

    /** See {@link OpenRequests#failAll}. */
    void failAll(Supplier<RaftException> notSubmitted) {
        for (GroupOperation operation : open.values()) {
            operation.fail(
                    operation.isHeld()
                            ? notSubmitted.get()
                            : new OutcomeUnknownException("this node stopped during the leadership transfer"));
        }
        open.clear();
    }

    long nextDeadline() {
        long next = Long.MAX_VALUE;
        for (GroupOperation operation : open.values()) {
            next = Math.min(next, operation.deadlineNanos);
        }
        return next;
    }
}
