package io.jangada.server.net;

/**
 * The parts of the server that the sessions of a connection use.
 *
 * @param routes selects what handles a request
 * @param sessions all connections
 * @param account the memory of this connection
 * @param turns runs the work of this connection
 * @param calls limits the single requests that the server executes for this connection
 * @param input decides when the bytes of this connection are read
 */
record ConnectionParts(
        Routes routes, HttpSessions sessions, Account account, Turns turns, CallWindow calls, Input input) {}
