package io.jangada.server.net;

import io.jangada.server.net.ClientBudget.Use;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A request and the response to it. Use it on the event loop of its connection. Parts of a response are ignored if the
 * client has left.
 */
public abstract class Exchange {
    private static final List<AsciiString> PROXY_HEADERS = Stream.of(
                    "forwarded", "via", "x-forwarded-for", "x-forwarded-host", "x-forwarded-proto", "x-real-ip")
            .map(AsciiString::cached)
            .toList();

    /** The objects of the server for a call, for each of its headers, and for each unsent write. */
    private static final long CALL_BYTES = 1_700;

    private static final long HEADER_BYTES = 128;
    private static final long WRITE_BYTES = 256;

    /** A response is written in slices of this size, which show whether its client makes progress. */
    private static final int SLICE_BYTES = 128 << 10;

    /** A percent sign that begins no escape stands for itself. Netty's decoder would throw an exception. */
    private static final Pattern LONE_PERCENT = Pattern.compile("%(?!\\p{XDigit}{2})");

    private Map<String, String> commonHeaders = Map.of();
    private final Charge charge;
    private final ConnectionParts connection;
    private @Nullable CompletionStage<?> pending;

    Exchange(ConnectionParts connection) {
        this.connection = connection;
        this.charge = connection.account().charge(this::revoked);
    }

    private void revoked(Limit limit) {
        boolean late = limit == Limit.REQUEST_TIME || limit == Limit.RESPONSE_TIME;
        revoke(late ? ServerError.TIMED_OUT : ServerError.TOO_MANY_REQUESTS);
    }

    /** Receives the content of a request and the events of its exchange. */
    public interface Listener {
        /** Discards the content. */
        Listener NONE = new Listener() {};

        /** Receives a part of the content, which is released after this call. */
        default void received(ByteBuf part) {}

        /** Called when the whole request has been received. */
        default void complete() {}

        /** Called when the client can receive more after {@link Exchange#isWritable} was false. */
        default void writable() {}

        /** Called if the client has canceled the request or lost the connection before the end of the response. */
        default void canceled() {}

        /** Returns whether the response can wait for any time, so that it needs a client that is certainly there. */
        default boolean isLasting() {
            return false;
        }

        /** Called if a limit revokes the call. The exchange is aborted unless the response ends now. */
        default void revoked(ServerError error) {}

        /** Called if the server stops before the end of the response. The response must end now. */
        default void stopped() {}
    }

    /** Returns the memory of this exchange, which is released when the response is sent or the client has left. */
    public final Charge charge() {
        return charge;
    }

    public final Turns turns() {
        return connection.turns();
    }

    public final CallWindow calls() {
        return connection.calls();
    }

    /**
     * Charges the headers of a request whose content is still to come, and returns their memory.
     *
     * @param copies how often each value can be in memory
     */
    final long chargeHeaders(Iterator<Map.Entry<CharSequence, CharSequence>> headers, long copies) {
        long bytes = CALL_BYTES;
        while (headers.hasNext()) {
            Map.Entry<CharSequence, CharSequence> header = headers.next();
            bytes += HEADER_BYTES
                    + header.getKey().length()
                    + copies * header.getValue().length();
        }
        charge.add(Use.REQUESTS, bytes);
        charge.setReceiving(true);
        charge.limitTime(Limit.REQUEST_TIME, Limit.REQUEST_TIME.value());
        return bytes;
    }

    /** Records that the exchange needs no more content from the client. */
    final void stopReceiving() {
        charge.setReceiving(false);
        charge.endTimeLimit();
    }

    /** Ends the exchange at once, so that its memory becomes free. */
    abstract void revoke(ServerError error);

    public abstract String method();

    /** Returns the path with the query. */
    abstract String target();

    /** Returns the first header with this name, or null. */
    public abstract @Nullable String header(CharSequence name);

    /** Returns whether a proxy has marked the request. The address of the connection is then not that of the client. */
    public final boolean isForwarded() {
        for (AsciiString name : PROXY_HEADERS) {
            if (header(name) != null) {
                return true;
            }
        }
        return false;
    }

    public abstract Channel channel();

    public final EventLoop eventLoop() {
        return channel().eventLoop();
    }

    /** Begins a response whose parts follow. */
    public final void begin(int status, String contentType, Map<String, String> headers) {
        Map<String, String> all = new LinkedHashMap<>(commonHeaders);
        all.put("content-type", contentType);
        all.putAll(headers);
        begin(status, all);
    }

    abstract void begin(int status, Map<String, String> headers);

    /** Sends a part of the response, and charges it until it is sent. */
    public final void write(ByteBuf part) {
        long bytes = WRITE_BYTES + part.readableBytes();
        charge.sending(bytes);
        while (part.readableBytes() > SLICE_BYTES) {
            send(part.readRetainedSlice(SLICE_BYTES)).addListener(sent -> charge.moved(SLICE_BYTES));
        }
        send(part).addListener(sent -> charge.sent(bytes));
    }

    abstract ChannelFuture send(ByteBuf part);

    /** Ends the response. The future completes when the last byte was sent, or if that has failed. */
    public abstract ChannelFuture end();

    /** Returns whether the client has received most of the previous parts. */
    public abstract boolean isWritable();

    /** Adds a header to the response, whatever it will be. */
    public final void addHeader(String name, String value) {
        commonHeaders = new LinkedHashMap<>(commonHeaders);
        commonHeaders.put(name, value);
    }

    public final String path() {
        String target = target();
        int query = target.indexOf('?');
        return decoded(query < 0 ? target : target.substring(0, query)).path();
    }

    /** Returns all values of a parameter in the query. */
    public final List<String> parameters(String name) {
        return decoded(target()).parameters().getOrDefault(name, List.of());
    }

    /** The result can be several times as large as the target, so it is not kept. */
    private static QueryStringDecoder decoded(String target) {
        return new QueryStringDecoder(LONE_PERCENT.matcher(target).replaceAll("%25"));
    }

    /** Sends a complete response. */
    public final void respond(Response response) {
        byte[] body = response.body().getBytes(StandardCharsets.UTF_8);
        Map<String, String> headers = new LinkedHashMap<>(response.headers());
        headers.put("content-length", Integer.toString(body.length));
        begin(response.status(), response.contentType(), headers);
        if (body.length > 0 && !method().equals("HEAD")) {
            write(Unpooled.wrappedBuffer(body));
        }
        end();
    }

    /**
     * Creates a response as soon as there is this much memory for it, and sends it when it is available.
     *
     * @return the listener for this exchange
     */
    public final Listener respond(long bytes, Supplier<CompletionStage<Response>> source) {
        return respond(action -> charge.withWork(bytes, action), source);
    }

    /** Like {@link #respond(long, Supplier)}, but with the reserve of the budget for monitoring. */
    public final Listener respondToMonitor(long bytes, Supplier<CompletionStage<Response>> source) {
        return respond(action -> charge.withSpareWork(bytes, action), source);
    }

    private Listener respond(Consumer<Runnable> withMemory, Supplier<CompletionStage<Response>> source) {
        withMemory.accept(() -> {
            // The client can leave between the grant of the memory and this action.
            if (!charge.isClosed()) {
                pending = source.get()
                        .exceptionally(failure -> Response.text(500, "Internal Server Error: " + failure + "\n"))
                        .thenAcceptAsync(this::respond, eventLoop());
            }
        });
        return new Listener() {
            // The pending response keeps this exchange and its headers in memory.
            @Override
            public void canceled() {
                if (pending != null) {
                    charge.keepUntil(pending);
                }
            }
        };
    }
}
