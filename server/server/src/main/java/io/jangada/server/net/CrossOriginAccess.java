package io.jangada.server.net;

import io.jangada.server.config.WebOrigins;

/** Allows web pages of some origins to use the plain HTTP endpoints and the JSON gateway (CORS). */
public record CrossOriginAccess(WebOrigins origins) {

    /**
     * Adds the response headers with which browsers give access to the origin of a request.
     *
     * @return whether the browser has only asked for permission, so that the request has its response
     */
    public boolean handle(Exchange exchange) {
        String origin = exchange.header("origin");
        if (origin == null || !origins.allows(origin)) {
            return false;
        }
        exchange.addHeader("access-control-allow-origin", origin);
        exchange.addHeader("vary", "origin");
        if (!exchange.method().equals("OPTIONS")) {
            return false;
        }
        exchange.addHeader("access-control-allow-methods", "GET, POST");
        exchange.addHeader(
                "access-control-allow-headers",
                "accept, content-type, authorization, grpc-timeout, grpc-metadata-hasleader, grpc-metadata-token");
        exchange.respond(Response.text(200, ""));
        return true;
    }
}
