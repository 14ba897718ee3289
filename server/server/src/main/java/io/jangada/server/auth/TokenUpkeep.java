package io.jangada.server.auth;

import io.jangada.kv.KvCommands;
import io.jangada.kv.model.KvResponse;
import io.jangada.server.cluster.ClusterRequests;
import io.jangada.server.cluster.RegularCheck;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;

/** Extends the validity of the tokens that clients use on this member, for the whole cluster. */
public final class TokenUpkeep {
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration LIMIT = Duration.ofSeconds(3);

    private final Tokens tokens;
    private final ClusterRequests<KvResponse> requests;
    private final ScheduledExecutorService timer;

    public TokenUpkeep(Tokens tokens, ClusterRequests<KvResponse> requests, ScheduledExecutorService timer) {
        this.tokens = tokens;
        this.requests = requests;
        this.timer = timer;
    }

    /** Starts the checks on the timer's thread. */
    public void begin() {
        RegularCheck.begin(timer, PAUSE, "extend the tokens of users", this::check);
    }

    void check() {
        // If this fails, the next use of each token repeats it.
        tokens.extension()
                .ifPresent(extension ->
                        requests.propose(KvCommands.encode(extension), requests.deadlineAfter(LIMIT), timer));
    }
}
