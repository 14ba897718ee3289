package io.jangada.server.auth;

import io.jangada.kv.auth.AuthState;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.server.cluster.Writes;
import io.jangada.server.cluster.Writes.Kind;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Lets a cluster with users record the owners of leases, and logouts. Release 0.7.0 cannot read them, so all members
 * must first confirm this release. Thread-safe.
 */
public final class AuthUpgrade {
    private final AccessControl access;
    private final Writes writes;

    public AuthUpgrade(AccessControl access, Writes writes) {
        this.access = access;
        this.writes = writes;
    }

    /** Upgrades the state if that is necessary and possible. The future never fails: the state shows the outcome. */
    CompletableFuture<Void> attempt(ScheduledExecutorService timer) {
        AuthState state = access.state();
        if (state.settings().upgraded() || state.users().isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        KvRequest upgrade = AuthorizedRequest.ofServer(new AuthRequest.Upgrade());
        return access.releases()
                .allMembersUpgraded()
                .thenComposeAsync(
                        all -> all ? writes.submit(upgrade, Kind.OWN, timer) : CompletableFuture.completedFuture(null),
                        timer)
                .handle((response, failure) -> null);
    }

    /** Starts an attempt, and waits for it at most for this time, because a silent member makes it long. */
    public CompletableFuture<Void> attemptWithin(long nanos, ScheduledExecutorService timer) {
        CompletableFuture<Void> waited = attempt(timer);
        Future<?> limit = timer.schedule(() -> waited.complete(null), nanos, TimeUnit.NANOSECONDS);
        return waited.whenComplete((nothing, failure) -> limit.cancel(false));
    }
}
