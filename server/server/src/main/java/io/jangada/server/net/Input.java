package io.jangada.server.net;

import io.jangada.server.net.ClientBudget.Use;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Passes the bytes of a connection to its codec, in short turns and while there is memory for more requests. It also
 * charges the incomplete headers in the codec. Used on the event loop of the connection.
 */
final class Input extends ChannelDuplexHandler {
    /** The codec may hold a frame or ordinary headers without a charge. */
    private static final long FREE_BYTES = 32 << 10;

    /** Other connections are served after this time, because a few bytes can cause much work. */
    private static final long TURN_NANOS = 2_000_000;

    private final Account account;
    private final Charge codec;
    /** The bytes that wait. Meanwhile, no others are read from the socket. */
    private final Queue<ByteBuf> unread = new ArrayDeque<>(2);

    private final Runnable resume = this::resume;
    private @Nullable ChannelHandlerContext context;
    private int growth = 1;
    private long heldBytes;
    private boolean charged;
    private boolean suspended;

    Input(Account account, Channel channel) {
        this.account = account;
        this.codec = account.charge(() -> closeNow(channel));
        channel.closeFuture().addListener(closed -> {
            codec.close();
            account.close();
        });
    }

    /** Closes a connection. Netty's method would wait until the client has received everything. */
    static void closeNow(Channel channel) {
        channel.unsafe().close(channel.unsafe().voidPromise());
    }

    /** Adapts to a codec whose objects are up to {@code factor} times as large as their bytes. */
    void setGrowth(int factor) {
        growth = factor;
    }

    /** Records that the codec has passed on all previous bytes. */
    void decoded() {
        heldBytes = 0;
    }

    /** Stops or continues reading. */
    void setSuspended(boolean value) {
        boolean before = suspended;
        suspended = value;
        if (before && !value && context != null) {
            // Not at once, because the codec may be in the middle of a write.
            context.executor().execute(resume);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext channel, Object bytes) {
        context = channel;
        unread.add((ByteBuf) bytes);
        pass(channel);
    }

    private void resume() {
        if (context != null) {
            pass(context);
            context.fireChannelReadComplete();
        }
    }

    private void pass(ChannelHandlerContext channel) {
        long startNanos = System.nanoTime();
        while (!suspended && !unread.isEmpty()) {
            if (System.nanoTime() - startNanos > TURN_NANOS) {
                // Unlike an ordinary task, this one runs after the event loop has looked at its sockets.
                channel.executor().schedule(resume, 0, TimeUnit.NANOSECONDS);
                break;
            }
            int size = account.admit(unread.element().readableBytes(), resume);
            if (size < 0) {
                break;
            }
            ByteBuf piece = unread.element().readableBytes() > size
                    ? unread.element().readRetainedSlice(size)
                    : unread.remove();
            heldBytes += (long) growth * piece.readableBytes();
            channel.fireChannelRead(piece);
            chargeCodec(heldBytes - FREE_BYTES);
        }
        channel.channel().config().setAutoRead(unread.isEmpty());
    }

    private void chargeCodec(long bytes) {
        if (charged || bytes > 0) {
            charged = bytes > 0;
            codec.setReceiving(charged);
            long unused = codec.release(Use.REQUESTS);
            codec.add(Use.REQUESTS, Math.max(0, bytes));
        }
    }

    /** Netty's decoders ask for more bytes even if automatic reading is off. */
    @Override
    public void read(ChannelHandlerContext channel) {
        if (unread.isEmpty()) {
            channel.read();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext channel) {
        unread.forEach(ByteBuf::release);
        unread.clear();
        channel.fireChannelInactive();
    }
}
