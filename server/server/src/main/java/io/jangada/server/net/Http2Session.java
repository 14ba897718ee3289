package io.jangada.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersEncoder;
import io.netty.handler.codec.http2.Http2RemoteFlowController;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/2 connection. All responses that are written at about the same time share one write to the socket.
 *
 * <p>Netty's stream objects are channels with a pipeline of their own. This class uses the codec directly, which needs
 * much less time and memory for each call.
 */
final class Http2Session extends Http2ConnectionHandler implements HttpSession {
    /** The content that can be on its way to the server. Streams have the default window of 64 KiB. */
    private static final int CONNECTION_WINDOW_BYTES = 1 << 20;

    /**
     * The responses that can wait for a client before the server reads no more of its requests. Flow control limits
     * only those with content.
     */
    private static final long MAX_UNSENT_BYTES = 1 << 20;

    /** The unsent answers to pings and settings above which the connection ends. */
    private static final int MAX_UNSENT_CONTROL_FRAMES = 200;

    /** Clients cancel calls at their deadlines: all of them, each second, if the cluster has no leader. */
    private static final int RESET_SECONDS = 5;

    /** Headers with few values. Others could fill the table for compression, whose size the client chooses. */
    private static final Set<String> COMPRESSED_HEADERS =
            Set.of(":status", "content-type", "grpc-status", "grpc-accept-encoding");

    /** The time in which a client must close the connection after it has received all responses. */
    private static final long LINGER_MILLIS = 200;

    private final Http2Connection.PropertyKey exchangeKey;
    private final ConnectionParts client;
    private final ResponseBatch batch;
    private final CallWindow uploads;
    private @Nullable ChannelHandlerContext context;
    private @Nullable SslHandler tls;
    /** True while frames are read. Netty writes the responses to the socket after that. */
    private boolean reading;

    private boolean flushScheduled;
    private boolean pinged;

