package io.jangada.labs;

import java.util.function.Consumer;

/** The service on top of one server's Raft, from a start to the next crash. */
public interface LabService {

    /** Receives the next command or snapshot. Must not block; may call Raft. */
    void accept(ApplyMsg message);

    /** Passes the Raft of this server. Called once, before the first message. */
    void attached(LabRaft raft);

    /** Handles a request of a client. Must not block. */
    default void handle(Rpc request, Consumer<Rpc> reply) {
        throw new IllegalArgumentException("this service accepts no client requests, but received: " + request.kind());
    }

    /** Called after a crash of the server. The service must have no effects from now on. */
    default void killed() {}

    /** Creates the service of a server at each start. */
    @FunctionalInterface
    interface Factory {
        /** Returns a service that has restored the snapshot in the persister, if there is one. */
        LabService start(int server, Persister persister);
    }
}
