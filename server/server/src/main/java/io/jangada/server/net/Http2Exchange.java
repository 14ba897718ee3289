package io.jangada.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.EmptyHttp2Headers;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Map;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** An exchange in a stream of an HTTP/2 connection. */
final class Http2Exchange extends Exchange {
    /** The content that fits into one frame, whatever the settings of the client are. */
    static final int SMALL_BYTES = Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE;

    private final Http2Session session;
    private final Http2Stream stream;
    private final Http2Headers headers;
    private Listener listener = Listener.NONE;
    private boolean received;
    private boolean begun;
    private boolean ended;
    private boolean closed;
    private boolean slow;

    Http2Exchange(Http2Session session, Account account, Http2Stream stream, Http2Headers headers) {
        super(account);
        this.session = session;
        this.stream = stream;
        this.headers = headers;
    }

    void begin(Routes routes) {
        long unused = chargeHeaders(headers.iterator());
        listener = routes.begin(this);
    }

    @Override
    void revoke() {
        boolean answered = ended;
        if (!begun) {
            listener.revoked();
        }
        session.flushAndReset(stream, ended && !answered ? Http2Error.NO_ERROR : Http2Error.INTERNAL_ERROR);
    }

    /** Called regularly while the request is not complete. Reports it as late from the second time on. */
    void checkRequest() {
        if (slow && !ended) {
            listener.late();
        }
        slow = true;
    }

    /** Passes on a part of the content, and returns for how many bytes the client may send others. */
    int received(ByteBuf part, boolean last) {
        received = last;
        return listener.received(part);
    }

    /** Returns whether the whole request has arrived. While the listener receives a part, it is the last one then. */
    boolean isReceived() {
        return received;
    }

    void requestEnded() {
        received = true;
        charge().setReceiving(false);
        listener.complete();
    }

    Listener listener() {
        return listener;
    }

    /** Returns the TLS session of the connection, or null. */
    @Nullable
    SSLSession tlsSession() {
        return session.tlsSession();
    }

    /** Returns the headers of the request. */
    Http2Headers headers() {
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
    ChannelFuture write(Http2Headers part, boolean last) {
        if (ended || closed) {
            return session.channel().newSucceededFuture();
        }
        begun = true;
        ended = last;
        if (last && !received && stream.state().remoteSideOpen()) {
            charge().cancelWhenClosed(session.discardRest(stream));
        }
        return session.write(stream, part, last);
    }

    /**
     * Sends a whole response with at most {@link #SMALL_BYTES} of content. Headers and trailers must be short
     * constants.
     *
     * @return completes when the response is sent, or earlier if the connection has few unsent bytes
     */
    ChannelFuture writeSmall(Http2Headers first, byte[] content, Http2Headers trailers) {
        if (received && !ended && session.canBatch(stream, content.length)) {
            ended = true;
            session.writeInBatch(stream, first, content, trailers);
            return session.channel().newSucceededFuture();
        }
        write(first, false);
        write(Unpooled.wrappedBuffer(content));
        return write(trailers, true);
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
        return !closed && session.isWritable(stream);
    }

    @Override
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
        if (!ended) {
            ended = true;
            listener.canceled();
        }
        charge().close();
    }
}
