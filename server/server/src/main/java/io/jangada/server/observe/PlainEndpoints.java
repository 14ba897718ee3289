package io.jangada.server.observe;

import com.google.gson.JsonObject;
import io.jangada.server.api.call.Backend;
import io.jangada.server.config.ApiVersion;
import io.jangada.server.net.Exchange;
import io.jangada.server.net.Response;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The endpoints for monitoring, on the same port as the gRPC services. They accept only GET, HEAD and OPTIONS.
 *
 * <ul>
 *   <li>{@code /version} returns the etcd version whose API this server implements.
 *   <li>{@code /metrics} returns the metrics in the text format that every Prometheus version can read.
 *   <li>{@code /health} is described at {@link HealthEndpoint}, {@code /livez} and {@code /readyz} at
 *       {@link HealthProbes}.
 * </ul>
 */
public final class PlainEndpoints {
    private static final String METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    /** Load balancers check the health with OPTIONS, so it gets the same response as GET. */
    private static final Set<String> METHODS = Set.of("GET", "HEAD", "OPTIONS");

    /** The memory with which a response begins. It is charged in full while it is sent. */
    private static final long RESPONSE_BYTES = 10 << 10;

    private static final String METRICS = "/metrics";

    /** The memory with which the response with the metrics begins. */
    private static final long METRICS_BYTES = 128 << 10;

    private final Map<String, Function<Exchange, CompletableFuture<Response>>> endpoints = new HashMap<>();

    public PlainEndpoints(Backend backend, ServerActivity activity) {
        String version = json(backend.limits().version());
        endpoints.put("/version", exchange -> CompletableFuture.completedFuture(Response.json(200, version)));
        endpoints.put(METRICS, exchange -> metrics(activity));
        endpoints.put("/health", new HealthEndpoint(backend, activity)::check);
        new HealthProbes(backend, activity.readChecks()).addTo(endpoints);
    }

    private static CompletableFuture<Response> metrics(ServerActivity activity) {
        return activity.metrics().thenApply(text -> new Response(200, METRICS_TYPE, text, Map.of()));
    }

    private static String json(ApiVersion version) {
        JsonObject versions = new JsonObject();
        versions.addProperty("etcdserver", version.server());
        versions.addProperty("etcdcluster", version.cluster());
        return versions.toString();
    }

    /** Responds to a request. Returns null if there is no endpoint at its path. */
    public Exchange.@Nullable Listener begin(Exchange exchange) {
        Function<Exchange, CompletableFuture<Response>> endpoint = endpoints.get(exchange.path());
        if (endpoint == null) {
            return null;
        }
        if (METHODS.contains(exchange.method())) {
            // A connection gets one short response also while memory is short, but not many unread ones.
            return exchange.path().equals(METRICS)
                    ? exchange.respondToMonitor(METRICS_BYTES, () -> endpoint.apply(exchange))
                    : exchange.respond(RESPONSE_BYTES, () -> endpoint.apply(exchange));
        }
        exchange.respond(Response.methodNotAllowed("GET"));
        return Exchange.Listener.NONE;
    }
}
