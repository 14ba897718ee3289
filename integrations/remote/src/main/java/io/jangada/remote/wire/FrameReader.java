package io.jangada.remote.wire;

import io.netty.buffer.ByteBuf;
import java.net.ProtocolException;
import java.nio.ByteBuffer;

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

    private final ByteBuffer header = ByteBuffer.allocate(FrameType.HEADER_BYTES);
    private Part part = Part.PREFACE;
    private ByteBuffer target = ByteBuffer.allocate(Integer.BYTES);
    private FrameType type = FrameType.PING;
    private long request;
    private int bytesToSkip;

    /**
     * Consumes all bytes of the buffer.
     *
     * @throws ProtocolException if the bytes are invalid. Do not use this reader after that
     */
    public void read(ByteBuf in, Receiver receiver) throws ProtocolException {
        while (true) {
            int skipped = Math.min(bytesToSkip, in.readableBytes());
            in.skipBytes(skipped);
            bytesToSkip -= skipped;
            target.limit(target.position() + Math.min(target.capacity() - target.position(), in.readableBytes()));
            in.readBytes(target);
            if (target.position() < target.capacity()) {
                return;
            }
            ByteBuffer bytes = target.flip();
            Part complete = part;
            part = Part.HEADER;
            target = header;
            switch (complete) {
                case PREFACE -> checkPreface(bytes);
                case HEADER -> readHeader(receiver);
                case BODY -> receiver.receive(request, BodyDecoder.decode(type, bytes));
            }
        }
    }

    private static void checkPreface(ByteBuffer bytes) throws ProtocolException {
        if (bytes.getInt() != FrameType.MAGIC) {
            throw new ProtocolException("it does not speak the client protocol of Jangada. Use the port of a"
                    + " RemoteServer, and TLS on both sides or on neither");
        }
    }

    private void readHeader(Receiver receiver) throws ProtocolException {
        type = FrameType.of(header.get());
        request = header.getLong();
        int length = header.getInt();
        header.clear();
        if (length < 0 || length > type.maxBodyBytes()) {
            throw new ProtocolException("it sent a frame " + type + " with the invalid length " + length);
        }
        if (receiver.admit(type, request, length)) {
            part = Part.BODY;
            target = ByteBuffer.allocate(length);
        } else {
            bytesToSkip = length;
        }
    }
}
