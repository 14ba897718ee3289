package io.jangada.labs;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** One end of a connection, from which calls can be sent to one server. */
public final class ClientEnd {
    /** The server number of a client. */
    public static final int NO_SERVER = -1;

    private final LabNetwork network;
    private final String name;
    private final int from;
    private final int to;

    ClientEnd(LabNetwork network, String name, int from, int to) {
        this.network = network;
        this.name = name;
        this.from = from;
        this.to = to;
    }

    /**
     * Calls the server. The result is empty if no reply has arrived; the server may have executed the request
     * nevertheless.
     */
    public CompletableFuture<Optional<Rpc>> call(Rpc request) {
        return network.call(this, request);
    }

    /** Returns the network of this end. */
    public LabNetwork network() {
        return network;
    }

    /** Returns the name of this end. */
    public String name() {
        return name;
    }

    int from() {
        return from;
    }

    int to() {
        return to;
    }
}
