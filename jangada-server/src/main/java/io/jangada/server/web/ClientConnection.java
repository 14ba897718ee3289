package io.jangada.server.web;

import java.time.Duration;

/**
 * The parts of the server that the sessions of a connection use.
 *
 * @param routes selects what handles a request
 * @param sessions all connections
 * @param memory the memory for the calls of this connection
 * @param input decides when the bytes of this connection are read
 * @param requestTime the time in which the client must send a whole request
 */
record ClientConnection(Routes routes, Sessions sessions, CallMemory memory, PacedInput input, Duration requestTime) {}
