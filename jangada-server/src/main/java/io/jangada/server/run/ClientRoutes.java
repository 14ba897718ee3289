package io.jangada.server.run;

import io.jangada.server.error.ServerError;
import io.jangada.server.gateway.RequestGateway;
import io.jangada.server.grpc.GrpcServices;
import io.jangada.server.http.CrossOriginAccess;
import io.jangada.server.http.PlainEndpoints;
import io.jangada.server.json.JsonGateway;
import io.jangada.server.web.Exchange;
import io.jangada.server.web.Response;
import io.jangada.server.web.Routes;
import org.jspecify.annotations.Nullable;

/** Distributes the requests of clients: gRPC calls, calls with JSON, and requests to the plain endpoints. */
record ClientRoutes(
        GrpcServices grpc, JsonGateway json, PlainEndpoints plain, CrossOriginAccess origins, RequestGateway<?> gateway)
        implements Routes {

    @Override
    public Exchange.Listener begin(Exchange exchange) {
        Exchange.Listener call = grpc.begin(exchange);
        if (call != null) {
            return call;
        }
        if (origins.handle(exchange)) {
            return Exchange.Listener.NONE;
        }
        Exchange.@Nullable Listener request = json.begin(exchange);
        if (request == null) {
            request = plain.begin(exchange);
        }
        if (request == null) {
            exchange.respond(Response.text(404, "Not Found\n"));
            request = Exchange.Listener.NONE;
        }
        return request;
    }

    @Override
    public void reject(Exchange exchange) {
        if (!grpc.reject(exchange, ServerError.TOO_MANY_REQUESTS.status())) {
            Routes.super.reject(exchange);
        }
    }

    @Override
    public int backlog() {
        return gateway.pending();
    }
}
