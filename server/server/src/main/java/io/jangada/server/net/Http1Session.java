package io.jangada.server.net;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.CombinedChannelDuplexHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP/1.1 connection. Its requests are handled one after the other. If a client sends the next one early, it waits.
 */
final class Http1Session extends ChannelInboundHandlerAdapter implements HttpSession {
    private static final Logger LOG = LoggerFactory.getLogger(Http1Session.class);
    private static final int MAX_LINE_BYTES = 16 << 10;
    private static final int MAX_PART_BYTES = 64 << 10;
    private static final int MAX_WAITING_PARTS = 16;
    private static final int MAX_HEADERS = 256;
    private static final long LINGER_MILLIS = 200;

    private final ConnectionParts connection;
    private final HttpSessions sessions;
    private final Input input;
    private final Queue<HttpObject> waiting = new ArrayDeque<>();
    private @Nullable ChannelHandlerContext context;
    private @Nullable Http1Exchange current;
    /** True if the whole request of the current exchange has been received. */
    private boolean received;

    private boolean stopping;
    /** True if the client has closed its sending side. */
    private boolean inputEnded;
    /** True after the last exchange. Further requests are discarded. */
    private boolean closing;

    Http1Session(ConnectionParts connection) {
        this.connection = connection;
        this.sessions = connection.sessions();
        this.input = connection.input();
    }

    /** Netty's combined codec would count "100 Continue" as the response to a request. */
    static ChannelHandler codec() {
        return new CombinedChannelDuplexHandler<>(new Decoder(), new HttpResponseEncoder());
    }

    /** Also limits the number of headers. */
    private static final class Decoder extends HttpRequestDecoder {
        private int headers;

        Decoder() {
            super(MAX_LINE_BYTES, Limit.HEADER_BYTES.value(), MAX_PART_BYTES);
        }

        @Override
        protected HttpMessage createMessage(String[] firstLine) throws Exception {
            headers = 0;
            return super.createMessage(firstLine);
        }

        @Override
        protected AsciiString splitHeaderName(byte[] line, int start, int length) {
            if (++headers > MAX_HEADERS) {
                throw new TooLongFrameException("the request has more than " + MAX_HEADERS + " headers");
            }
            return super.splitHeaderName(line, start, length);
        }
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
        sessions.opened(this);
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(context);
    }

    @Override
    public void channelRead(ChannelHandlerContext channel, Object message) {
        if (current == null || !current.hasEnded() || message instanceof LastHttpContent) {
            // The content has the time limit of its exchange, unless that has ended.
            input.endTimeLimit();
        }
        if (closing || !(message instanceof HttpObject part)) {
            ReferenceCountUtil.release(message);
        } else if (received && current != null) {
            waiting.add(part);
            if (waiting.size() > MAX_WAITING_PARTS) {
                input.setSuspended(true);
            }
        } else {
            handle(part);
        }
    }

    private void handle(HttpObject part) {
        if (waiting.isEmpty()) {
            input.decoded();
        }
        try {
            DecoderResult result = part.decoderResult();
            if (result.isFailure()) {
                boolean large = result.cause() instanceof TooLongFrameException;
                if (large) {
                    connection.account().refused(Limit.HEADER_BYTES);
                }
                reject(large ? HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE : HttpResponseStatus.BAD_REQUEST);
                return;
            }
            if (part instanceof HttpRequest request) {
                begin(request);
            }
            Http1Exchange exchange = current;
            if (part instanceof HttpContent content && exchange != null) {
                if (!exchange.hasEnded()) {
                    exchange.listener().received(content.content());
                }
                if (part instanceof LastHttpContent) {
                    received = true;
                    exchange.stopReceiving();
                    if (exchange.hasEnded()) {
                        next();
                    } else {
                        exchange.listener().complete();
                    }
                }
            }
        } finally {
            ReferenceCountUtil.release(part);
        }
    }