    private Http2Session(
            Http2ConnectionDecoder decoder,
            Http2ConnectionEncoder encoder,
            Http2Settings settings,
            ConnectionParts client) {
        super(decoder, encoder, settings);
        this.client = client;
        this.uploads = new CallWindow(client.turns());
        this.batch =
                new ResponseBatch((Http2HeadersEncoder) encoder.configuration().headersConfiguration());
        this.exchangeKey = connection().newKey();
        decoder.frameListener(new Frames());
        connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                Http2Exchange exchange = stream.removeProperty(exchangeKey);
                if (exchange != null) {
                    boolean ended = exchange.hasEnded();
                    exchange.streamClosed();
                    if (!ended) {
                        client.sessions().exchangeEnds();
                    }
                }
            }
        });
        encoder.flowController().listener(stream -> {
            Http2Exchange exchange = stream.getProperty(exchangeKey);
            if (exchange != null && encoder.flowController().isWritable(stream)) {
                exchange.becameWritable();
            }
        });
    }

    static Http2Session create(ConnectionParts client, int maxStreams) {
        return new Builder(client, maxStreams).build();
    }

    private static final class Builder extends AbstractHttp2ConnectionHandlerBuilder<Http2Session, Builder> {
        private final ConnectionParts client;
        private final int maxStreams;

        Builder(ConnectionParts client, int maxStreams) {
            this.maxStreams = maxStreams;
            this.client = client;
        }

        @Override
        protected Http2Session build() {
            Http2Connection connection = new Http2Streams(client.input());
            connection
                    .remote()
                    .flowController(new DefaultHttp2RemoteFlowController(
                            connection, new UniformStreamByteDistributor(connection)));
            // Streams that wait must not use up the window of the connection. The budget limits their sum.
            connection.local().flowController(new DefaultHttp2LocalFlowController(connection, 0.5f, true));
            connection(connection);
            initialSettings(new Http2Settings()
                    .maxHeaderListSize(Limit.HEADER_BYTES.value())
                    .maxConcurrentStreams(maxStreams));
            headerSensitivityDetector((name, value) -> !COMPRESSED_HEADERS.contains(name.toString()));
            decoderEnforceMaxRstFramesPerWindow(Limit.CONTROL_FRAMES.value(), RESET_SECONDS);
            encoderEnforceMaxRstFramesPerWindow(Limit.CONTROL_FRAMES.value(), RESET_SECONDS);
            encoderEnforceMaxQueuedControlFrames(MAX_UNSENT_CONTROL_FRAMES);
            return super.build();
        }

        @Override
        protected Http2Session build(
                Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {
            return new Http2Session(decoder, encoder, settings, client);
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) throws Exception {
        context = added;
        tls = added.pipeline().get(SslHandler.class);
        added.pipeline().addBefore(added.name(), "batch", batch);
        client.input().expectHttp2();
        client.sessions().opened(this);
        super.handlerAdded(added);
        Http2Stream whole = connection().connectionStream();
        decoder()
                .flowController()
                .incrementWindowSize(
                        whole,
                        CONNECTION_WINDOW_BYTES - decoder().flowController().windowSize(whole));
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(context);
    }

    @Nullable
    SSLSession tlsSession() {
        return tls == null ? null : tls.engine().getSession();
    }

    Channel channel() {
        return context().channel();
    }

    @Override
    public void channelRead(ChannelHandlerContext channel, Object bytes) throws Exception {
        reading = true;
        pinged = false;
        Http2Streams streams = (Http2Streams) connection();
        streams.startCounting();
        super.channelRead(channel, bytes);
        if (streams.stopCounting()) {
            client.account().refused(Limit.CONTROL_FRAMES);
            Input.closeNow(channel());
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext channel) throws Exception {
        reading = false;
        super.channelReadComplete(channel);
        ChannelOutboundBuffer unsent = channel.channel().unsafe().outboundBuffer();
        if (unsent != null && unsent.totalPendingWriteBytes() > MAX_UNSENT_BYTES) {
            client.input().setSuspended(true);
        }
    }

    /** Reads requests again after the client has received most responses. */
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext channel) throws Exception {
        if (channel.channel().isWritable()) {
            client.input().setSuspended(false);
        }
        super.channelWritabilityChanged(channel);
    }

    @Override
    public void channelInactive(ChannelHandlerContext channel) throws Exception {
        super.channelInactive(channel);
        client.sessions().closed(this);
    }

    /** Checks with a ping whether a silent client still exists. */
    @Override
    public void userEventTriggered(ChannelHandlerContext channel, Object event) throws Exception {
        if (!(event instanceof IdleStateEvent)) {
            super.userEventTriggered(channel, event);
        } else if (pinged) {
            Input.closeNow(channel());
        } else {
            pinged = true;
            encoder().writePing(channel, false, 0, channel.newPromise());
            flushSoon();
        }
    }

    @Override
    public void onError(ChannelHandlerContext channel, boolean outbound, Throwable cause) {
        Http2Exception known = Http2CodecUtil.getEmbeddedHttp2Exception(cause);
        if (known instanceof Http2Exception.HeaderListSizeException && !outbound) {
            client.account().refused(Limit.HEADER_BYTES);
        } else if (known != null && known.error() == Http2Error.ENHANCE_YOUR_CALM) {
            client.account().refused(Limit.CONTROL_FRAMES);
        }
        super.onError(channel, outbound, cause);
    }

    /** A lost connection is no reason for a warning. */
    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) throws Exception {
        if (cause instanceof IOException) {
            Input.closeNow(channel());
        } else {
            super.exceptionCaught(channel, cause);
        }
    }

    ChannelFuture write(Http2Stream stream, Http2Headers headers, boolean last) {
        ChannelFuture written = encoder()
                .writeHeaders(
                        context(), stream.id(), headers, 0, last, context().newPromise());
        if (last) {
            client.sessions().exchangeEnds();
        }
        flushSoon();
        return written;
    }

    /** Returns whether the client can receive this content now, so that it need not wait in the flow controller. */
    boolean canBatch(Http2Stream stream, int bytes) {
        Http2RemoteFlowController flow = encoder().flowController();
        return bytes <= flow.windowSize(stream)
                && bytes <= flow.windowSize(connection().connectionStream())
                && !stream.isResetSent()
                && channel().isWritable();
    }

    /** Writes a whole response for which {@link #canBatch} is true. */
    void writeInBatch(Http2Stream stream, Http2Headers headers, ByteBuf content, Http2Headers trailers) {
        client.sessions().exchangeEnds();
        try {
            encoder().flowController().incrementWindowSize(connection().connectionStream(), -content.readableBytes());
            batch.add(stream.id(), headers, content, trailers);
            closeStreamLocal(stream, context().newSucceededFuture());
        } catch (Http2Exception e) {
            onError(context(), true, e);
        } finally {
            content.release();
        }
        flushSoon();
    }

    /** Sends what the client can receive now, and ends a stream. */
    void flushAndReset(Http2Stream stream) {
        flush(context());
        if (connection().stream(stream.id()) != null) {
            Http2Error error = stream.state().localSideOpen() ? Http2Error.INTERNAL_ERROR : Http2Error.NO_ERROR;
            resetStream(context(), stream.id(), error.code(), context().newPromise());
            // Netty would keep the stream until the client reads the reset.
            stream.close();
            flushSoon();
        }
    }

    /** Returns the window of the large requests that the client may send. */
    CallWindow uploads() {
        return uploads;
    }

    ChannelFuture write(Http2Stream stream, ByteBuf data) {
        flushSoon();
        return encoder()
                .writeData(context(), stream.id(), data, 0, false, context().newPromise());
    }

    /** Writes to the socket after the actions that the event loop has to run now, as they may have more to write. */
    private void flushSoon() {
        if (!reading && !flushScheduled) {
            flushScheduled = true;
            channel().eventLoop().execute(() -> {
                flushScheduled = false;
                flush(context());
            });
        }
    }

    boolean isWritable(Http2Stream stream) {
        return encoder().flowController().isWritable(stream);
    }

    void consumed(Http2Stream stream, int bytes) {
        try {
            if (decoder().flowController().consumeBytes(stream, bytes)) {
                flushSoon();
            }
        } catch (Http2Exception e) {
            onError(context(), true, e);
        }
    }

    /** Lets the client send a request of any size. */
    void openWindow(Http2Stream stream) {
        try {
            if (stream.state().remoteSideOpen()) {
                decoder().flowController().incrementWindowSize(stream, Integer.MAX_VALUE / 2);
                flushSoon();
            }
        } catch (Http2Exception e) {
            onError(context(), true, e);
        }
    }

    /** This GOAWAY excludes no stream, so the calls that the client has already sent still run (RFC 9113, §6.8). */
    @Override
    public boolean drain() {
        channel().eventLoop().execute(() -> {
            if (!connection().goAwaySent()) {
                goAway(
                        context(),
                        Integer.MAX_VALUE,
                        Http2Error.NO_ERROR.code(),
                        Unpooled.EMPTY_BUFFER,
                        context().newPromise());
                flush(context());
            }
        });
        return true;
    }

    @Override
    public void stop() {
        channel().eventLoop().execute(() -> {
            forEachExchange((stream, exchange) -> exchange.listener().stopped());
            ChannelFuture last = goAway(
                    context(),
                    connection().remote().lastStreamCreated(),
                    Http2Error.NO_ERROR.code(),
                    Unpooled.EMPTY_BUFFER,
                    context().newPromise());
            flush(context());
            Lingering.close(last, LINGER_MILLIS);
        });
    }

    /** Runs an action for each exchange whose response has not ended. */
    private void forEachExchange(BiConsumer<Http2Stream, Http2Exchange> action) {
        try {
            connection().forEachActiveStream(stream -> {
                Http2Exchange exchange = stream.getProperty(exchangeKey);
                if (exchange != null && !exchange.hasEnded()) {
                    action.accept(stream, exchange);
                }
                return true;
            });
        } catch (Http2Exception e) {
            onError(context(), true, e);
        }
    }

    /** Passes the frames of each stream to its exchange. */
    private final class Frames extends Http2FrameAdapter {
        @Override
        public void onSettingsRead(ChannelHandlerContext unused, Http2Settings settings) {
            client.input().decoded();
            client.input().endTimeLimit();
        }

        @Override
        public void onSettingsAckRead(ChannelHandlerContext unused) {
            client.input().decoded();
        }

        @Override
        public void onWindowUpdateRead(ChannelHandlerContext unused, int streamId, int bytes) {
            client.input().decoded();
        }

        @Override
        public void onRstStreamRead(ChannelHandlerContext unused, int streamId, long error) {
            client.input().decoded();
        }

        @Override
        public void onPingAckRead(ChannelHandlerContext unused, long data) {
            client.input().decoded();
        }

        @Override
        public void onPingRead(ChannelHandlerContext unused, long data) {
            client.input().decoded();
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext unused, int streamId, Http2Headers headers, int padding, boolean last) {
            client.input().decoded();
            Http2Stream stream = connection().stream(streamId);
            Http2Exchange exchange = stream.getProperty(exchangeKey);
            if (exchange == null) {
                exchange = new Http2Exchange(Http2Session.this, client, stream, headers);
                stream.setProperty(exchangeKey, exchange);
                client.sessions().exchangeBegins();
                exchange.begin(client.routes());
            }
            if (last) {
                exchange.requestEnded();
            }
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext channel,
                int streamId,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean last) {
            onHeadersRead(channel, streamId, headers, padding, last);
        }

        @Override
        public int onDataRead(ChannelHandlerContext unused, int streamId, ByteBuf data, int padding, boolean last) {
            client.input().decoded();
            Http2Stream stream = connection().stream(streamId);
            Http2Exchange exchange = stream.getProperty(exchangeKey);
            if (exchange != null && !exchange.hasEnded()) {
                exchange.received(data, last);
                if (last) {
                    exchange.requestEnded();
                }
            }
            return padding;
        }
    }
}
