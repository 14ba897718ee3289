package io.jangada.coordination.client;

import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.session.SessionClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one lease for an instance: opens it, renews it, ends it in time, and then opens the next one. */
final class LeaseKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseKeeper.class);
    private static final String ADVICE = "Check the addresses, the log, and that a majority of the members runs";
    private static final long WARNING_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The time between two renewals with the default time to live. */
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(2_500);

    interface Listener {
        void opened(OwnerLease lease);

        void ended();

        /** Called when an attempt to open a lease has failed, or if a new group grants nothing yet. */
        void unreachable();
    }

    private final String instance;
    private final ClientTimes times;
    private final GroupCalls calls;
    private final SessionClock loop;
    private final LongSupplier ownerIds;
    private final Listener listener;
    private volatile @Nullable OwnerLease current;
    private volatile String problem = "The group has not answered yet. " + ADVICE;
    final AtomicLong renewals = new AtomicLong();
    private final List<CompletableFuture<Void>> awaitingLease = new ArrayList<>();
    private long nextWarningNanos;
    private boolean closed;

    LeaseKeeper(
            String instance,
            ClientTimes times,
            GroupCalls calls,
            SessionClock loop,
            LongSupplier ownerIds,
            Listener listener) {
        this.ownerIds = ownerIds;
        this.instance = instance;
        this.times = times;
        this.calls = calls;
        this.loop = loop;
        this.listener = listener;
        this.nextWarningNanos = loop.nanoTime();
    }

    /** Returns the lease, which may have lapsed during a pause, or null between two leases. Thread-safe. */
    @Nullable
    OwnerLease current() {
        return current;
    }

    /** Returns the latest reason for having no lease. Thread-safe. */
    String problem() {
        return problem;
    }

    /** Returns a future that completes with the next lease, at the close, or after a time. */
    CompletableFuture<Void> next(long timeoutNanos) {
        CompletableFuture<Void> next = new CompletableFuture<>();
        awaitingLease.add(next);
        loop.after(timeoutNanos, () -> {
            next.complete(null);
            awaitingLease.removeIf(CompletableFuture::isDone);
        });
        return next;
    }

    private void wakeAwaiting() {
        List<CompletableFuture<Void>> all = List.copyOf(awaitingLease);
        awaitingLease.clear();
        all.forEach(next -> next.complete(null));
    }

    private Duration timeout() {
        return Duration.ofNanos(times.validNanos());
    }

    /** If the outcome is unknown, the group may have an owner without an instance. It holds nothing and expires. */
    void open() {
        if (closed) {
            return;
        }
        long sentNanos = loop.nanoTime();
        long owner = ownerIds.getAsLong();
        calls.whenDone(
                calls.urgent(
                                new GroupRequest.Open(
                                        owner, instance, times.timeToLive().toMillis()),
                                timeout())
                        .thenApply(GroupAnswer::accepted)
                        .thenCompose(opened -> calls.newGroupWait(timeout())),
                (answer, failure) -> {
                    if (closed) {
                        return;
                    } else if (failure != null) {
                        failedToOpen(GroupCalls.cause(failure));
                        return;
                    }
                    OwnerLease lease = new OwnerLease(owner, loop, sentNanos + times.validNanos());
                    current = lease;
                    renewLater(lease, sentNanos);
                    if (answer.number() > 0) {
                        problem = "The group is new or restored. It grants no locks for " + answer.number() + " ms,"
                                + " because earlier holders can still be valid. Wait. Except after a rollback, you can"
                                + " also stop them and call endWait()";
                        LOG.info(problem);
                    }
                    long waitMillis = waitMillis(answer);
                    if (waitMillis > 0) {
                        listener.unreachable();
                    }
                    admit(lease, waitMillis);
                    wakeAwaiting();
                    watch(lease);
                });
    }

    /** A lease that can outlast the wait of a new group could give two holders, so it waits for other settings. */
    private long waitMillis(GroupAnswer answer) {
        Duration limit = NewGroupWait.limitIn(answer).orElse(times.timeToLive());
        if (times.timeToLive().compareTo(limit) <= 0) {
            return answer.number();
        }
        problem = "Its timeToLive is " + times.timeToLive() + ", but a new group would wait only " + limit + " for its"
                + " locks. Shorten the timeToLive, or set newGroupWait to that time on all members";
        warn();
        return Long.MAX_VALUE;
    }

    private void admit(OwnerLease lease, long waitMillis) {
        if (lease.equals(current) && waitMillis == 0) {
            lease.admitted = true;
            listener.opened(lease);
            checkLater(lease);
        } else if (lease.equals(current)) {
            // The wait can end earlier on another member, or grow with a longer lease.
            loop.after(
                    Math.min(waitMillis, 250) * 1_000_000,
                    () -> calls.newGroupWait(timeout())
                            .whenComplete((rest, failure) ->
                                    admit(lease, failure == null ? waitMillis(rest) : Long.MAX_VALUE)));
        }
    }

    private void failedToOpen(Throwable failure) {
        problem = failure instanceof OutcomeUnknownException
                ? "The group does not answer. " + ADVICE
                : String.valueOf(failure.getMessage());
        listener.unreachable();
        warn();
        loop.after(ClientTimes.RETRY_NANOS, this::open);
    }

    private void warn() {
        if (loop.nanoTime() - nextWarningNanos >= 0) {
            nextWarningNanos = loop.nanoTime() + WARNING_PAUSE_NANOS;
            LOG.warn("The instance {} gets no locks and keeps trying: {}", instance, problem);
        }
    }

    private void renewLater(OwnerLease lease, long previousNanos) {
        loop.after(Math.max(1, previousNanos + times.renewalNanos() - loop.nanoTime()), () -> renew(lease));
    }

    private void renew(OwnerLease lease) {
        if (!lease.isValid()) {
            watch(lease);
            return;
        }
        renewLater(lease, sendRenewal(lease));
    }

    /** A group that has lost a long lease can end its wait before the next renewal. So reads look for such a wait. */
    private void checkLater(OwnerLease lease) {
        if (times.renewalNanos() > CHECK_NANOS && lease.isValid()) {
            loop.after(
                    CHECK_NANOS,
                    () -> calls.newGroupWait(timeout()).whenComplete((answer, failure) -> {
                        if (failure == null && answer.status() != GroupAnswer.Status.DONE && lease.isValid()) {
                            sendRenewal(lease);
                        }
                        checkLater(lease);
                    }));
        }
    }

    /** Returns the time of the sending. */
    private long sendRenewal(OwnerLease lease) {
        // The group restarts the time to live at some time after the sending. The answer can be much later.
        long sentNanos = loop.nanoTime();
        renewals.incrementAndGet();
        calls.urgent(new GroupRequest.Renew(lease.owner), timeout()).thenAccept(answer -> {
            if (answer.status() == GroupAnswer.Status.DONE) {
                lease.extendTo(sentNanos + times.validNanos());
            } else {
                gone(lease);
            }
        });
        return sentNanos;
    }

    private void watch(OwnerLease lease) {
        if (lease.isValid()) {
            loop.after(Math.max(1, lease.restNanos()), () -> watch(lease));
        } else if (end(
                lease,
                "No renewal had an answer within " + timeout().toMillis() + " ms. Check the network, the pauses of"
                        + " this process, and that a majority of the members runs")) {
            // The holders keep the rest of the time to live to stop their work.
            loop.after(times.timeToLive().toNanos() - times.validNanos(), () -> endInGroup(lease));
        }
    }

    void gone(OwnerLease lease) {
        end(
                lease,
                "The group has ended the lease: its time to live has passed, a backup was restored, or a"
                        + " quorum was lost");
    }

    /** Ends the current lease here and in the group. The future completes after the attempt to tell the group. */
    CompletableFuture<?> endNow(String reason) {
        OwnerLease lease = current;
        return lease != null && end(lease, reason) ? endInGroup(lease) : CompletableFuture.completedFuture(null);
    }

    /** Returns false if the lease has ended before. */
    private boolean end(OwnerLease lease, String reason) {
        if (!lease.equals(current)) {
            return false;
        }
        lease.end();
        problem = reason;
        current = null;
        if (!closed) {
            LOG.warn("The instance {} has lost its lease, and with it all locks. {}", instance, reason);
        }
        listener.ended();
        open();
        return true;
    }

    private CompletableFuture<?> endInGroup(OwnerLease lease) {
        return calls.urgent(new GroupRequest.Close(lease.owner), timeout());
    }

    /** Ends the lease here and opens no other. In the group it expires, so the holders have time to stop. */
    void fail(String reason) {
        closed = true;
        problem = reason;
        OwnerLease lease = current;
        if (lease != null) {
            lease.end();
        }
        current = null;
        wakeAwaiting();
    }

    /** Ends the lease here, which notifies the holders. Returns the step that ends it in the group. */
    Supplier<CompletableFuture<?>> close() {
        closed = true;
        problem = "The Coordination is closed";
        wakeAwaiting();
        OwnerLease lease = current;
        return lease != null && end(lease, problem)
                ? () -> endInGroup(lease)
                : () -> CompletableFuture.completedFuture(null);
    }
}
