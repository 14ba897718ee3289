package io.jangada.server.net;

/** A connection of a client. */
interface HttpSession {
    /** Asks the client to send new requests elsewhere. Returns false if the protocol cannot. Thread-safe. */
    default boolean drain() {
        return false;
    }

    /** Ends all exchanges and closes the connection when the last responses are sent. Thread-safe. */
    void stop();
}
