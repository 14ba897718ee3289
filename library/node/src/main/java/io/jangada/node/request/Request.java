package io.jangada.node.request;

import io.jangada.api.ReadLevel;
import io.jangada.api.ResultAt;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.RaftException;
import io.jangada.api.spi.Clock;
import io.jangada.core.RaftStatus;
import io.jangada.core.event.Effects;
import io.jangada.core.internal.Invariants;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MembershipAt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A request of a client of this node. Only the loop's thread uses it, until the loop passes it to the {@code Applier}.
 */
public abstract sealed class Request permits Request.Propose, Request.Read, GroupOperation {
    public final long deadlineNanos;
    public long id;
    /** The term in which the request was submitted to the core. */
    public long term;
    /** The only term in which the request may take effect, which this node has led; 0 for any term. */
    public long boundTerm;

    /** The time at which the request was last submitted or held. */
    long changedAtNanos;

    Request(long deadlineNanos) {
        this.deadlineNanos = deadlineNanos;
    }

    /** Records that the core has the request, or that it is on its way to the leader. */
    public void submitted(long inTerm, long nowNanos) {
        term = inTerm;
        changedAtNanos = nowNanos;
    }

    /** Records that no leader accepted the request. It had no effect, so it can be submitted again. */
    void held(long nowNanos) {
        changedAtNanos = nowNanos;
    }

    /** Binds an appended request to its term if this node has passed a barrier as the leader of that term. */
    void bindIf(long barrierTerm) {
        boundTerm = term == barrierTerm ? term : boundTerm;
    }

    /** Returns whether the request is bound to a leadership that has ended. */
    public boolean hasLostItsTerm(RaftStatus status) {
        return boundTerm != 0 && (boundTerm != status.term() || !status.leads());
    }

    public abstract RequestFuture<?> future();

    public void fail(RaftException why) {
        future().fail(why);
    }

    /** A command to replicate. */
    public static final class Propose<R> extends Request implements Inbox.Ordered<R> {
        private static final byte[] EMPTY = new byte[0];

        /** The states of a command in the loop. Each transition is a method that checks the previous state. */
        enum State {
            /** No leader has the command, so it has had no effect. */
            HELD,
            /** The core has the command, or it is on its way to the leader of {@link Request#term}. */
            SENT,
            /** As {@link #SENT}, but this node may have received the entry without recognizing it. */
            IN_DOUBT,
            /** A leader has appended the command at {@link Propose#index}. */
            APPENDED,
            /** The entry is committed, and the applier has the command. */
            COMMITTED,
            /** The loop has failed the call. */
            FAILED
        }

        /** The weight of the entry of this command. */
        public final int weight;

        public final RequestFuture<R> future;
        /** The time of the call of {@code propose}. */
        final long createdAtNanos;

        private final @Nullable Consumer<? super LogPosition> appended;
        private final AppendListeners listeners;
        private State state = State.HELD;
        private byte[] command;
        /** Completes when the listener has returned, which must precede the result; null if no listener was called. */
        private @Nullable CompletableFuture<Void> listenerCall;

        /** Identifies the commands that share a message and are appended at most once; null for a plain command. */
        public @Nullable Object unit;
        /** True if the previous command of this node has the same {@link #unit}. */
        boolean continuesUnit;
        /** The id on arrival. A command that is submitted again gets a new {@link #id}. */
        long firstId;

        /** The place in the {@link CommandQueue}; null outside it. */
        CommandQueue.@Nullable Link<R> link;

        /** The checksum of the command; 0 until it is needed. */
        int checksum;

        /** The index that the leader gave to the command; 0 while it is unknown. */
        public long index;

        /** The term of the entry at {@link #index}. */
        public long entryTerm;

        /**
         * Creates a proposal.
         *
         * @param appended the listener for the log position, if there is one
         * @param listeners calls this listener
         */
        public Propose(
                byte[] command,
                @Nullable Consumer<? super LogPosition> appended,
                AppendListeners listeners,
                RequestFuture<R> future,
                long createdAtNanos,
                long deadlineNanos) {
            super(deadlineNanos);
            this.command = command;
            this.weight = Entry.weightOf(command.length);
            this.appended = appended;
            this.listeners = listeners;
            this.future = future;
            this.createdAtNanos = createdAtNanos;
        }

        boolean is(State expected) {
            return state == expected;
        }

        /** Returns whether a leader may have the command, but its position is unknown. */
        boolean isUnanswered() {
            return state == State.SENT || state == State.IN_DOUBT;
        }

        /** Returns whether the command is submitted and has not ended. */
        boolean isInFlight() {
            return isUnanswered() || state == State.APPENDED;
        }

        private void become(State next, boolean legal) {
            if (!legal) {
                throw Invariants.violated("command " + id + " cannot change from " + state + " to " + next);
            }
            state = next;
        }

        @Override
        public void submitted(long inTerm, long nowNanos) {
            become(State.SENT, state == State.HELD);
            super.submitted(inTerm, nowNanos);
        }

