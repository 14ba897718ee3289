package io.jangada.server.cluster;

import io.jangada.api.RaftNode;
import io.jangada.core.config.Timing;
import io.jangada.kv.lease.LeaseTimes;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.LeaseRenewRequest;
import io.jangada.server.cluster.Writes.Kind;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;

/** Proposes to revoke {@linkplain LeaseTimekeeper expired leases}, and to wait with that while memory is short. */
public final class LeaseExpiry {
    private final LeaseTimes leases;
    private final BooleanSupplier memoryIsShort;
    private final LeaseTimekeeper expired;
    private final Writes writes;
    private final ScheduledExecutorService timer;

    public LeaseExpiry(
            RaftNode<?> node,
            LeaseTimes leases,
            Writes writes,
            ScheduledExecutorService timer,
            Timing timing,
            BooleanSupplier memoryIsShort) {
        this.leases = leases;
        this.memoryIsShort = memoryIsShort;
        this.expired = new LeaseTimekeeper(node, leases, timing);
        this.writes = writes;
        this.timer = timer;
    }

    /** Call this after each {@link LeaseTimekeeper#PAUSE}. */
    public void check() {
        if (!leases.isEmpty() && memoryIsShort.getAsBoolean()) {
            // A renewal can be among the bytes that wait in a connection. The leader learns that from the log.
            leases.awaitRenewals();
            propose(LeaseRenewRequest.WAITING);
        }
        expired.check(this::propose);
    }

    private void propose(KvRequest request) {
        writes.submit(request, Kind.URGENT, timer);
    }
}
