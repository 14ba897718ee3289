package io.jangada.server.net;

import com.google.protobuf.MessageLite;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.server.measure.CallCounts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * A call of a gRPC method whose responses are sent as JSON: one object, or one object per line for a stream. Used on
 * the event loop of the connection.
 *
 * @param <Q> the type of the requests
 * @param <A> the type of the responses
 */
final class JsonCall<Q, A> extends CountedCall<Q, A> {
    private static final JsonFormat.Printer PRINTER =
            JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();

    /** As in etcd, a header whose name begins with this text is metadata of the call. */
    private static final String METADATA_PREFIX = "grpc-metadata-";

    private final MethodDescriptor<Q, A> method;
    private final Exchange exchange;
    private final boolean streams;
    private Listener<Q> listener = new Listener<>() {};
    private boolean started;
    private boolean cancelled;
    private @Nullable ChannelFuture end;

    JsonCall(MethodDescriptor<Q, A> method, Exchange exchange, CallCounts counts) {
        super(method, counts);
        this.method = method;
        this.exchange = exchange;
        this.streams = !method.getType().serverSendsOneMessage();
    }

    /** Passes the requests to the service. */
    void begin(Listener<Q> service, List<Q> requests) {
        listener = service;
        listener.onReady();
        for (Q request : requests) {
            countRequest(((MessageLite) request).getSerializedSize());
            listener.onMessage(request);
        }
        listener.onHalfClose();
    }

    @Override
    public void request(int count) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(A message) {
        // This buffer grows without copies, so the text of a large response exists only once.
        ByteBuf json = Unpooled.compositeBuffer(Integer.MAX_VALUE);
        try (Writer text = new OutputStreamWriter(new ByteBufOutputStream(json), StandardCharsets.UTF_8)) {
            text.append(streams ? "{\"result\":" : "");
            PRINTER.appendTo((MessageOrBuilder) message, text);
            text.append(streams ? "}\n" : "");
        } catch (IOException e) {
            throw new IllegalStateException("the response has no JSON form", e);
        }
        counts().sent(((MessageLite) message).getSerializedSize());
        write(200, json);
    }

    @Override
    public void sendEncoded(byte[]... parts) {
        sendMessage(method.parseResponse(new ByteBufInputStream(Unpooled.wrappedBuffer(parts))));
    }

    private void write(int status, ByteBuf text) {
        if (!started) {
            started = true;
            exchange.begin(status, Response.JSON, Map.of());
        }
        exchange.write(text);
    }

    @Override
    public void close(Status status, Metadata trailers) {
        if (end != null) {
            return;
        }
        countEnd(status.getCode());
        if (!status.isOk()) {
            int http = JsonErrors.httpStatus(status.getCode()).code();
            String text = streams ? JsonErrors.line(status) + "\n" : JsonErrors.body(status);
            write(http, Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8)));
        } else if (!started) {
            exchange.begin(200, Response.JSON, Map.of());
        }
        end = exchange.end();
        if (!cancelled) {
            listener.onComplete();
        }
    }

    @Override
    public void end(Status status) {
        close(status, new Metadata());
    }

    /** Returns whether the response has ended, or the client has left. */
    boolean isClosed() {
        return end != null || cancelled;
    }

    @Override
    public Charge charge() {
        return exchange.charge();
    }

    void writable() {
        run(listener::onReady);
    }

    void canceled() {
        cancelled = true;
        countEnd(Status.Code.CANCELLED);
        run(listener::onCancel);
    }

    @Override
    public boolean isWritable() {
        return exchange.isWritable();
    }

    @Override
    public boolean isReady() {
        return !isClosed() && exchange.isWritable();
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    /** As in etcd, the certificate of a client with JSON does not identify a user. */
    @Override
    public @Nullable SSLSession tlsSession() {
        return null;
    }

    @Override
    public @Nullable String metadata(AsciiString name) {
        String value = exchange.header(METADATA_PREFIX + name);
        return value == null && name.equals(HttpHeaderNames.AUTHORIZATION) ? exchange.header(name) : value;
    }

    @Override
    public MethodDescriptor<Q, A> getMethodDescriptor() {
        return method;
    }

    @Override
    public Channel channel() {
        return exchange.channel();
    }

    @Override
    public long timeoutMillis() {
        return GrpcHeaders.timeoutMillis(exchange.header(GrpcHeaders.TIMEOUT));
    }

    @Override
    public boolean requiresLeader() {
        return "true".equals(metadata(GrpcHeaders.HAS_LEADER));
    }
}