        /** Records that an entry or a snapshot may contain the command. */
        void doubted() {
            become(State.IN_DOUBT, isUnanswered());
        }

        /** Records that a leader has appended the command at this position. */
        void appendedAt(long atIndex, long atTerm) {
            become(State.APPENDED, isUnanswered());
            index = atIndex;
            entryTerm = atTerm;
            if (appended != null) {
                listenerCall = listeners.call(appended, new LogPosition(atIndex, atTerm), future);
            }
        }

        /** Records that the leader has rejected the command, or that it never left this node. */
        void rejected(long nowNanos) {
            become(State.HELD, isUnanswered());
            held(nowNanos);
        }

        /** Records that an entry of a later term is committed, and the command is not. */
        void lost(long nowNanos) {
            become(State.HELD, state == State.SENT || (state == State.APPENDED && !hasReportedPosition()));
            index = 0;
            held(nowNanos);
        }

        void committed() {
            become(State.COMMITTED, state == State.APPENDED);
            command = EMPTY;
        }

        void failed() {
            become(State.FAILED, state == State.HELD || isInFlight());
            command = EMPTY;
        }

        /** Returns whether the client knows a position, so that the command must not get another one. */
        boolean hasReportedPosition() {
            return appended != null && state == State.APPENDED;
        }

        /** Completes the future, and runs the callbacks of the client on this thread unless the listener still runs. */
        public void succeed(R result) {
            if (listenerCall == null) {
                future.complete(result);
            } else {
                listeners.completeAfter(listenerCall, future, result, deadlineNanos);
            }
        }

        /** Returns the result with the position of the entry, as a future that ends with that of this command. */
        public CompletableFuture<ResultAt<R>> resultAt() {
            CompletableFuture<ResultAt<R>> located = future.newIncompleteFuture();
            future.whenComplete((result, failure) -> {
                if (failure == null) {
                    located.complete(new ResultAt<>(result, new LogPosition(index, entryTerm)));
                } else {
                    located.completeExceptionally(failure);
                }
            });
            return located;
        }

        public byte[] command() {
            return command;
        }

        @Override
        public RequestFuture<?> future() {
            return future;
        }
    }

    /** A query that runs when the state machine has applied enough entries. */
    public static sealed class Read<Q> extends Request permits AppliedChange {
        public final RequestFuture<Q> future;
        private final Supplier<? extends Q> query;
        private ReadLevel level;
        /** The time of arrival. The result must include everything that was acknowledged before it. */
        long arrivedAtNanos;
        /** The index that the state machine must have applied; valid if {@link #confirmed}. */
        public long readIndex;

        public boolean confirmed;
        /** The result is valid only if it exists before this time. */
        private long validUntilNanos = Effects.ReadReady.FOR_EVER;

        /** Creates a read of the node itself. */
        public Read(ReadLevel level, Supplier<? extends Q> query, long deadlineNanos) {
            this(level, query, deadlineNanos, new RequestFuture<>());
        }

        public Read(ReadLevel level, Supplier<? extends Q> query, long deadlineNanos, RequestFuture<Q> future) {
            super(deadlineNanos);
            this.future = future;
            this.level = level;
            this.query = query;
        }

        public ReadLevel level() {
            return level;
        }

        final void confirmed(long index, long untilNanos) {
            confirmed = true;
            readIndex = index;
            validUntilNanos = untilNanos;
        }

        /** Discards the confirmation. The read is repeated linearizably, which does not depend on clocks. */
        public void restart() {
            confirmed = false;
            validUntilNanos = Effects.ReadReady.FOR_EVER;
            level = ReadLevel.LINEARIZABLE;
        }

        /**
         * Runs the query and completes the future, on the thread that applies commands.
         *
         * @return false if the confirmation expired before the query returned. The result is discarded: the process may
         *     have been paused while another leader was elected and changed the state.
         */
        public boolean run(Clock clock) {
            Q result;
            try {
                result = query.get();
            } catch (Throwable e) {
                // An Error too: it belongs to the client and must not end the thread that applies commands.
                future.completeExceptionally(e);
                return true;
            }
            if (validUntilNanos != Effects.ReadReady.FOR_EVER && clock.nanoTime() - validUntilNanos >= 0) {
                return false;
            }
            future.complete(result);
            return true;
        }

        @Override
        public RequestFuture<?> future() {
            return future;
        }
    }

    /** Completes a finished membership change when this node has applied it. It is queued like a read. */
    public static final class AppliedChange extends Read<MembershipAt> {
        AppliedChange(GroupOperation.Change change, MembershipAt membership) {
            super(ReadLevel.LOCAL, () -> membership, change.deadlineNanos, change.future);
            confirmed(membership.index(), Effects.ReadReady.FOR_EVER);
        }

        /** Fails with an unknown outcome. The exception for reads would say that the change had no effect. */
        @Override
        public void fail(RaftException why) {
            super.fail(
                    why instanceof OutcomeUnknownException
                            ? why
                            : new OutcomeUnknownException(
                                    "the change was committed, but this node stopped before it applied the change"));
        }
    }
}
