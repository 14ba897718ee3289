package io.jangada.server.web;

/** A connection of a client. */
interface Session {
    /** Ends all exchanges and closes the connection when the last responses are sent. Thread-safe. */
    void stop();
}
