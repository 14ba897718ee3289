package io.jangada.server.net;

import io.netty.channel.Channel;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * The connections above {@link Limit#CONNECTIONS}. They last for seconds and serve only health checks and metrics, so
 * that a full server is neither restarted as dead nor invisible. Thread-safe.
 */
final class SpareConnections {
    private static final int MAX_CONNECTIONS = 32;
    private static final long SECONDS = 10;
    private static final Pattern MONITORING =
            Pattern.compile("/(health|metrics|version|(livez|readyz)(/.*)?|grpc\\.health\\.v1\\.Health/Check)");

    /** The oldest is first. */
    private final Set<Channel> open = new LinkedHashSet<>();

    /** Adds a connection. If there are too many, the oldest is closed, so idle ones cannot keep a check out. */
    synchronized void add(Channel channel) {
        if (open.size() >= MAX_CONNECTIONS) {
            Channel oldest = open.iterator().next();
            open.remove(oldest);
            oldest.eventLoop().execute(() -> Input.closeNow(oldest));
        }
        open.add(channel);
        Future<?> end = channel.eventLoop().schedule(() -> Input.closeNow(channel), SECONDS, TimeUnit.SECONDS);
        channel.closeFuture().addListener(closed -> {
            end.cancel(false);
            remove(channel);
        });
    }

    private synchronized void remove(Channel channel) {
        open.remove(channel);
    }

    /** Returns routes that answer all other requests with status 503. */
    static Routes onlyMonitoring(Routes routes) {
        return exchange -> {
            if (exchange instanceof Http1Exchange single) {
                single.closeAfterwards();
            }
            if (MONITORING.matcher(exchange.path()).matches()) {
                return routes.begin(exchange);
            }
            exchange.respond(Response.text(503, "The server has too many connections\n"));
            return Exchange.Listener.NONE;
        };
    }
}
