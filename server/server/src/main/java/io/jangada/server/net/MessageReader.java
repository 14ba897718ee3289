package io.jangada.server.net;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.server.net.ClientBudget.Use;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Collects, charges and parses the requests of a call. Each has a prefix: a flag for compression, and its length.
 * Methods throw an exception if a request is invalid or exceeds a limit.
 */
final class MessageReader<Q> {
    static final int PREFIX_BYTES = 5;

    private final Exchange exchange;
    private final Charge charge;
    private final MethodDescriptor<Q, ?> method;
    private final CallRules limits;

    private ByteBuf bytes = Unpooled.EMPTY_BUFFER;
    /** The capacity of {@code bytes} if this object owns them, otherwise 0. */
    private int keptBytes;
    /** The memory for work that is charged for the next message, or for the one that was just parsed. */
    private long workBytes;

    private boolean waiting;
    private boolean identified;

    MessageReader(Exchange exchange, MethodDescriptor<Q, ?> method, CallRules limits) {
        this.exchange = exchange;
        this.charge = exchange.charge();
        this.method = method;
        this.limits = limits;
    }

    /** Adds a part without a copy, if possible. Call {@link #keep} before the part is released. */
    void add(ByteBuf part) {
        if (keptBytes == 0) {
            bytes = part;
            return;
        }
        charge.moved(part.readableBytes());
        int needed = bytes.readableBytes() + part.readableBytes();
        if (bytes.writableBytes() < part.readableBytes()) {
            // The announced length only limits the growth.
            resize((int) Math.min(2L * needed, nextBytes() >= needed ? nextBytes() : Long.MAX_VALUE));
        }
        bytes.writeBytes(part);
    }

    /** Copies the unread bytes of the last part, or frees memory that they do not need. */
    void keep() {
        if (keptBytes == 0 || keptBytes / 4 >= bytes.readableBytes()) {
            resize(bytes.readableBytes());
        }
    }

    private void resize(int capacity) {
        ByteBuf previous = bytes;
        bytes = capacity == 0
                ? Unpooled.EMPTY_BUFFER
                : exchange.channel().alloc().buffer(capacity).writeBytes(previous);
        if (keptBytes > 0) {
            previous.release();
        }
        charge.add(Use.REQUESTS, capacity - keptBytes);
        keptBytes = capacity;
    }

    int unreadBytes() {
        return bytes.readableBytes();
    }

    /** Returns the size of the next message with its prefix; −1 if its prefix is not complete. */
    long nextBytes() {
        return bytes.readableBytes() < PREFIX_BYTES ? -1 : PREFIX_BYTES + bytes.getUnsignedInt(bytes.readerIndex() + 1);
    }

    /** Checks the length in the next prefix, and returns whether the whole message has arrived. */
    boolean hasNext() {
        long size = nextBytes();
        requireAllowed(size - PREFIX_BYTES);
        return size > 0 && bytes.readableBytes() >= size;
    }

    private void requireAllowed(long messageBytes) {
        if (messageBytes > limits.maxMessageBytes()) {
            charge.refused(Limit.REQUEST_BYTES);
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription("grpc: received message larger than max (" + messageBytes + " vs. "
                            + limits.maxMessageBytes() + ")")
                    .asRuntimeException();
        }
        if (messageBytes > CallRules.ANONYMOUS_BYTES && !identified) {
            limits.credentials().accept(method.getFullMethodName());
            identified = true;
        }
    }

    /**
     * Parses and removes the next message, which is complete. Returns null if there is no time or memory for it yet.
     *
     * @param retry called when the wait is over after the result was null
     */
    @Nullable
    Q next(Runnable retry) {
        if (waiting) {
            return null;
        }
        if (workBytes == 0 && !exchange.turns().hasTime()) {
            exchange.turns().add(waitFor(retry));
            return null;
        }
        int size = (int) nextBytes();
        ByteBuf content = bytes.slice(bytes.readerIndex() + PREFIX_BYTES, size - PREFIX_BYTES);
        ByteBuf message = bytes.getByte(bytes.readerIndex()) == 0 ? content : decompressed(content);
        if (workBytes == 0) {
            workBytes = MessageCost.of(method, message, charge);
            // An empty message causes work too, so it also waits while the budget is full.
            if (!charge.tryAdd(Use.WORK, workBytes)) {
                charge.await(workBytes, waitFor(retry));
                return null;
            }
        }
        bytes.skipBytes(size);
        return MessageCost.parse(method, message);
    }

    private Runnable waitFor(Runnable retry) {
        waiting = true;
        return () -> {
            waiting = false;
            retry.run();
        };
    }

    /** Returns whether the next message waits for time or memory. */
    boolean isWaiting() {
        return waiting;
    }

    /** Releases the memory of the message that was just parsed. */
    void handled() {
        charge.add(Use.WORK, -workBytes);
        workBytes = 0;
    }

    private ByteBuf decompressed(ByteBuf content) {
        try (InputStream unzipped = new GZIPInputStream(new ByteBufInputStream(content))) {
            byte[] start = unzipped.readNBytes(CallRules.ANONYMOUS_BYTES + 1);
            requireAllowed(start.length);
            byte[] rest = unzipped.readNBytes(limits.maxMessageBytes() + 1 - start.length);
            requireAllowed((long) start.length + rest.length);
            return Unpooled.wrappedBuffer(start, rest);
        } catch (IOException e) {
            throw Status.UNIMPLEMENTED
                    .withDescription("the message cannot be decompressed (" + e.getMessage() + "). Use gzip or none")
                    .asRuntimeException();
        }
    }

    /** Frees the unread bytes. */
    void close() {
        resize(0);
    }
}
