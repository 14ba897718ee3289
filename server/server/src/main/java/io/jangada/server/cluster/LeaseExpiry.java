package io.jangada.server.cluster;

import io.jangada.api.RaftNode;
import io.jangada.core.config.Timing;
import io.jangada.kv.KvCommands;
import io.jangada.kv.lease.LeaseTimes;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.LeaseRenewRequest;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;

/** Proposes to revoke {@linkplain LeaseTimekeeper expired leases}, and to wait with that while memory is short. */
public final class LeaseExpiry {
    private static final Duration LIMIT = Duration.ofSeconds(3);

    private final LeaseTimes leases;
    private final BooleanSupplier memoryIsShort;
    private final LeaseTimekeeper expired;
    private final ClusterRequests<KvResponse> requests;
    private final ScheduledExecutorService timer;

    LeaseExpiry(
            RaftNode<?> node,
            LeaseTimes leases,
            ClusterRequests<KvResponse> requests,
            ScheduledExecutorService timer,
            Timing timing,
            BooleanSupplier memoryIsShort) {
        this.leases = leases;
        this.memoryIsShort = memoryIsShort;
        this.expired = new LeaseTimekeeper(node, leases, timing);
        this.requests = requests;
        this.timer = timer;
    }

    /** Starts the checks on the timer's thread. */
    public static void begin(LocalMember member, ScheduledExecutorService timer) {
        LeaseExpiry expiry = new LeaseExpiry(
                member.node(),
                member.store().leases(),
                member.requests(),
                timer,
                member.timing(),
                member.budget()::hasWaiting);
        RegularCheck.begin(timer, LeaseTimekeeper.PAUSE, "find expired leases", expiry::check);
    }

    void check() {
        if (!leases.isEmpty() && memoryIsShort.getAsBoolean()) {
            // A renewal can be among the bytes that wait in a connection. The leader learns that from the log.
            leases.awaitRenewals();
            propose(LeaseRenewRequest.WAITING);
        }
        expired.check(this::propose);
    }

    private void propose(KvRequest request) {
        requests.proposeUrgently(KvCommands.encode(request), requests.deadlineAfter(LIMIT), timer);
    }
}
