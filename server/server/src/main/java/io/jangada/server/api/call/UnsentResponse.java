package io.jangada.server.api.call;

import io.jangada.server.net.Limit;
import io.jangada.server.rpc.IncomingCall;

/** Ends the call of a client that does not read a large response, which holds memory. */
final class UnsentResponse {
    /** A client without a deadline may pause one more second for this many bytes, which its buffers can hold. */
    private static final long BYTES_PER_SECOND = 64 << 10;

    private static final long MAX_PAUSE_SECONDS = 300;

    /** The additional time after the client's deadline. The client should have canceled the call by then. */
    private static final long MARGIN_SECONDS = 3;

    /** A smaller response has no time limit of its own. The server closes connections of clients that are silent. */
    private static final long SMALL_BYTES = 64 << 10;

    private UnsentResponse() {}

    /** Returns the time without progress after which a client counts as stalled. */
    static long pauseSeconds(long answerBytes) {
        return Math.min(MAX_PAUSE_SECONDS, Limit.RESPONSE_TIME.value() + answerBytes / BYTES_PER_SECOND);
    }

    /** Starts the time for a response. */
    static void follow(IncomingCall call, long answerBytes) {
        if (answerBytes < SMALL_BYTES) {
            return;
        }
        long clientMillis = call.timeoutMillis();
        if (clientMillis > 0) {
            call.charge().limitTime(Limit.RESPONSE_TIME, clientMillis / 1_000 + MARGIN_SECONDS);
        } else {
            call.charge().limitStall(pauseSeconds(answerBytes));
        }
    }
}
