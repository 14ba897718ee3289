package io.jangada.server.api;

import io.jangada.core.config.Timing;
import io.jangada.kv.DeferredResponses;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.RequestRules;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.server.api.LeaseRenewals.Renewal;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.UnaryCall;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.auth.Caller;
import io.jangada.server.cluster.ClusterRequests;
import io.jangada.server.cluster.Writes;
import io.jangada.server.cluster.Writes.Kind;
import io.jangada.server.measure.CallStage;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;

/** Proposes the commands of clients: for keys, leases, locks, elections, users and roles. */
final class Commands {
    private final KeyValueStore store;
    private final AccessControl access;
    private final ClusterRequests<KvResponse> requests;
    private final Writes writes;
    private final Duration timeout;
    private final long minTtlSeconds;
    private final LeaseRenewals renewals;

    Commands(Backend backend) {
        this.store = backend.store();
        this.access = backend.access();
        this.requests = backend.requests();
        this.writes = backend.writes();
        this.timeout = backend.limits().requestTimeout();
        this.minTtlSeconds = minTtlSeconds(backend.timing());
        // etcd ends the renewals of a client that requires a leader only after three election timeouts without one.
        long renewalNanos = Math.max(timeout.toNanos(), 3 * backend.timing().electionTimeoutMinNanos());
        this.renewals = new LeaseRenewals(writes, Duration.ofNanos(renewalNanos));
    }

    /** Returns 1.5 times the longest election timeout, as in etcd, so that leases outlast an election. */
    private static long minTtlSeconds(Timing timing) {
        return (timing.electionTimeoutMaxNanos() * 3 / 2 + 999_999_999) / 1_000_000_000;
    }

    /**
     * Returns the command for a new lease. ID 0 stands for a random one, and a short time to live is raised, so that an
     * election does not end the lease.
     */
    LeaseGrantRequest grant(long id, long ttlSeconds) {
        long chosen = id == 0 ? ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE) : id;
        return new LeaseGrantRequest(chosen, Math.max(ttlSeconds, minTtlSeconds));
    }

    /** Renews a lease. The timer checks the deadline of the command. */
    CompletableFuture<Renewal> renew(long id, ScheduledExecutorService timer) {
        return renewals.renew(id, timer);
    }

    /** Executes a command. The future fails if the store rejects it. */
    CompletableFuture<KvResponse> propose(KvRequest request, UnaryCall<?> call) {
        call.concerns(request);
        call.enter(CallStage.COMMIT);
        return propose(access.authorized(call.caller(), request), call.deadlineNanos(), call.eventLoop())
                .whenComplete((response, failure) -> {
                    if (failure == null) {
                        call.executed();
                    }
                });
    }

    /** Executes a command of this caller with the usual time limit. */
    CompletableFuture<KvResponse> propose(KvRequest request, Caller caller, ScheduledExecutorService timer) {
        return propose(access.authorized(caller, request), requests.deadlineAfter(timeout), timer);
    }

    private CompletableFuture<KvResponse> propose(
            KvRequest request, long deadlineNanos, ScheduledExecutorService timer) {
        RequestRules.check(request.content());
        if (!DeferredResponses.mayHaveData(request.content())) {
            return submit(request, deadlineNanos, timer).thenApply(Commands::accepted);
        }
        // These services read at most one key in a command, so the response needs no limit.
        DeferredResponses.Hold hold = store.responses().hold();
        return submit(request, deadlineNanos, timer)
                .thenApply(outline -> hold.complete(request, accepted(outline), _ -> {}))
                .whenComplete((response, failure) -> hold.close());
    }

    /** Proposes an authorized request. The result lacks the data that {@link DeferredResponses} reads later. */
    CompletableFuture<KvResponse> submit(KvRequest request, long deadlineNanos, ScheduledExecutorService timer) {
        return writes.submit(request, Kind.OF_CLIENT, deadlineNanos, timer);
    }

    /** Returns the response, or throws {@link KvException} if the store has rejected the request. */
    static KvResponse accepted(KvResponse response) {
        if (response instanceof KvResponse.Refused refused) {
            throw new KvException(refused.error());
        }
        return response;
    }

    /** Returns the current revision of the store. */
    long revision() {
        return store.revision();
    }
}
