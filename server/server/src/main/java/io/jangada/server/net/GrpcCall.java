package io.jangada.server.net;

import io.grpc.Drainable;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC call in a stream of an HTTP/2 connection. Subclasses receive the requests. Used on the event loop of the
 * connection.
 *
 * @param <Q> the type of the requests
 * @param <A> the type of the responses
 */
abstract class GrpcCall<Q, A> extends CountedCall<Q, A> implements Exchange.Listener {
    /** Larger responses are encoded in the heap, where they are freed as soon as possible. */
    private static final int MAX_POOLED_BYTES = 1 << 20;

    static final Status TRUNCATED = Status.INTERNAL.withDescription("etcdserver: the request has no complete message");

    private final Http2Exchange exchange;
    private final ServerMethodDefinition<Q, A> definition;
    private final CallRules limits;
    private final MessageReader<Q> reader;
    private @Nullable Listener<Q> service;
    /** Sends the next part of a response; null unless the response is read while it is sent. */
    private @Nullable Runnable nextPart;

    /** The only message of the response, if it is small. It is sent together with the status. */
    private byte @Nullable [] smallMessage;

    private @Nullable MessageBatch batch;
    private boolean headersSent;
    private boolean cancelled;
    private @Nullable ChannelFuture end;

    GrpcCall(Http2Exchange exchange, ServerMethodDefinition<Q, A> definition, CallRules limits) {
        super(definition.getMethodDescriptor(), limits.counts());
        this.exchange = exchange;
        this.definition = definition;
        this.limits = limits;
        this.reader = new MessageReader<>(exchange, definition.getMethodDescriptor(), limits);
    }

    static <Q, A> Exchange.Listener begin(
            Http2Exchange exchange, ServerMethodDefinition<Q, A> method, CallRules limits) {
        if (method.getMethodDescriptor().getType().clientSendsOneMessage()) {
            return new SingleRequestCall<>(exchange, method, limits);
        }
        RequestStreamCall<Q, A> call = new RequestStreamCall<>(exchange, method, limits);
        exchange.expectStream();
        call.pass(call::start);
        return call;
    }

    final Http2Exchange exchange() {
        return exchange;
    }

    final CallRules limits() {
        return limits;
    }

    /** Returns whether the response has ended, or the client has left. */
    final boolean isClosed() {
        return end != null || cancelled;
    }

    /** Starts the service, which can end the call at once. */
    final Listener<Q> start() {
        CallRules.admit(getMethodDescriptor(), charge());
        Listener<Q> started = definition.getServerCallHandler().startCall(this, new Metadata());
        service = started;
        started.onReady();
        return started;
    }

    final Listener<Q> service() {
        return Objects.requireNonNull(service);
    }

    /** Runs an action with the service. An exception ends the call. */
    final void pass(Runnable action) {
        run(() -> {
            try {
                action.run();
            } catch (StatusRuntimeException e) {
                end(e.getStatus());
            } catch (Throwable e) {
                end(limits.errors().statusOf(getMethodDescriptor().getFullMethodName(), e));
            }
        });
    }

    final MessageReader<Q> reader() {
        return reader;
    }

    /** Returns the next request as {@link MessageReader#next} does, and counts it. */
    final @Nullable Q nextRequest(Runnable retry) {
        long size = reader.nextBytes();
        Q message = reader.next(retry);
        if (message != null) {
            countRequest((int) size - MessageReader.PREFIX_BYTES);
        }
        return message;
    }

    /** Frees the memory of the request. */
    void release() {
        reader.close();
    }

    @Override
    public final Charge charge() {
        return exchange.charge();
    }

    /** A single request that has been passed on may have taken effect, so its client must not get a rejection. */
    @Override
    public final void revoked(ServerError error) {
        if (service == null || !getMethodDescriptor().getType().clientSendsOneMessage()) {
            end(error.status());
        }
    }

    @Override
    public final void sendHeaders(Metadata headers) {
        // They are sent with the first message. If that cannot be encoded, the call can still end with an error.
    }

