package io.jangada.coordination.client;

import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.session.SessionClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** The work of an instance, without blocking. Thread-safe: each method passes its work to the loop. */
public final class GroupClient {
    /** The counts of claims and renewals, and the reason why the instance has no lease, or null if it has one. */
    public record Figures(
            @Nullable String problem, long holding, long waiting, long acquisitions, long losses, long renewals) {}

    /** The wait for holders that a close has notified. */
    private static final long STOP_NANOS = 1_000_000_000;

    private static final long POLL_NANOS = 10_000_000;

    private final ClientTimes times;
    private final SessionClock loop;
    private final Consumer<Throwable> onError;
    private final GroupCalls calls;
    private final ClaimKeeper claims;
    private final LeaseKeeper leases;
    private final RepeatedWrites writes;
    private final Set<MapWatch> watches = new HashSet<>();
    private volatile boolean closed;

    /**
     * @param loop runs one task at a time, and tasks without a delay in the order of the calls
     * @param ownerIds returns numbers that no other instance gets
     * @param onError gets the errors that no task of the loop throws. It must need no memory
     */
    public GroupClient(
            String instance,
            ClientTimes times,
            GroupLink link,
            SessionClock loop,
            LongSupplier ownerIds,
            Consumer<Throwable> onError) {
        this.onError = onError;
        this.times = times;
        this.loop = loop;
        this.calls = new GroupCalls(link, loop, times, onError);
        this.claims = new ClaimKeeper(calls, loop, this::gone);
        this.leases = new LeaseKeeper(instance, times, calls, loop, ownerIds, claims);
        this.writes = new RepeatedWrites(calls, loop);
        loop.after(0, leases::open);
    }

    private void gone(OwnerLease lease) {
        leases.gone(lease);
    }

    /** Reports an error after which a claim may have no thread that releases it. Needs no memory. */
    public void report(Throwable error) {
        onError.accept(error);
    }

    /** Ends all claims and renews no lease, because the state is unknown after an error. Only for the loop. */
    public void fail(Throwable cause) {
        String reason = "This Coordination has failed, and has lost its locks. Restart it. Cause: " + cause;
        leases.fail(reason);
        claims.fail(reason);
    }

    public void acquire(Claim claim) {
        loop.after(0, () -> {
            if (closed) {
                claim.token.completeExceptionally(GroupCalls.closedException());
                claim.ended.complete(null);
            } else {
                claims.acquire(claim);
            }
        });
    }

    /** Ends a claim that holds or waits. The future completes when the group has removed it, or its lease has ended. */
    public CompletableFuture<Void> release(Claim claim) {
        claim.released = true;
        try {
            loop.after(0, () -> claims.release(claim));
        } catch (Error e) {
            report(e);
            throw e;
        }
        return claim.ended;
    }

    public CompletableFuture<GroupAnswer> command(GroupRequest command) {
        return onLoop(() -> calls.command(command, times.requestTimeout()));
    }

    /** Repeats a conditional write until it has an answer. No command that has already failed takes effect after it. */
    public void repeat(GroupRequest.Put write) {
        if (closed) {
            throw GroupCalls.closedException();
        }
        writes.add(write);
    }

    public void keepWritesIn(Path file) {
        writes.keepIn(file);
    }

    public CompletableFuture<GroupAnswer> query(GroupRequest query) {
        return onLoop(() -> calls.query(query, times.requestTimeout()));
    }

    /** Returns an answer whose number is the time of the group, or one with the status WAITING after the timeout. */
    public CompletableFuture<GroupAnswer> time() {
        long deadlineNanos = loop.nanoTime() + times.requestTimeout().toNanos();
        return onLoop(() -> askTime(deadlineNanos));
    }

    private CompletableFuture<GroupAnswer> askTime(long deadlineNanos) {
        Duration rest = Duration.ofNanos(Math.max(POLL_NANOS, deadlineNanos - loop.nanoTime()));
        return calls.query(new GroupRequest.GetTime(), rest).thenCompose(answer -> {
            if (answer.status() != GroupAnswer.Status.WAITING || deadlineNanos - loop.nanoTime() <= 0) {
                return CompletableFuture.completedFuture(answer);
            }
            CompletableFuture<Void> paused = new CompletableFuture<>();
            loop.after(POLL_NANOS, () -> paused.complete(null));
            return paused.thenCompose(over -> askTime(deadlineNanos));
        });
    }

    /** Sends a command for the current owner. Between two leases, waits for the next one. */
    public CompletableFuture<GroupAnswer> ownedCommand(LongFunction<GroupRequest> forOwner) {
        long deadlineNanos = loop.nanoTime() + times.requestTimeout().toNanos();
        return onLoop(() -> sendOwned(forOwner, deadlineNanos));
    }

