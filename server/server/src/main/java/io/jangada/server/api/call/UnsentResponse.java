package io.jangada.server.api.call;

import io.jangada.server.net.Limit;
import io.jangada.server.rpc.IncomingCall;

/** Closes the connection of a client that is too slow for a large response, which can hold a state of the store. */
final class UnsentResponse {
    /** A client without a deadline gets one more second for this many bytes. */
    private static final long LEAST_BYTES_PER_SECOND = 1 << 20;

    /** The additional time after the client's deadline. The client should have canceled the call by then. */
    private static final long MARGIN_SECONDS = 3;

    /** A smaller response has no time limit of its own. The server closes connections of clients that are silent. */
    private static final long SMALL_BYTES = 64 << 10;

    private UnsentResponse() {}

    /** Starts the time for a response. */
    static void follow(IncomingCall call, long answerBytes) {
        if (answerBytes < SMALL_BYTES) {
            return;
        }
        long clientMillis = call.timeoutMillis();
        long seconds = clientMillis > 0
                ? clientMillis / 1_000 + MARGIN_SECONDS
                : Limit.RESPONSE_TIME.value() + answerBytes / LEAST_BYTES_PER_SECOND;
        call.charge().limitTime(Limit.RESPONSE_TIME, seconds);
    }
}
