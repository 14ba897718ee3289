package io.jangada.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.EmptyHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Map;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** An exchange in a stream of an HTTP/2 connection. */
public final class Http2Exchange extends Exchange {
    /** The content that fits into one frame, whatever the settings of the client are. */
    public static final int SMALL_BYTES = Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;

    /**
     * The large requests that a connection receives at the same time. Clients send all their requests at the same
     * speed, so without this limit they could fill the memory with none complete.
     */
    private static final int UPLOADS = 4;

    /** The time in which a client must stop sending a request that has its response. */
    private static final long DISCARD_SECONDS = 10;

    private final Http2Session session;
    private final Http2Stream stream;
    private final Http2Headers headers;
    private Listener listener = Listener.NONE;
    private boolean received;
    private boolean begun;
    private boolean ended;
    private boolean closed;
    /** True if the listener waits for {@link Listener#writable}. */
    private boolean blocked;
    /** The content after which the request counts as large. */
    private long smallBytesLeft = Http2CodecUtil.DEFAULT_WINDOW_SIZE / 2;

    /** Opens the window of a large request; null unless it is among the uploads of the connection. */
    private @Nullable Runnable upload;

    Http2Exchange(Http2Session session, ConnectionParts connection, Http2Stream stream, Http2Headers headers) {
        super(connection);
        this.session = session;
        this.stream = stream;
        this.headers = headers;
    }

    void begin(Routes routes) {
        // Netty keeps the bytes of a value, and also its string once that was used.
        long _ = chargeHeaders(headers.iterator(), 2);
        listener = routes.begin(this);
    }

    @Override
    void revoke(ServerError error) {
        if (!begun) {
            listener.revoked(error);
        }
        session.flushAndReset(stream);
    }

    /** Lets the request last for any time. Its listener must pass the received bytes to {@link #consumed}. */
    public void expectStream() {
        smallBytesLeft = Long.MAX_VALUE;
        stopReceiving();
    }

    void received(ByteBuf part, boolean last) {
        received = last;
        smallBytesLeft -= part.readableBytes();
        if (last) {
            stopReceiving();
        } else if (smallBytesLeft < 0 && upload == null) {
            upload = () -> session.openWindow(stream);
            session.uploads().add(upload, UPLOADS);
        }
        listener.received(part);
    }

    private void endUpload() {
        if (upload != null) {
            session.uploads().remove(upload, UPLOADS);
            upload = null;
        }
    }

    /** Returns whether the whole request has arrived. While the listener receives a part, it is the last one then. */
    public boolean isReceived() {
        return received;
    }

    void requestEnded() {
        if (!received) {
            received = true;
            stopReceiving();
        }
        endUpload();
        listener.complete();
    }

    Listener listener() {
        return listener;
    }

    /** Returns the TLS session of the connection, or null. */
    public @Nullable SSLSession tlsSession() {
        return session.tlsSession();
    }

    /** Returns the headers of the request. */
    public Http2Headers headers() {
        return headers;
    }

    @Override
    public String method() {
        return String.valueOf(headers.method());
    }

    @Override
    String target() {
        return String.valueOf(headers.path());
    }

    @Override
    public @Nullable String header(CharSequence name) {
        CharSequence value = headers.get(name);
        return value == null ? null : value.toString();
    }

    @Override
    public Channel channel() {
        return session.channel();
    }

    @Override
    void begin(int status, Map<String, String> all) {
        Http2Headers response = new DefaultHttp2Headers().status(Integer.toString(status));
        all.forEach(response::add);
        write(response, false);
    }

    /** Sends headers or trailers. */
    public ChannelFuture write(Http2Headers part, boolean last) {
        if (ended || closed) {
            return session.channel().newSucceededFuture();
        }
        begun = true;
        ended = last;
        if (last && !received && stream.state().remoteSideOpen()) {
            // The rest of the request is ignored for some time, because clients close connections with many resets.
            charge().limitTime(Limit.REQUEST_TIME, DISCARD_SECONDS);
            endUpload();
            turns().add(() -> session.openWindow(stream));
        }
        return session.write(stream, part, last);
    }

    /**
     * Sends a whole response with at most {@link #SMALL_BYTES} of content. Headers and trailers must be short
     * constants.
     */
    public void writeSmall(Http2Headers first, ByteBuf content, Http2Headers trailers) {
        if (received && !ended && session.canBatch(stream, content.readableBytes())) {
            ended = true;
            session.writeInBatch(stream, first, content, trailers);
        } else {
            write(first, false);
            write(content);
            write(trailers, true);
        }
    }

    @Override
    ChannelFuture send(ByteBuf part) {
        if (ended || closed) {
            part.release();
            return session.channel().newSucceededFuture();
        }
        return session.write(stream, part);
    }

    @Override
    public ChannelFuture end() {
        return write(EmptyHttp2Headers.INSTANCE, true);
    }

    @Override
    public boolean isWritable() {
        boolean writable = !closed && session.isWritable(stream);
        blocked |= !writable;
        return writable;
    }

    void becameWritable() {
        if (blocked) {
            blocked = false;
            // The listener may write, which is not possible while the flow controller is busy.
            turns().add(listener::writable);
        }
    }

    /** Lets the client send this many more bytes of a {@linkplain #expectStream stream}. */
    public void consumed(int bytes) {
        if (!closed) {
            session.consumed(stream, bytes);
        }
    }

    boolean hasEnded() {
        return ended;
    }

    /** Called when the stream is closed, by either side. */
    void streamClosed() {
        closed = true;
        endUpload();
        if (!ended) {
            ended = true;
            listener.canceled();
        }
        charge().close();
    }
}
