package io.jangada.server.api;

import io.jangada.server.net.IncomingCall;
import io.jangada.server.net.Limit;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Closes the connection of a client that is too slow for a large response, which can hold a state of the store. */
final class UnsentResponse {
    /**
     * The time limit for clients that set no deadline. One second for each {@link #LEAST_BYTES_PER_SECOND} is added.
     */
    private static final long PATIENCE_MILLIS = Duration.ofMinutes(1).toMillis();

    private static final long LEAST_BYTES_PER_SECOND = 1 << 20;

    /** The additional time after the client's deadline. The client should have canceled the call by then. */
    private static final long MARGIN_MILLIS = 2_000;

    /** A smaller response has no time limit of its own. The server closes connections of clients that are silent. */
    private static final long SMALL_BYTES = 64 << 10;

    private UnsentResponse() {}

    /** Starts the time for a response. */
    static void follow(IncomingCall call, long answerBytes) {
        if (answerBytes < SMALL_BYTES) {
            return;
        }
        long clientMillis = call.timeoutMillis();
        long allowedMillis = clientMillis > 0
                ? clientMillis + MARGIN_MILLIS
                : PATIENCE_MILLIS + 1_000 * answerBytes / LEAST_BYTES_PER_SECOND;
        Future<?> alarm = call.eventLoop().schedule(() -> close(call), allowedMillis, TimeUnit.MILLISECONDS);
        call.charge().cancelWhenClosed(alarm);
    }

    private static void close(IncomingCall call) {
        call.charge().refused(Limit.RESPONSE_TIME);
        Channel connection = call.channel();
        // Channel.close() would wait until HTTP/2 has sent everything.
        connection.unsafe().close(connection.unsafe().voidPromise());
    }
}
