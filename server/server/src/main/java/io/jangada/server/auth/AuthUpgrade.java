package io.jangada.server.auth;

import io.jangada.kv.auth.AuthState;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.server.cluster.Writes;
import io.jangada.server.cluster.Writes.Kind;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/** Lets a cluster with users record the owners of leases, and logouts. Thread-safe. */
public final class AuthUpgrade {
    private final AccessControl access;
    private final Writes writes;

    public AuthUpgrade(AccessControl access, Writes writes) {
        this.access = access;
        this.writes = writes;
    }

    /** Upgrades the state if that is necessary and possible. The future never fails: the state shows the outcome. */
    public CompletableFuture<Void> attempt(ScheduledExecutorService timer) {
        AuthState state = access.state();
        if (state.settings().upgraded() || state.users().isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        KvRequest upgrade = AuthorizedRequest.ofServer(new AuthRequest.Upgrade());
        return writes.submit(upgrade, Kind.OWN, timer).handle((response, failure) -> null);
    }
}