    private CompletableFuture<GroupAnswer> sendOwned(LongFunction<GroupRequest> forOwner, long deadlineNanos) {
        OwnerLease lease = leases.current();
        long restNanos = deadlineNanos - loop.nanoTime();
        if (closed || restNanos <= 0 || (lease == null && claims.isUnreachable())) {
            return CompletableFuture.failedFuture(
                    closed ? GroupCalls.closedException() : GroupCalls.notSent(leases.problem()));
        } else if (lease == null) {
            return leases.next(restNanos).thenCompose(opened -> sendOwned(forOwner, deadlineNanos));
        }
        return calls.command(forOwner.apply(lease.owner), Duration.ofNanos(restNanos))
                .thenCompose(answer -> {
                    if (answer.status() != GroupAnswer.Status.GONE) {
                        return CompletableFuture.completedFuture(answer);
                    }
                    gone(lease);
                    return sendOwned(forOwner, deadlineNanos);
                });
    }

    private <T> CompletableFuture<T> onLoop(Supplier<CompletableFuture<T>> start) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        CompletableFuture<T> result = turn.thenCompose(reached -> start.get());
        loop.after(0, () -> turn.complete(null));
        return result;
    }

    /** Reports the entries of a map and then its changes, until the result is run. */
    public Runnable listen(String map, BiConsumer<String, @Nullable String> listener, Executor callbacks) {
        MapWatch watch = new MapWatch(map, listener, calls, loop, callbacks, leases);
        synchronized (watches) {
            if (closed) {
                throw GroupCalls.closedException();
            } else if (watches.size() >= ClientTimes.LISTENERS) {
                throw new IllegalStateException("Cannot listen to the map " + map + ": this instance has "
                        + watches.size() + " listeners, which is the limit. Close unused ones");
            }
            watches.add(watch);
        }
        loop.after(0, () -> watch.ask(-1));
        return () -> {
            watch.stop();
            synchronized (watches) {
                watches.remove(watch);
            }
        };
    }

    public Figures figures() {
        OwnerLease lease = leases.current();
        return new Figures(
                lease == null || !lease.admitted ? leases.problem() : lease.isValid() ? null : "The lease has lapsed",
                claims.holding.get(),
                claims.waiting.get(),
                claims.acquisitions.get(),
                claims.losses.get(),
                leases.renewals.get());
    }

    /** Returns a future that completes when the instance has a lease or is closed, or after the request timeout. */
    public CompletableFuture<Void> awaitLease() {
        return onLoop(() -> closed || leases.current() != null
                ? CompletableFuture.completedFuture(null)
                : leases.next(times.requestTimeout().toNanos()));
    }

    /** Ends the current lease, as if its time were over. */
    public CompletableFuture<Void> endLease(String reason) {
        return onLoop(() -> leases.endNow(reason).thenRun(() -> {}));
    }

    /** Fails the waiters. The future completes when the holders and the repeated writes are done, or after a time. */
    public CompletableFuture<Boolean> drain(long nanos) {
        Thread closing = Thread.currentThread();
        return onLoop(() -> {
            claims.drain();
            return when(
                    () -> writes.isEmpty() && claims.inUse(closing).findAny().isEmpty(), nanos);
        });
    }

    /**
     * Ends the lease, and notifies the remaining holders. If they stop, the group frees their claims at once. Otherwise
     * the lease expires there, as after a crash.
     */
    public CompletableFuture<Void> leave() {
        Thread closing = Thread.currentThread();
        synchronized (watches) {
            closed = true;
            watches.forEach(MapWatch::stop);
        }
        return onLoop(() -> {
            List<Claim> held = claims.inUse(closing).toList();
            if (!held.isEmpty()) {
                LoggerFactory.getLogger(GroupClient.class)
                        .warn(
                                "The instance closes while resources are held ({} in all), such as"
                                        + " {}. Release them earlier, or raise gracePeriod",
                                held.size(),
                                held.get(0).resource);
            }
            Supplier<CompletableFuture<?>> endInGroup = leases.close();
            claims.close();
            return when(() -> held.stream().noneMatch(claim -> claim.isInUse(closing)), STOP_NANOS)
                    .thenCompose(stopped ->
                            stopped ? endInGroup.get().thenRun(() -> {}) : CompletableFuture.completedFuture(null));
        });
    }

    /** Returns whether a condition holds within a time. It polls, because the end of a thread has no notification. */
    private CompletableFuture<Boolean> when(BooleanSupplier condition, long nanos) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        poll(condition, loop.nanoTime() + nanos, result);
        return result;
    }

    private void poll(BooleanSupplier condition, long deadlineNanos, CompletableFuture<Boolean> result) {
        boolean holds = condition.getAsBoolean();
        if (holds || loop.nanoTime() - deadlineNanos >= 0) {
            result.complete(holds);
        } else {
            loop.after(POLL_NANOS, () -> poll(condition, deadlineNanos, result));
        }
    }

    /** Fails the requests that still have no answer after {@link #leave}. */
    public void close() {
        loop.after(0, calls::close);
        writes.close();
    }
}
