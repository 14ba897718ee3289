package io.jangada.server.net;

import java.time.Duration;

/**
 * The parts of the server that the sessions of a connection use.
 *
 * @param routes selects what handles a request
 * @param sessions all connections
 * @param account the memory of this connection
 * @param input decides when the bytes of this connection are read
 * @param requestTime the time in which the client must send a whole request
 */
record ConnectionParts(Routes routes, HttpSessions sessions, Account account, Input input, Duration requestTime) {}