    private void begin(HttpRequest request) {
        received = false;
        Http1Exchange exchange = new Http1Exchange(context(), connection, request, this::responded);
        current = exchange;
        sessions.exchangeBegins();
        exchange.begin(connection.routes());
        if (HttpUtil.is100ContinueExpected(request) && !exchange.hasBegun()) {
            context().writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.CONTINUE));
        }
    }

    private void responded() {
        sessions.exchangeEnds();
        if (received) {
            // Not at once, because the listener of the current exchange is still running.
            context().executor().execute(this::next);
        }
    }

    /** Handles the next request, or closes the connection if there must be none. */
    private void next() {
        Http1Exchange last = current;
        if (last == null || !last.hasEnded()) {
            return;
        }
        if (stopping) {
            current = null;
            close();
            return;
        }
        if (!last.keepsConnection()) {
            current = null;
            closeWhenSent();
            return;
        }
        if (!context().channel().isWritable()) {
            return; // The client must read some of the previous responses first.
        }
        current = null;
        while (!waiting.isEmpty() && (current == null || !received)) {
            handle(waiting.remove());
        }
        if (waiting.isEmpty()) {
            input.setSuspended(false);
        }
        closeIfClientIsDone();
    }

    /**
     * Closes the connection if the client has closed its sending side and no response is due. The server cannot
     * distinguish such a client from one that has left, so a watch or the wait for a lock ends.
     */
    private void closeIfClientIsDone() {
        Http1Exchange exchange = current;
        if (!inputEnded) {
            return;
        }
        if (exchange == null || (exchange.hasEnded() && !received)) {
            closeWhenSent();
        } else if (!exchange.hasEnded() && (!received || exchange.listener().isLasting())) {
            Input.closeNow(context().channel());
        }
    }

    /** Closes the connection after the last response is in the socket, which takes long if the client reads slowly. */
    private void closeWhenSent() {
        discardRequests();
        context().writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(sent -> {
            if (inputEnded) {
                context().close();
            } else {
                close();
            }
        });
    }

    private void discardRequests() {
        closing = true;
        waiting.forEach(ReferenceCountUtil::release);
        waiting.clear();
    }

    private void close() {
        discardRequests();
        Lingering.close(context().writeAndFlush(Unpooled.EMPTY_BUFFER), LINGER_MILLIS);
    }

    /** Rejects a request whose headers are not valid or not complete, and closes the connection. */
    private void reject(HttpResponseStatus status) {
        FullHttpResponse response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status);
        response.headers().set("content-length", 0).set("connection", "close");
        Lingering.close(context().writeAndFlush(response), LINGER_MILLIS);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext channel) {
        Http1Exchange exchange = current;
        if (exchange == null || !channel.channel().isWritable()) {
            return;
        }
        if (!exchange.hasEnded()) {
            exchange.listener().writable();
        } else if (received) {
            channel.executor().execute(this::next);
        }
    }

    /** Closes connections without a request or an unsent response, and those on which no request can follow. */
    @Override
    public void userEventTriggered(ChannelHandlerContext channel, Object event) {
        if (event instanceof IdleStateEvent && (current == null || !received || current.hasEnded())) {
            if (!connection.account().limitUnsentResponses()) {
                channel.close();
            }
        } else if (event instanceof ChannelInputShutdownEvent) {
            inputEnded = true;
            closeIfClientIsDone();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext channel) {
        Http1Exchange exchange = current;
        if (exchange != null) {
            exchange.connectionClosed();
        }
        discardRequests();
        sessions.closed(this);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext channel, Throwable cause) {
        // Lost connections and invalid TLS records are normal.
        if (!(cause instanceof IOException || cause.getCause() instanceof IOException)) {
            LOG.error(
                    "closing the connection from {} after an unexpected error",
                    channel.channel().remoteAddress(),
                    cause);
        }
        channel.close();
    }

    @Override
    public void stop() {
        context().executor().execute(() -> {
            stopping = true;
            Http1Exchange exchange = current;
            if (exchange == null || exchange.hasEnded()) {
                close();
            } else {
                exchange.closeAfterwards();
                exchange.listener().stopped();
                if (!received) {
                    close();
                }
            }
        });
    }
}
