package io.jangada.server.rpc;

import io.grpc.Status;
import io.jangada.server.net.Charge;
import io.jangada.server.net.ClientBudget.Use;
import io.jangada.server.net.Limit;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Collects, charges and parses the requests of a call. Each has a prefix: a flag for compression, and its length.
 * Methods throw an exception if a request is invalid or exceeds a limit.
 */
abstract class MessageReader<Q> {
    static final int PREFIX_BYTES = 5;
    static final Status TRUNCATED = Status.INTERNAL.withDescription("etcdserver: the request has no complete message");

    /** A larger request is unpacked and parsed only for a client with valid credentials. */
    private static final int ANONYMOUS_BYTES = 64 << 10;

    final ServiceCall<Q, ?> call;
    private final Charge charge;
    private ByteBuf bytes = Unpooled.EMPTY_BUFFER;
    /** The capacity of {@code bytes} if this object owns them, otherwise 0. */
    private int keptBytes;
    /** The memory for work that is charged for the next message, or for the one that was just parsed. */
    private long workBytes;

    private boolean waiting;

    /** The check of the credentials; null before the first large request. */
    private @Nullable CompletableFuture<?> identified;

    MessageReader(ServiceCall<Q, ?> call) {
        this.call = call;
        this.charge = call.charge();
    }

    /** Continues after bytes have arrived, or the last ones. */
    abstract void advance();

    /** Lets a stream pass on more requests. */
    void request(int count) {}

    /** Stops or continues to pass on the requests of a stream. */
    void setSuspended(boolean value) {}

    /** Continues a stream whose client can receive again. */
    void resume() {}

    /** Handles a part that is released after this call. Most requests are parsed now, and need no buffer. */
    void read(ByteBuf part) {
        if (keptBytes == 0) {
            bytes = part;
        } else {
            append(part);
        }
        advance();
        keep();
    }

    private void append(ByteBuf part) {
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
                : call.channel().alloc().buffer(capacity).writeBytes(previous);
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
        requireAllowed(size - PREFIX_BYTES, call.maxMessageBytes());
        return size > 0 && bytes.readableBytes() >= size;
    }

    /** Checks the size of a request, and the credentials if it is large. */
    void requireAllowed(long size, long maxBytes) {
        if (size > maxBytes) {
            charge.refused(Limit.REQUEST_BYTES);
            throw call.tooLarge(size).asRuntimeException();
        }
        if (size > ANONYMOUS_BYTES && identified == null) {
            identified =
                    call.rules().credentials().apply(call.getMethodDescriptor().getFullMethodName());
            if (!identified.isDone()) {
                // The wait can outlast the call, and keeps its headers.
                charge.keepUntil(identified);
            }
        }
        requireUser();
    }

    private void requireUser() {
        if (identified != null && identified.isCompletedExceptionally()) {
            throw call.rules()
                    .statusOf(
                            "credentials",
                            identified
                                    .handle((user, failure) -> failure.getCause())
                                    .join())
                    .asRuntimeException();
        }
    }

    /** Returns whether the check of the credentials is in progress. The action runs after it in that case. */
    boolean awaitsUser(Runnable retry) {
        if (identified == null || identified.isDone()) {
            requireUser();
            return false;
        }
        Runnable next = waitFor(retry);
        identified.whenCompleteAsync((user, failure) -> next.run(), call.eventLoop());
        return true;
    }

    /**
     * Parses and removes the next message, which is complete. Returns null if there is no time or memory for it yet.
     *
     * @param retry called when the wait is over after the result was null
     */
    @Nullable
    Q next(Runnable retry) {
        if (waiting || awaitsUser(retry)) {
            return null;
        }
        if (workBytes == 0 && !call.turns().hasTime()) {
            call.turns().add(waitFor(retry));
            return null;
        }
        int size = (int) nextBytes();
        int start = bytes.readerIndex() + PREFIX_BYTES;
        ByteBuffer message = bytes.getByte(bytes.readerIndex()) == 0
                ? bytes.nioBuffer(start, size - PREFIX_BYTES)
                : decompressed(bytes.slice(start, size - PREFIX_BYTES), retry);
        if (message == null) {
            return null;
        }
        if (workBytes == 0) {
            workBytes = MessageCost.of(call.getMethodDescriptor(), message, charge);
            // An empty message causes work too, so it also waits while the budget is full.
            if (!charge.tryAdd(Use.WORK, workBytes)) {
                charge.await(workBytes, waitFor(retry));
                return null;
            }
        }
        bytes.skipBytes(size);
        call.countRequest(size - PREFIX_BYTES);
        return MessageCost.parse(call.getMethodDescriptor(), message);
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

    /** Releases the memory of the message that was just parsed, or was about to be. */
    void releaseWork() {
        charge.add(Use.WORK, -workBytes);
        workBytes = 0;
    }

    private @Nullable ByteBuffer decompressed(ByteBuf content, Runnable retry) {
        int maxBytes = call.rules().maxMessageBytes();
        try (InputStream unzipped = new GZIPInputStream(new ByteBufInputStream(content))) {
            byte[] start = unzipped.readNBytes(ANONYMOUS_BYTES + 1);
            requireAllowed(start.length, maxBytes);
            if (awaitsUser(retry)) {
                return null;
            }
            byte[] rest = unzipped.readNBytes(maxBytes + 1 - start.length);
            requireAllowed((long) start.length + rest.length, maxBytes);
            return Unpooled.wrappedBuffer(start, rest).nioBuffer();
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
