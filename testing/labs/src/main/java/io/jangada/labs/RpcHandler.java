package io.jangada.labs;

import java.util.function.Consumer;

/** Handles the requests to a server. */
@FunctionalInterface
public interface RpcHandler {

    /**
     * Handles a request from this server, or from {@link ClientEnd#NO_SERVER}. Passes the reply now or later, at most
     * once, on any thread. Must not block, and must be thread-safe.
     */
    void handle(int from, Rpc request, Consumer<Rpc> reply);
}
