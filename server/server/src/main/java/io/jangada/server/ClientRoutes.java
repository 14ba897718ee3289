package io.jangada.server;

import io.jangada.server.api.call.Backend;
import io.jangada.server.config.WebOrigins;
import io.jangada.server.console.WebConsole;
import io.jangada.server.net.CrossOriginAccess;
import io.jangada.server.net.Exchange;
import io.jangada.server.net.HttpAddress;
import io.jangada.server.net.Response;
import io.jangada.server.net.Routes;
import io.jangada.server.observe.PlainEndpoints;
import io.jangada.server.observe.ServerActivity;
import io.jangada.server.rpc.GrpcServices;
import io.jangada.server.rpc.JsonGateway;
import org.jspecify.annotations.Nullable;

/** Distributes the requests of clients: gRPC calls, calls with JSON, the plain endpoints and the console. */
final class ClientRoutes implements Routes {
    private final Backend backend;
    private final GrpcServices grpc;
    private final ServerActivity activity;
    private final @Nullable WebConsole console;
    private final boolean jsonApi;

    /** Created for the first request, because many servers in tests get only gRPC calls. */
    private @Nullable HttpRoutes http;

    private record HttpRoutes(CrossOriginAccess origins, JsonGateway json, PlainEndpoints plain) {}

    ClientRoutes(
            Backend backend,
            GrpcServices grpc,
            ServerActivity activity,
            @Nullable WebConsole console,
            boolean jsonApi) {
        this.backend = backend;
        this.grpc = grpc;
        this.activity = activity;
        this.console = console;
        this.jsonApi = jsonApi;
    }

    @Override
    public Exchange.Listener begin(Exchange exchange) {
        Exchange.Listener call = grpc.begin(exchange);
        return call != null ? call : beginHttp(exchange);
    }

    @Override
    public Routes within(HttpAddress.Scope scope) {
        return switch (scope) {
            case ALL -> this;
            case HTTP -> this::beginHttp;
            case GRPC -> exchange -> orNotFound(grpc.begin(exchange), exchange, "gRPC. Use --listen-client-http-urls");
            case MONITORING ->
                exchange -> orNotFound(http().plain().begin(exchange), exchange, "metrics and health checks");
        };
    }

    private static Exchange.Listener orNotFound(Exchange.@Nullable Listener request, Exchange exchange, String served) {
        if (request != null) {
            return request;
        }
        exchange.respond(Response.text(404, "Not Found: this address serves only " + served + "\n"));
        return Exchange.Listener.NONE;
    }

    private Exchange.Listener beginHttp(Exchange exchange) {
        HttpRoutes routes = http();
        // The origins in the setting cors do not apply to the console.
        if (console != null && WebConsole.owns(exchange.path())) {
            return console.begin(exchange, routes.json());
        }
        if (routes.origins().handle(exchange)) {
            return Exchange.Listener.NONE;
        }
        Exchange.@Nullable Listener request = jsonApi ? routes.json().begin(exchange) : null;
        if (request == null) {
            request = routes.plain().begin(exchange);
        }
        if (request == null) {
            // As in etcd, OPTIONS succeeds at each path: load balancers send it as their check.
            boolean check = exchange.method().equals("OPTIONS");
            String hint = !jsonApi && exchange.path().startsWith("/v3")
                    ? ": the JSON API is off. Use gRPC, or set --enable-grpc-gateway=true"
                    : "";
            exchange.respond(check ? Response.text(200, "") : Response.text(404, "Not Found" + hint + "\n"));
            request = Exchange.Listener.NONE;
        }
        return request;
    }

    private synchronized HttpRoutes http() {
        if (http == null) {
            WebOrigins origins = backend.limits().webOrigins();
            JsonGateway json = new JsonGateway(grpc, origins);
            http = new HttpRoutes(new CrossOriginAccess(origins), json, new PlainEndpoints(backend, activity));
        }
        return http;
    }
}
