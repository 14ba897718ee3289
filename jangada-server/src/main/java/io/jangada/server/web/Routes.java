package io.jangada.server.web;

/** Selects what handles a request. */
@FunctionalInterface
public interface Routes {
    /** Starts to handle a request whose headers have been received. The result receives its content. */
    Exchange.Listener begin(Exchange exchange);

    /** Answers a request for which the server has no memory. */
    default void reject(Exchange exchange) {
        exchange.respond(Response.text(503, "The server has too many requests\n"));
    }

    /** Returns the number of requests in progress for which a new one may have to wait. Thread-safe. */
    default int backlog() {
        return 0;
    }
}