    @Override
    public final void sendMessage(A message) {
        try (InputStream content = getMethodDescriptor().streamResponse(message)) {
            int length = content.available();
            counts().sent(length);
            int size = Math.addExact(length, MessageReader.PREFIX_BYTES);
            if (size <= Http2Exchange.SMALL_BYTES
                    && getMethodDescriptor().getType().serverSendsOneMessage()) {
                byte[] encoded = ByteBuffer.allocate(size).putInt(1, length).array();
                int unused = content.readNBytes(encoded, MessageReader.PREFIX_BYTES, length);
                smallMessage = encoded;
            } else {
                ByteBuf encoded = encode(content, size);
                beginResponse();
                writeBatch();
                exchange.write(encoded);
            }
        } catch (IOException e) {
            throw new IllegalStateException("cannot encode the response", e);
        }
    }

    @Override
    public final void sendEncoded(byte[]... parts) {
        beginResponse();
        if (batch == null) {
            batch = new MessageBatch(exchange);
        }
        batch.add(parts);
        for (byte[] part : parts) {
            counts().sent(part.length);
        }
    }

    private void writeBatch() {
        if (batch != null) {
            batch.write();
        }
    }

    private void beginResponse() {
        if (!headersSent) {
            headersSent = true;
            exchange.write(GrpcHeaders.RESPONSE, false);
        }
    }

    @Override
    public final boolean canSendParts() {
        return true;
    }

    @Override
    public final void whenWritable(Runnable action) {
        nextPart = action;
    }

    @Override
    public final void beginMessage(int length) {
        beginResponse();
        exchange.write(channel()
                .alloc()
                .buffer(MessageReader.PREFIX_BYTES)
                .writeByte(0)
                .writeInt(length));
    }

    @Override
    public final void sendPart(byte[] part) {
        counts().sent(part.length);
        exchange.write(Unpooled.wrappedBuffer(part));
    }

    @Override
    public final boolean isWritable() {
        return exchange.isWritable();
    }

    private ByteBuf encode(InputStream content, int size) throws IOException {
        ByteBuf encoded = size > MAX_POOLED_BYTES
                ? Unpooled.buffer(size)
                : channel().alloc().ioBuffer(size);
        try (ByteBufOutputStream output = new ByteBufOutputStream(encoded)) {
            encoded.writeByte(0).writeInt(size - MessageReader.PREFIX_BYTES);
            if (content instanceof Drainable drainable) {
                int unused = drainable.drainTo(output);
            } else {
                long unused = content.transferTo(output);
            }
            return encoded;
        } catch (Throwable e) {
            encoded.release();
            throw e;
        }
    }

    @Override
    public final void close(Status status, Metadata trailers) {
        if (end != null) {
            return;
        }
        countEnd(status.getCode());
        release();
        writeBatch();
        end = smallMessage != null && status.isOk()
                ? exchange.writeSmall(GrpcHeaders.RESPONSE, smallMessage, GrpcHeaders.trailers(status))
                : exchange.write(
                        headersSent ? GrpcHeaders.trailers(status) : GrpcHeaders.withoutMessages(status), true);
        if (service != null && !cancelled) {
            service.onComplete();
        }
    }

    @Override
    public final void end(Status status) {
        close(status, new Metadata());
    }

    @Override
    public final boolean isReady() {
        return !isClosed() && exchange.isWritable();
    }

    @Override
    public final boolean isCancelled() {
        return cancelled;
    }

    @Override
    public final MethodDescriptor<Q, A> getMethodDescriptor() {
        return definition.getMethodDescriptor();
    }

    @Override
    public final @Nullable SSLSession tlsSession() {
        return exchange.tlsSession();
    }

    @Override
    public final @Nullable String metadata(AsciiString name) {
        if (!exchange.headers().contains(name)) {
            return null;
        }
        List<CharSequence> values = exchange.headers().getAll(name);
        return values.get(values.size() - 1).toString();
    }

    @Override
    public final Channel channel() {
        return exchange.channel();
    }

    @Override
    public final long timeoutMillis() {
        return GrpcHeaders.timeoutMillis(exchange.headers().get(GrpcHeaders.TIMEOUT));
    }

    @Override
    public final boolean requiresLeader() {
        return "true".equals(exchange.header(GrpcHeaders.HAS_LEADER));
    }

    @Override
    public final void writable() {
        if (service != null && !isClosed()) {
            pass(nextPart == null ? service::onReady : nextPart);
        }
    }

    @Override
    public final void canceled() {
        cancelled = true;
        countEnd(Status.Code.CANCELLED);
        release();
        if (service != null) {
            run(service::onCancel);
        }
    }

    @Override
    public final void stopped() {
        end(ServerError.STOPPED.status());
    }
}
