package io.jangada.node;

import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.Event;
import org.jspecify.annotations.Nullable;

/** A request that concerns the group and not its state: a membership change, a leadership transfer, or a step-down. */
abstract sealed class Operation extends Request {

    private Operation(long deadlineNanos) {
        super(deadlineNanos);
    }

    /** Returns the event that submits this operation to the core. */
    abstract Event event();

    /** A membership change. */
    static final class Change extends Operation {
        final RequestFuture<MembershipAt> future = new RequestFuture<>();
        final MembershipChange change;
        /** The index that the leader gave to the entry of this change; 0 while it is unknown. */
        long index;

        /** The term of the entry at {@link #index}. */
        long entryTerm;
        /** The reason why the last leader could not accept the change for the moment; null if there is none. */
        @Nullable
        ChangeRefusal temporaryRefusal;

        /** True when the entry at {@link #index} is committed and certainly belongs to this change. */
        boolean committed;

        Change(MembershipChange change, long deadlineNanos) {
            super(deadlineNanos);
            this.change = change;
        }

        @Override
        Event event() {
            return new Event.ChangeMembership(id, change);
        }

        @Override
        RequestFuture<?> future() {
            return future;
        }
    }

    /** A leadership transfer to a target, or to any voter if the target is {@link NodeId#NONE}. */
    static final class Transfer extends Operation {
        final RequestFuture<NodeId> future = new RequestFuture<>();
        private final NodeId target;
        private final long timeoutNanos;
        /** True when this node has transferred its leadership. The next leader may still be unknown. */
        boolean transferred;

        Transfer(NodeId target, long timeoutNanos, long deadlineNanos) {
            super(deadlineNanos);
            this.target = target;
            this.timeoutNanos = timeoutNanos;
        }

        @Override
        Event event() {
            return new Event.Transfer(id, target, timeoutNanos);
        }

        @Override
        RequestFuture<?> future() {
            return future;
        }
    }

    /** A request to this node to stop leading. */
    static final class StepDown extends Operation {
        final RequestFuture<Void> future = new RequestFuture<>();

        StepDown(long deadlineNanos) {
            super(deadlineNanos);
        }

        @Override
        Event event() {
            return new Event.StepDown(id);
        }

        @Override
        RequestFuture<?> future() {
            return future;
        }
    }
}
