package io.jangada.server.net;

import io.jangada.server.net.ClientBudget.Use;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An exchange over an HTTP/1.1 connection, which has one at a time. */
final class Http1Exchange extends Exchange {
    /** The codec keeps a buffer for its longest line, so the connection ends after larger headers. */
    private static final long ORDINARY_HEADER_BYTES = 16 << 10;

    /** The start of a target in the form for proxies, which a server must accept too (RFC 9112, §3.2.2). */
    private static final Pattern SCHEME_AND_HOST = Pattern.compile("^https?://[^/?#]*", Pattern.CASE_INSENSITIVE);

    private final ChannelHandlerContext context;
    private final HttpRequest request;
    private final Runnable whenEnded;
    private Listener listener = Listener.NONE;
    private boolean keepAlive;
    private boolean begun;
    private boolean ended;

    /** @param whenEnded called when the response has ended */
    Http1Exchange(ChannelHandlerContext context, ConnectionParts connection, HttpRequest request, Runnable whenEnded) {
        super(connection);
        this.context = context;
        this.request = request;
        this.whenEnded = whenEnded;
        this.keepAlive = HttpUtil.isKeepAlive(request);
    }

    void begin(Routes routes) {
        int targetBytes = request.uri().length();
        charge().add(Use.REQUESTS, targetBytes);
        keepAlive &= targetBytes + chargeHeaders(request.headers().iteratorCharSequence(), 1) <= ORDINARY_HEADER_BYTES;
        listener = routes.begin(this);
    }

    @Override
    void revoke(ServerError error) {
        keepAlive = false;
        if (!begun) {
            listener.revoked(error);
        }
        Input.closeNow(channel());
    }

    Listener listener() {
        return listener;
    }

    @Override
    public String method() {
        return request.method().name();
    }

    @Override
    String target() {
        String target = request.uri();
        return target.startsWith("/") ? target : SCHEME_AND_HOST.matcher(target).replaceFirst("");
    }

    @Override
    public @Nullable String header(CharSequence name) {
        return request.headers().get(name);
    }

    @Override
    public Channel channel() {
        return context.channel();
    }

    /** Makes the connection end after this exchange. */
    void closeAfterwards() {
        keepAlive = false;
    }

    boolean keepsConnection() {
        return keepAlive;
    }

    boolean hasBegun() {
        return begun;
    }

    boolean hasEnded() {
        return ended;
    }

    @Override
    void begin(int status, Map<String, String> headers) {
        if (ended) {
            return;
        }
        begun = true;
        HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status));
        headers.forEach(response.headers()::add);
        if (!response.headers().contains(HttpHeaderNames.CONTENT_LENGTH)) {
            if (request.protocolVersion().isKeepAliveDefault()) {
                response.headers().set(HttpHeaderNames.TRANSFER_ENCODING, HttpHeaderValues.CHUNKED);
            } else {
                // Clients with HTTP/1.0 read until the end of the connection.
                keepAlive = false;
            }
        }
        if (!keepAlive) {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
        } else if (!request.protocolVersion().isKeepAliveDefault()) {
            response.headers().set(HttpHeaderNames.CONNECTION, HttpHeaderValues.KEEP_ALIVE);
        }
        context.write(response);
    }

    @Override
    ChannelFuture send(ByteBuf part) {
        if (ended) {
            part.release();
            return context.newSucceededFuture();
        }
        // The end of a short response follows at once and is sent together with it.
        context.executor().execute(context::flush);
        return context.write(new DefaultHttpContent(part));
    }

    @Override
    public ChannelFuture end() {
        if (ended) {
            return context.newSucceededFuture();
        }
        ended = true;
        ChannelFuture written =
                context.writeAndFlush(LastHttpContent.EMPTY_LAST_CONTENT).addListener(sent -> charge().close());
        whenEnded.run();
        return written;
    }

    @Override
    public boolean isWritable() {
        return !ended && context.channel().isWritable();
    }

    /** Called when the connection is lost. */
    void connectionClosed() {
        if (!ended) {
            ended = true;
            whenEnded.run();
            listener.canceled();
            charge().close();
        }
    }
}
