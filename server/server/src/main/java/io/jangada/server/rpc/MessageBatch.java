package io.jangada.server.rpc;

import io.jangada.server.net.Http2Exchange;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/**
 * Collects the messages that a stream sends in one task of the event loop. Netty needs several objects for each buffer
 * that it writes, which costs more than a small message itself. Used on the event loop of the connection.
 */
final class MessageBatch {
    /** The content of one frame. Flow control does not count the collected bytes, so there must be few. */
    private static final int MAX_BYTES = Http2Exchange.SMALL_BYTES;

    /** Most streams send one message at a time, so the buffers of a task start small and grow by this factor. */
    private static final int GROWTH = 8;

    private final Http2Exchange exchange;
    private @Nullable ByteBuf messages;
    private boolean scheduled;

    MessageBatch(Http2Exchange exchange) {
        this.exchange = exchange;
    }

    /** Adds a message that consists of these parts. Do not modify them after this call. */
    void add(byte[]... parts) {
        int length = 0;
        for (byte[] part : parts) {
            length = Math.addExact(length, part.length);
        }
        boolean copied = length <= MAX_BYTES - MessageReader.PREFIX_BYTES;
        ByteBuf buffer = withSpaceFor(MessageReader.PREFIX_BYTES + (copied ? length : 0));
        buffer.writeByte(0).writeInt(length);
        if (copied) {
            for (byte[] part : parts) {
                buffer.writeBytes(part);
            }
        } else {
            write();
            exchange.write(Unpooled.wrappedBuffer(parts));
        }
    }

    private ByteBuf withSpaceFor(int bytes) {
        ByteBuf full = messages;
        if (full != null && full.writableBytes() >= bytes) {
            return full;
        }
        int grown = full == null ? 0 : Math.min(MAX_BYTES, GROWTH * full.capacity());
        write();
        if (!scheduled) {
            exchange.channel().eventLoop().execute(this::endTask);
            scheduled = true;
        }
        ByteBuf empty = exchange.channel().alloc().ioBuffer(Math.max(bytes, grown));
        messages = empty;
        return empty;
    }

    private void endTask() {
        scheduled = false;
        write();
    }

    /** Writes the collected messages. Call this before anything else is written to the stream. */
    void write() {
        ByteBuf collected = messages;
        if (collected != null) {
            messages = null;
            exchange.write(collected);
        }
    }
}
