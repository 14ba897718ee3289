package io.jangada.server.api;

import io.grpc.Status;
import io.jangada.server.cluster.LeaderWatch;
import io.jangada.server.net.ServerError;
import io.jangada.server.rpc.IncomingCall;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Checks the metadata that clients send with their requests: whether they require a leader, and their API version. */
final class RequestMetadata {
    static final AsciiString CLIENT_API_VERSION = AsciiString.cached("client-api-version");

    private final LeaderWatch watch;

    RequestMetadata(LeaderWatch watch) {
        this.watch = watch;
    }

    /** Returns why a call is rejected, or null if it is allowed. */
    @Nullable
    Status errorFor(IncomingCall call) {
        if (!isUtf8(call.metadata(CLIENT_API_VERSION))) {
            return ServerError.INVALID_CLIENT_API_VERSION.status();
        }
        return call.requiresLeader() && !watch.leaderKnown() ? ServerError.NO_LEADER.status() : null;
    }

    /** Header values arrive with one character for each byte. Invalid bytes become U+FFFD. */
    private static boolean isUtf8(@Nullable String value) {
        return value == null
                || new String(value.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8).indexOf('\uFFFD')
                        < 0;
    }
}
