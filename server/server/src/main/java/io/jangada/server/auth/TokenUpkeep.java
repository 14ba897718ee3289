package io.jangada.server.auth;

import io.jangada.server.cluster.Writes;
import io.jangada.server.cluster.Writes.Kind;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Extends the validity of the tokens that clients use on this member, for the whole cluster. Also repeats the
 * {@link AuthUpgrade} until it succeeds.
 */
public final class TokenUpkeep {
    private final Tokens tokens;
    private final AuthUpgrade upgrade;
    private final Writes writes;
    private final ScheduledExecutorService timer;
    private CompletableFuture<Void> upgrading = CompletableFuture.completedFuture(null);

    public TokenUpkeep(AccessControl access, Writes writes, ScheduledExecutorService timer) {
        this.tokens = access.tokens();
        this.upgrade = new AuthUpgrade(access, writes);
        this.writes = writes;
        this.timer = timer;
    }

    /** Proposes the extensions that are due. */
    public void check() {
        if (upgrading.isDone()) {
            upgrading = upgrade.attempt(timer);
        }
        // If this fails, the next use of each token repeats it.
        tokens.extension().ifPresent(extension -> writes.submit(extension, Kind.OWN, timer));
    }
}
