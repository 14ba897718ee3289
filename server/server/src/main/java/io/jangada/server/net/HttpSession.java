package io.jangada.server.net;

/** A connection of a client. */
interface HttpSession {
    /** Ends all exchanges and closes the connection when the last responses are sent. Thread-safe. */
    void stop();
}
