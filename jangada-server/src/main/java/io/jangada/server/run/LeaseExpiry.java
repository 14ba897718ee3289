package io.jangada.server.run;

import io.jangada.api.RaftNode;
import io.jangada.core.config.Timing;
import io.jangada.kv.KvCommands;
import io.jangada.kv.lease.LeaseTimes;
import io.jangada.kv.model.KvResponse;
import io.jangada.server.gateway.RequestGateway;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;

/** Proposes to revoke {@linkplain ExpiredLeases expired leases}. */
final class LeaseExpiry {
    private static final Duration LIMIT = Duration.ofSeconds(3);

    private final ExpiredLeases expired;
    private final RequestGateway<KvResponse> gateway;
    private final ScheduledExecutorService timer;

    LeaseExpiry(
            RaftNode<?> node,
            LeaseTimes leases,
            RequestGateway<KvResponse> gateway,
            ScheduledExecutorService timer,
            Timing timing) {
        this.expired = new ExpiredLeases(node, leases, timing);
        this.gateway = gateway;
        this.timer = timer;
    }

    /** Starts the checks on the timer's thread. */
    void begin() {
        RegularCheck.begin(timer, ExpiredLeases.PAUSE, "find expired leases", this::check);
    }

    void check() {
        expired.check(revoke -> {
            Future<?> unused =
                    gateway.proposeUrgently(KvCommands.encode(revoke), System.nanoTime() + LIMIT.toNanos(), timer);
        });
    }
}
