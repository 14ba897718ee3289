package io.jangada.verify.history;

import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.LeaseRenewRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.verify.history.LeaseCall.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Simulated clients that write keys, compact the store, and grant, renew and revoke leases at random members. */
final class KvClients {
    private static final int MAX_LEASES = 4;

    private final ClientTime time;
    private final SimRandom chance;
    private final KvRandomRequests requests;
    private final Supplier<? extends Endpoint> members;
    private final LongSupplier compactable;
    private final long thinkNanos;
    private final long timeoutNanos;
    private final List<Write> writes = new ArrayList<>();
    private final List<LeaseCall> leaseCalls = new ArrayList<>();
    /** The leases that have been granted and not been reported as ended. */
    private final List<Long> leases = new ArrayList<>();

    private final Set<Object> open = new HashSet<>();
    private long nextLease = 1;
    private long compactRevision;
    private boolean stopped;

    /** The times of the clients: their mean pause between two requests, and how long they wait for a response. */
    record Times(long thinkNanos, long timeoutNanos) {}

    /**
     * Creates the clients.
     *
     * @param members returns a random member
     * @param compactable returns the highest revision that clients may compact
     */
    KvClients(
            ClientTime time,
            SimRandom chance,
            Times times,
            Supplier<? extends Endpoint> members,
            LongSupplier compactable) {
        this.time = time;
        this.chance = chance;
        this.requests = new KvRandomRequests(chance);
        this.members = members;
        this.compactable = compactable;
        this.thinkNanos = times.thinkNanos();
        this.timeoutNanos = times.timeoutNanos();
    }

    void start() {
        time.after(1 + chance.exponential(thinkNanos), this::act);
    }

    void stop() {
        stopped = true;
    }

    boolean isDone() {
        return stopped && open.isEmpty();
    }

    List<Write> writes() {
        return writes;
    }

    List<LeaseCall> leaseCalls() {
        return leaseCalls;
    }

    long compactRevision() {
        return compactRevision;
    }

    private void act() {
        if (stopped) {
            return;
        }
        double dice = chance.unit();
        if (dice < 0.06 && leases.size() < MAX_LEASES) {
            long id = nextLease++;
            callLease(Kind.GRANT, id, new LeaseGrantRequest(id, chance.between(1, 3)));
        } else if (dice < 0.25 && !leases.isEmpty()) {
            long id = chance.pick(leases);
            callLease(Kind.RENEWAL, id, new LeaseRenewRequest(List.of(id)));
        } else if (dice < 0.26 && !leases.isEmpty()) {
            long id = chance.pick(leases);
            callLease(Kind.REVOCATION, id, new LeaseRevokeRequest(id, LeaseRevokeRequest.ANY));
        } else if (dice < 0.28 && compactable.getAsLong() > compactRevision) {
            compactRevision = chance.between(compactRevision + 1, compactable.getAsLong());
            send(new CompactRequest(compactRevision, false), (response, failure) -> {});
        } else {
            write(requests.next(leases.isEmpty() || chance.chance(0.3) ? 0 : chance.pick(leases)));
        }
        start();
    }

    private void write(KvRequest request) {
        send(request, (response, failure) -> {
            if (response == null) {
                writes.add(Write.unknown(KvRandomRequests.possibleChanges(request)));
            } else {
                List<Write.Change> changes = KvRandomRequests.changes(request, response);
                if (!changes.isEmpty()) {
                    writes.add(new Write(time.now(), response.revision(), changes));
                }
            }
        });
    }

    private void callLease(Kind kind, long id, KvRequest request) {
        long sent = time.now();
        send(request, (response, failure) -> {
            if (response == null) {
                leaseCalls.add(LeaseCall.unanswered(kind, id, sent));
                return;
            }
            long ttl = ttlSeconds(response);
            leaseCalls.add(new LeaseCall(kind, id, sent, time.now(), ttl, response.revision()));
            if (ttl == 0) {
                leases.remove(id);
            } else if (kind == Kind.GRANT) {
                leases.add(id);
            }
        });
    }

    private static long ttlSeconds(KvResponse response) {
        if (response instanceof KvResponse.LeaseGrant granted) {
            return granted.ttlSeconds();
        }
        return response instanceof KvResponse.LeaseRenew renewed
                ? renewed.ttlSeconds().get(0)
                : 0;
    }

    /** Sends a request. The response, or a failure, arrives after a delay, or a failure at the timeout. */
    private void send(KvRequest request, BiConsumer<@Nullable KvResponse, @Nullable Throwable> receiver) {
        Object ticket = new Object();
        open.add(ticket);
        BiConsumer<@Nullable KvResponse, @Nullable Throwable> once = (response, failure) -> {
            if (open.remove(ticket)) {
                receiver.accept(response, failure);
            }
        };
        long delayNanos = chance.exponential(timeoutNanos / 100);
        members.get()
                .send(request)
                .whenComplete((response, failure) -> time.after(delayNanos, () -> once.accept(response, failure)));
        time.after(timeoutNanos, () -> once.accept(null, null));
    }
}
