package io.jangada.bench.etcd;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One call of a {@link GrpcConnection}, which assembles its responses. Used only by the event loop. */
final class MeasuredCall {
    private static final AsciiString STATUS = AsciiString.cached("grpc-status");

    /** A message starts with a compression flag and its length. */
    private static final int PREFIX_BYTES = 5;

    private static final int MAX_RESPONSE_BYTES = 64 << 20;

    /** Completes with the response of a unary call. For a stream, it can only fail. */
    final CompletableFuture<byte[]> result = new CompletableFuture<>();

    final String path;

    /** The number of the HTTP/2 stream; 0 until it is open. */
    int stream;

    /** The bytes that the server has granted, less those that were sent. */
    long sendCredit;

    /** The received bytes that no window update has returned to the server yet. */
    int receivedBytes;

    private final @Nullable Consumer<byte[]> listener;
    private long prefix;
    private int position;
    private byte @Nullable [] incomplete;
    private byte @Nullable [] response;

    /** Creates a stream whose responses go to the listener, or a unary call if the listener is null. */
    MeasuredCall(String path, @Nullable Consumer<byte[]> listener) {
        this.path = path;
        this.listener = listener;
    }

    static byte[] encode(MessageLite message) {
        int bytes = message.getSerializedSize();
        byte[] encoded =
                ByteBuffer.allocate(PREFIX_BYTES + bytes).putInt(1, bytes).array();
        try {
            message.writeTo(CodedOutputStream.newInstance(encoded, PREFIX_BYTES, bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return encoded;
    }

    boolean isUnary() {
        return listener == null;
    }

    /** Reads the content of a data frame. Each byte is copied once. */
    void read(ByteBuf data) {
        while (data.isReadable() && !result.isDone()) {
            if (incomplete == null) {
                readPrefix(data);
            }
            byte[] message = incomplete;
            if (message != null) {
                int bytes = Math.min(data.readableBytes(), message.length - position);
                data.readBytes(message, position, bytes);
                position += bytes;
                if (position == message.length) {
                    incomplete = null;
                    position = 0;
                    deliver(message);
                }
            }
        }
    }

    private void readPrefix(ByteBuf data) {
        while (position < PREFIX_BYTES && data.isReadable()) {
            prefix = prefix << Byte.SIZE | data.readUnsignedByte();
            position++;
        }
        if (position < PREFIX_BYTES) {
            return;
        }
        if (prefix > MAX_RESPONSE_BYTES) {
            fail("a response is compressed or has more than " + MAX_RESPONSE_BYTES + " bytes");
            return;
        }
        incomplete = new byte[(int) prefix];
        prefix = 0;
        position = 0;
    }

    private void deliver(byte[] message) {
        if (listener != null) {
            try {
                listener.accept(message);
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        } else if (response == null) {
            response = message;
        } else {
            fail("the server has sent more than one response");
        }
    }

    void end(Http2Headers trailers) {
        if (!AsciiString.contentEquals(trailers.get(STATUS), "0")) {
            fail("status " + trailers.get(STATUS) + ", " + trailers.get("grpc-message"));
        } else if (!isUnary()) {
            fail("the server has ended the stream");
        } else if (response == null || incomplete != null || position > 0) {
            fail("the response is not one complete message");
        } else {
            result.complete(response);
        }
    }

    void fail(String reason) {
        result.completeExceptionally(new IOException(path + " has failed: " + reason));
    }
}
