package io.jangada.server.rpc;

import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.jangada.server.config.WebOrigins;
import io.jangada.server.net.Exchange;
import io.jangada.server.net.Response;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Serves the gRPC methods to clients that send JSON over HTTP, at the paths of etcd: {@code POST /v3/kv/range}. Bytes
 * are encoded in Base64.
 */
public final class JsonGateway {
    private static final String[] PREFIXES = {"/v3/", "/v3beta/", "/v3alpha/"};

    /** Otherwise, every page that is open in a browser on this machine could read and write the store. */
    private static final Status FROM_WEB_PAGE = Status.PERMISSION_DENIED.withDescription(
            "requests with the header Origin are rejected, because they come from web pages. To accept those of a page,"
                    + " start the server with its origin in --cors");

    private final GrpcServices services;
    private final WebOrigins webOrigins;

    /** Creates a gateway to these services, which accepts requests of these web pages. */
    public JsonGateway(GrpcServices services, WebOrigins webOrigins) {
        this.services = services;
        this.webOrigins = webOrigins;
    }

    /** Starts a call. Returns null for OPTIONS, and if there is no method at the path of the request. */
    public Exchange.@Nullable Listener begin(Exchange exchange) {
        ServerMethodDefinition<?, ?> method = methodAt(exchange.path());
        if (method == null || exchange.method().equals("OPTIONS")) {
            return null;
        }
        if (!exchange.method().equals("POST")) {
            exchange.respond(Response.methodNotAllowed("POST"));
            return Exchange.Listener.NONE;
        }
        String origin = exchange.header("origin");
        if (origin != null && !webOrigins.allows(origin)) {
            exchange.respond(Response.json(403, JsonErrors.body(FROM_WEB_PAGE)));
            return Exchange.Listener.NONE;
        }
        return new JsonCall<>(exchange, method, services.limits());
    }

    /** Starts a call of the method with this full name. The caller has checked the origin of the request. */
    public Exchange.Listener call(Exchange exchange, String method) {
        return new JsonCall<>(exchange, Objects.requireNonNull(services.methodAt("/" + method)), services.limits());
    }

    /** Returns the response to a failure, in the form that all calls have. */
    public Response failure(String call, Throwable cause) {
        Status status = services.limits().statusOf(call, cause);
        return Response.json(JsonErrors.httpStatus(status.getCode()).code(), JsonErrors.body(status));
    }

    private @Nullable ServerMethodDefinition<?, ?> methodAt(String path) {
        for (String prefix : PREFIXES) {
            if (path.startsWith(prefix)) {
                String name = JsonPaths.methodAt(path.substring(prefix.length()));
                return name == null ? null : services.methodAt("/" + name);
            }
        }
        return null;
    }
}
