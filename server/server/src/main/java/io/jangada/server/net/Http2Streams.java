package io.jangada.server.net;

import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.Http2StreamVisitor;
import org.jspecify.annotations.Nullable;

/**
 * The streams of a connection, with a limit for the work of control frames. Netty visits all streams for each SETTINGS
 * or GOAWAY frame, and whenever the window of the connection opens or closes.
 */
final class Http2Streams extends DefaultHttp2Connection {
    private final Input input;
    private boolean counting;
    private long visits;

    Http2Streams(Input input) {
        super(true);
        this.input = input;
    }

    /** Netty calls this for a frame of a closed stream, and then discards the frame without a call of the listener. */
    @Override
    public boolean streamMayHaveExisted(int streamId) {
        input.decoded();
        return super.streamMayHaveExisted(streamId);
    }

    /** Starts to count the visits for a piece of input. */
    void startCounting() {
        counting = true;
        visits = 0;
    }

    /** Returns whether the piece has exceeded the limit. Visits were skipped then, so close the connection. */
    boolean stopCounting() {
        counting = false;
        return visits > Limit.CONTROL_FRAMES.value();
    }

    @Override
    public @Nullable Http2Stream forEachActiveStream(Http2StreamVisitor visitor) throws Http2Exception {
        visits += numActiveStreams();
        return counting && visits > Limit.CONTROL_FRAMES.value() ? null : super.forEachActiveStream(visitor);
    }
}
