package io.jangada.server.run;

import io.jangada.kv.KvCommands;
import io.jangada.kv.model.KvResponse;
import io.jangada.server.auth.Tokens;
import io.jangada.server.gateway.RequestGateway;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;

/** Extends the validity of the tokens that clients use on this member, for the whole cluster. */
final class TokenUpkeep {
    private static final Duration PAUSE = Duration.ofMillis(500);
    private static final Duration LIMIT = Duration.ofSeconds(3);

    private final Tokens tokens;
    private final RequestGateway<KvResponse> gateway;
    private final ScheduledExecutorService timer;

    TokenUpkeep(Tokens tokens, RequestGateway<KvResponse> gateway, ScheduledExecutorService timer) {
        this.tokens = tokens;
        this.gateway = gateway;
        this.timer = timer;
    }

    /** Starts the checks on the timer's thread. */
    void begin() {
        RegularCheck.begin(timer, PAUSE, "extend the tokens of users", this::check);
    }

    void check() {
        // If this fails, the next use of each token repeats it.
        tokens.extension().ifPresent(extension -> {
            Future<?> unused =
                    gateway.propose(KvCommands.encode(extension), System.nanoTime() + LIMIT.toNanos(), timer);
        });
    }
}
