package io.jangada.remote.wire;

import io.netty.buffer.ByteBuf;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Splits the bytes of one connection into frames. It allocates memory for a body only after the receiver has admitted
 * it. Not thread-safe.
 */
public final class FrameReader {

    /** Receives the frames of a connection. */
    public interface Receiver {
        /** Returns whether to read the body after this header. Otherwise, the reader skips it. */
        boolean admit(FrameType type, long request, int bodyBytes) throws ProtocolException;

        /** Handles the frame that was admitted last. */
        void receive(long request, FrameBody message) throws ProtocolException;
    }

    private enum Part {
        PREFACE,
        HEADER,
        BODY
    }

    private Part part = Part.PREFACE;
    private int partBytes = Integer.BYTES;

    /** The received bytes of an incomplete part. */
    private @Nullable ByteBuffer incomplete;

    private FrameType type = FrameType.PING;
    private long request;
    private int bytesToSkip;

    /**
     * Consumes all bytes of the buffer.
     *
     * @throws ProtocolException if the bytes are invalid. Do not use this reader after that
     */
    public void read(ByteBuf buffer, Receiver receiver) throws ProtocolException {
        ByteBuffer in = buffer.nioBuffer();
        buffer.skipBytes(in.remaining());
        for (ByteBuffer bytes = nextPart(in); bytes != null; bytes = nextPart(in)) {
            Part complete = part;
            part = Part.HEADER;
            partBytes = FrameType.HEADER_BYTES;
            switch (complete) {
                case PREFACE -> checkPreface(bytes);
                case HEADER -> readHeader(bytes, receiver);
                case BODY -> receiver.receive(request, BodyDecoder.decode(type, bytes));
            }
        }
    }

    /** Returns the next part, or null if it is incomplete. Copies only a part that arrives in several buffers. */
    private @Nullable ByteBuffer nextPart(ByteBuffer in) {
        int skipped = Math.min(bytesToSkip, in.remaining());
        bytesToSkip -= skipped;
        int start = in.position() + skipped;
        int length = Math.min(incomplete == null ? partBytes : incomplete.remaining(), in.limit() - start);
        ByteBuffer piece = in.position(start + length).slice(start, length);
        if (length == partBytes) {
            return piece;
        } else if (length == 0) {
            return null;
        }
        ByteBuffer joined = (incomplete == null ? ByteBuffer.allocate(partBytes) : incomplete).put(piece);
        incomplete = joined.hasRemaining() ? joined : null;
        return incomplete == null ? joined.flip() : null;
    }

    private static void checkPreface(ByteBuffer bytes) throws ProtocolException {
        if (bytes.getInt() != FrameType.MAGIC) {
            throw new ProtocolException("it does not speak the client protocol of Jangada. Use the port of a"
                    + " RemoteServer, and a secret or TLS on both sides");
        }
    }

    private void readHeader(ByteBuffer header, Receiver receiver) throws ProtocolException {
        type = FrameType.of(header.get());
        request = header.getLong();
        int length = header.getInt();
        if (length < 0 || length > type.maxBodyBytes()) {
            throw new ProtocolException("it sent a frame " + type + " with the invalid length " + length);
        }
        if (receiver.admit(type, request, length)) {
            part = Part.BODY;
            partBytes = length;
        } else {
            bytesToSkip = length;
        }
    }
}
