package io.jangada.node.request;

import io.jangada.core.event.Event;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.NodeId;
import org.jspecify.annotations.Nullable;

/** A request that concerns the group and not its state: a membership change, a leadership transfer, or a step-down. */
public abstract sealed class GroupOperation extends Request {

    /** The commit index of this node at the latest submission. */
    public long committedBefore;

    private boolean held = true;

    private GroupOperation(long deadlineNanos) {
        super(deadlineNanos);
    }

    @Override
    public void submitted(long inTerm, long nowNanos) {
        held = false;
        super.submitted(inTerm, nowNanos);
    }

    @Override
    void held(long nowNanos) {
        held = true;
        super.held(nowNanos);
    }

    boolean isHeld() {
        return held;
    }

    /** Returns the event that submits this operation to the core. */
    public abstract Event event();

    /** A membership change. */
    public static final class Change extends GroupOperation {
        public final RequestFuture<MembershipAt> future;
        public final MembershipChange change;
        /** The index that the leader gave to the entry of this change; 0 while it is unknown. */
        long index;

        /** The term of the entry at {@link #index}. */
        long entryTerm;
        /** The reason why the last leader could not accept the change for the moment; null if there is none. */
        @Nullable
        ChangeRefusal temporaryRefusal;

        /** The time of the first refusal with that reason. */
        long refusedSinceNanos;

        /** True when the entry at {@link #index} is committed and certainly belongs to this change. */
        boolean committed;

        public Change(MembershipChange change, long deadlineNanos, RequestFuture<MembershipAt> future) {
            super(deadlineNanos);
            this.future = future;
            this.change = change;
        }

        @Override
        public Event event() {
            return new Event.ChangeMembership(id, change);
        }

        @Override
        public RequestFuture<?> future() {
            return future;
        }
    }

    /** A leadership transfer to a target, or to any voter if the target is {@link NodeId#NONE}. */
    public static final class Transfer extends GroupOperation {
        public final RequestFuture<NodeId> future;
        public final NodeId target;
        /** True if this node asks each leader until the target leads. */
        public final boolean viaLeader;

        private final long timeoutNanos;
        /** True when this node has transferred its leadership. The next leader may still be unknown. */
        boolean transferred;

        /** The first leader that this node has asked. */
        NodeId asked = NodeId.NONE;
        /** True if this node has all memberships that were committed before the call. */
        public boolean knowsMembers;

        public Transfer(
                NodeId target, boolean viaLeader, long timeoutNanos, long deadlineNanos, RequestFuture<NodeId> future) {
            super(deadlineNanos);
            this.future = future;
            this.viaLeader = viaLeader;
            this.target = target;
            this.timeoutNanos = timeoutNanos;
        }

        @Override
        public Event event() {
            return new Event.Transfer(id, target, timeoutNanos);
        }

        @Override
        public RequestFuture<?> future() {
            return future;
        }
    }

    /** Aborts the transfers that were queued before it. It has no result. */
    public static final class Abort extends GroupOperation {
        Abort() {
            super(0);
        }

        @Override
        public Event event() {
            return new Event.AbortTransfer();
        }

        @Override
        public RequestFuture<?> future() {
            return new RequestFuture<>();
        }
    }

    /** A request to this node to stop leading. */
    public static final class StepDown extends GroupOperation {
        public final RequestFuture<Void> future;

        public StepDown(long deadlineNanos, RequestFuture<Void> future) {
            super(deadlineNanos);
            this.future = future;
        }

        @Override
        public Event event() {
            return new Event.StepDown(id);
        }

        @Override
        public RequestFuture<?> future() {
            return future;
        }
    }
}
