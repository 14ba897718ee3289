package io.jangada.server.auth;

import java.util.concurrent.CompletableFuture;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.KvResponse;
import io.jangada.server.cluster.ClusterRequests;
import io.jangada.server.cluster.RegularCheck;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Extends the validity of the tokens that clients use on this member, for the whole cluster. Also repeats the
 * {@link AuthUpgrade} until it succeeds.
 */
public final class TokenUpkeep {
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration LIMIT = Duration.ofSeconds(3);

    private final Tokens tokens;
    private final AuthUpgrade upgrade;
    private final ClusterRequests<KvResponse> requests;
    private final ScheduledExecutorService timer;
    private CompletableFuture<Void> upgrading = CompletableFuture.completedFuture(null);

    public TokenUpkeep(AccessControl access, ClusterRequests<KvResponse> requests, ScheduledExecutorService timer) {
        this.tokens = access.tokens();
        this.upgrade = new AuthUpgrade(access, requests);
        this.requests = requests;
        this.timer = timer;
    }

    /** Starts the checks on the timer's thread. */
    public void begin() {
        RegularCheck.begin(timer, PAUSE, "extend the tokens of users", this::check);
    }

    void check() {
        if (upgrading.isDone()) {
            upgrading = upgrade.attempt(timer);
        }
        // If this fails, the next use of each token repeats it.
        tokens.extension()
                .ifPresent(extension ->
                        requests.propose(KvCommands.encode(extension), requests.deadlineAfter(LIMIT), timer));
    }
}
