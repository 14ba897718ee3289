package io.jangada.server.net;

/** Selects what handles a request. */
@FunctionalInterface
public interface Routes {
    /** Starts to handle a request whose headers have been received. The result receives its content. */
    Exchange.Listener begin(Exchange exchange);

    /** Returns the routes for an address that serves only some requests. */
    default Routes within(HttpAddress.Scope scope) {
        return this;
    }
}
