package io.jangada.server.run;

import io.jangada.api.RaftNode;
import io.jangada.core.config.Timing;
import io.jangada.kv.KvCommands;
import io.jangada.kv.lease.LeaseTimes;
import io.jangada.kv.model.KvResponse;
import io.jangada.server.api.Backend;
import io.jangada.server.gateway.RequestGateway;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;

/** Proposes to revoke {@linkplain ExpiredLeases expired leases}. */
final class LeaseExpiry {
    private static final Duration LIMIT = Duration.ofSeconds(3);

    /** The time after a lack of memory in which the server reads the renewals that have waited in its connections. */
    private static final Duration BACKLOG_TIME = Duration.ofSeconds(1);

    private final LeaseTimes leases;
    private final BooleanSupplier memoryIsShort;
    private final ExpiredLeases expired;
    private final RequestGateway<KvResponse> gateway;
    private final ScheduledExecutorService timer;

    LeaseExpiry(
            RaftNode<?> node,
            LeaseTimes leases,
            RequestGateway<KvResponse> gateway,
            ScheduledExecutorService timer,
            Timing timing,
            BooleanSupplier memoryIsShort) {
        this.leases = leases;
        this.memoryIsShort = memoryIsShort;
        this.expired = new ExpiredLeases(node, leases, timing);
        this.gateway = gateway;
        this.timer = timer;
    }

    /** Starts the checks on the timer's thread. */
    static void begin(Backend backend, ScheduledExecutorService timer) {
        LeaseExpiry expiry = new LeaseExpiry(
                backend.node(),
                backend.store().leases(),
                backend.gateway(),
                timer,
                backend.timing(),
                backend.budget()::hasWaiting);
        RegularCheck.begin(timer, ExpiredLeases.PAUSE, "find expired leases", expiry::check);
    }

    void check() {
        if (memoryIsShort.getAsBoolean()) {
            leases.postpone(BACKLOG_TIME.toNanos());
        }
        expired.check(revoke -> {
            Future<?> unused =
                    gateway.proposeUrgently(KvCommands.encode(revoke), System.nanoTime() + LIMIT.toNanos(), timer);
        });
    }
}
