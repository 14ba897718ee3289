package io.jangada.server.observe;

import com.google.gson.JsonObject;
import io.jangada.api.NodeStatus;
import io.jangada.kv.model.Alarm;
import io.jangada.server.api.call.Backend;
import io.jangada.server.net.Exchange;
import io.jangada.server.net.Response;
import io.jangada.server.net.ServerError;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * {@code /health}: returns whether this member can serve requests.
 *
 * <ul>
 *   <li>By default, the check is a linearizable read, which needs a majority.
 *   <li>{@code ?serializable=true} checks only this member.
 *   <li>{@code ?exclude=NOSPACE} and {@code ?exclude=CORRUPT} ignore an alarm.
 * </ul>
 */
final class HealthEndpoint {
    private final Backend backend;
    private final ReadChecks reads;
    private final ServerActivity activity;

    HealthEndpoint(Backend backend, ServerActivity activity) {
        this.backend = backend;
        this.reads = activity.readChecks();
        this.activity = activity;
    }

    CompletableFuture<Response> check(Exchange exchange) {
        NodeStatus status = backend.node().status();
        if (status.health() == NodeStatus.Health.FAILED) {
            return CompletableFuture.completedFuture(unhealthy("NODE FAILED:" + status.failure()));
        }
        if (status.health() == NodeStatus.Health.CLOSED) {
            return CompletableFuture.completedFuture(unhealthy("NODE CLOSED"));
        }
        if (backend.damage().found().isPresent()) {
            return CompletableFuture.completedFuture(unhealthy(ServerError.DAMAGED.text()));
        }
        List<String> excluded = exchange.parameters("exclude");
        if (!excluded.contains("NOSPACE")
                && backend.alarms().all().stream().anyMatch(alarm -> alarm.type() == Alarm.Type.NOSPACE)) {
            return CompletableFuture.completedFuture(unhealthy("ALARM NOSPACE"));
        }
        if (!excluded.contains("CORRUPT") && backend.alarms().isCorrupt()) {
            return CompletableFuture.completedFuture(unhealthy("ALARM CORRUPT"));
        }
        if (exchange.parameters("serializable").contains("true")) {
            return after(reads.serializable());
        }
        if (status.raft().leader().isNone()) {
            return CompletableFuture.completedFuture(unhealthy("RAFT NO LEADER"));
        }
        return after(reads.linearizable(exchange.eventLoop()));
    }

    private CompletableFuture<Response> after(CompletableFuture<?> read) {
        return read.handle(
                (_, failure) -> failure == null ? healthy() : unhealthy("RANGE ERROR:" + ReadChecks.reason(failure)));
    }

    private static Response healthy() {
        return response(200, "true", "");
    }

    private Response unhealthy(String reason) {
        activity.healthFailed();
        return response(503, "false", reason);
    }

    private static Response response(int status, String health, String reason) {
        JsonObject body = new JsonObject();
        body.addProperty("health", health);
        body.addProperty("reason", reason);
        return Response.json(status, body.toString());
    }
}
