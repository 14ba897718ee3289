package io.jangada.server.rpc;

import com.google.gson.JsonObject;
import io.jangada.server.net.Exchange;
import io.jangada.server.net.Http2Exchange;
import io.jangada.server.net.Response;
import io.jangada.server.net.Routes;
import io.jangada.server.net.ServerError;

/**
 * The routes of a server that is alive but serves nothing. Calls fail with {@code Unavailable} and health checks with
 * 503, so that clients use another member. Only {@code /livez} succeeds, because a restart would not help.
 */
public record UnavailableRoutes(ServerError reason) implements Routes {

    @Override
    public Exchange.Listener begin(Exchange exchange) {
        if (exchange instanceof Http2Exchange stream && GrpcHeaders.isCall(stream.headers())) {
            GrpcHeaders.reject(stream, reason.status());
        } else {
            exchange.respond(responseAt(exchange.path()));
        }
        return Exchange.Listener.NONE;
    }

    private Response responseAt(String path) {
        if (path.startsWith("/livez")) {
            return Response.text(200, "ok\n");
        }
        if (path.equals("/health")) {
            JsonObject body = new JsonObject();
            body.addProperty("health", "false");
            body.addProperty("reason", reason.text());
            return Response.json(503, body.toString());
        }
        return path.startsWith("/v3")
                ? Response.json(503, JsonErrors.body(reason.status()))
                : Response.text(503, reason.text() + "\n");
    }
}
