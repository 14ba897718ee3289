package io.jangada.server.rpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.jangada.server.net.Exchange;
import io.jangada.server.net.Http2Exchange;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.util.List;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC call in a stream of an HTTP/2 connection.
 *
 * @param <Q> the type of the requests
 * @param <A> the type of the responses
 */
final class GrpcCall<Q, A> extends ServiceCall<Q, A> {
    private final Http2Exchange exchange;
    /** Sends the next part of a response; null unless the response is read while it is sent. */
    private @Nullable Runnable nextPart;

    /** The only message of the response, if it is small. It is sent together with the status. */
    private @Nullable MessageLite smallMessage;

    private @Nullable MessageBatch batch;
    private boolean headersSent;

    GrpcCall(Http2Exchange exchange, ServerMethodDefinition<Q, A> definition, CallRules rules) {
        super(exchange, definition, rules);
        this.exchange = exchange;
    }

    /** Starts the service of a stream. Other services start with their request. */
    Exchange.Listener begin() {
        if (!hasOneRequest()) {
            exchange.expectStream();
            pass(this::start);
        }
        return this;
    }

    @Override
    public void received(ByteBuf part) {
        receive(part, exchange.isReceived());
    }

    @Override
    public void complete() {
        receive(Unpooled.EMPTY_BUFFER, true);
    }

    @Override
    void consumed(int bytes) {
        exchange.consumed(bytes);
    }

    @Override
    Status tooLarge(long bytes) {
        return Status.RESOURCE_EXHAUSTED.withDescription(
                "grpc: received message larger than max (" + bytes + " vs. " + rules().maxMessageBytes() + ")");
    }

    @Override
    public void sendMessage(A message) {
        MessageLite content = (MessageLite) message;
        if (getMethodDescriptor().getType().serverSendsOneMessage()
                && content.getSerializedSize() <= Http2Exchange.SMALL_BYTES - MessageReader.PREFIX_BYTES) {
            smallMessage = content;
        } else {
            write(encode(content));
        }
    }

    @Override
    public Runnable prepare(MessageLite message) {
        ByteBuf encoded = encode(message);
        return () -> write(encoded);
    }

    private void write(ByteBuf encoded) {
        counts().sent(encoded.readableBytes() - MessageReader.PREFIX_BYTES);
        beginResponse();
        writeBatch();
        exchange.write(encoded);
    }

    @Override
    public void sendEncoded(byte[]... parts) {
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
    public boolean canSendParts() {
        return true;
    }

    @Override
    public void whenWritable(Runnable action) {
        nextPart = action;
    }

    @Override
    public void beginMessage(int length) {
        beginResponse();
        writeBatch();
        exchange.write(channel()
                .alloc()
                .buffer(MessageReader.PREFIX_BYTES)
                .writeByte(0)
                .writeInt(length));
    }

    @Override
    public void sendPart(byte[] part) {
        counts().sent(part.length);
        exchange.write(Unpooled.wrappedBuffer(part));
    }

    private ByteBuf encode(MessageLite message) {
        int length = message.getSerializedSize();
        int size = Math.addExact(length, MessageReader.PREFIX_BYTES);
        ByteBuf encoded = channel().alloc().ioBuffer(size).writerIndex(size);
        try {
            message.writeTo(CodedOutputStream.newInstance(
                    encoded.nioBuffer().put((byte) 0).putInt(length)));
            return encoded;
        } catch (IOException e) {
            encoded.release();
            throw new IllegalStateException("the response is longer than computed", e);
        } catch (Throwable e) {
            encoded.release();
            throw e;
        }
    }

    @Override
    void sendStatus(Status status) {
        writeBatch();
        if (smallMessage != null && status.isOk()) {
            counts().sent(smallMessage.getSerializedSize());
            exchange.writeSmall(GrpcHeaders.RESPONSE, encode(smallMessage), GrpcHeaders.trailers(status));
        } else {
            exchange.write(headersSent ? GrpcHeaders.trailers(status) : GrpcHeaders.withoutMessages(status), true);
        }
    }

    @Override
    public @Nullable SSLSession tlsSession() {
        return exchange.tlsSession();
    }

    @Override
    public @Nullable String metadata(AsciiString name) {
        if (!exchange.headers().contains(name)) {
            return null;
        }
        List<CharSequence> values = exchange.headers().getAll(name);
        return values.get(values.size() - 1).toString();
    }

    @Override
    public long timeoutMillis() {
        return GrpcHeaders.timeoutMillis(exchange.headers().get(GrpcHeaders.TIMEOUT));
    }

    @Override
    public boolean requiresLeader() {
        return "true".equals(exchange.header(GrpcHeaders.HAS_LEADER));
    }

    @Override
    public void writable() {
        if (nextPart == null) {
            super.writable();
        } else if (!isClosed()) {
            pass(nextPart);
        }
    }
}
