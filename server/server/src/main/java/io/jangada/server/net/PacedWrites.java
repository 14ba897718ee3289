package io.jangada.server.net;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Holds the writes of an HTTP/1.1 connection while its channel is not writable, as flow control does for HTTP/2.
 * Otherwise, the channel would copy and encrypt a large response in one task. Used on the event loop of the connection.
 */
final class PacedWrites extends ChannelDuplexHandler {
    private final Queue<Write> waiting = new ArrayDeque<>(1);

    private record Write(Object message, ChannelPromise promise) {}

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        boolean full = context.channel().isActive() && !context.channel().isWritable();
        if (full || !waiting.isEmpty()) {
            waiting.add(new Write(message, promise));
        } else {
            context.write(message, promise);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (!waiting.isEmpty() && context.channel().isWritable()) {
            while (!waiting.isEmpty() && context.channel().isWritable()) {
                Write next = waiting.remove();
                context.write(next.message(), next.promise());
            }
            // Other connections come first, even if this client reads as fast as the server writes.
            context.executor().execute(context::flush);
        }
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        ClosedChannelException closed = new ClosedChannelException();
        for (Write next = waiting.poll(); next != null; next = waiting.poll()) {
            ReferenceCountUtil.release(next.message());
            next.promise().tryFailure(closed);
        }
        context.fireChannelInactive();
    }
}
