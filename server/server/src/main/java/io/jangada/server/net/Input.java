package io.jangada.server.net;

import io.jangada.server.net.ClientBudget.Use;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Passes the bytes of a connection to its codec, in its {@link Turns} and while there is memory for more requests. It
 * also limits the memory and the time for incomplete headers. Used on the event loop of the connection.
 */
final class Input extends ChannelDuplexHandler {
    /** A busy connection always has a part of a frame or of ordinary headers. Only more can be a stalled request. */
    private static final long ORDINARY_BYTES = 32 << 10;

    /** Short headers of HTTP/1.1 need objects of this many times their size. */
    private static final int HEADER_GROWTH = 16;

    private final Account account;
    private final Turns turns;
    private final Channel channel;
    private final Charge codec;
    /** The bytes that wait. Meanwhile, no others are read from the socket. */
    private final Queue<ByteBuf> unread = new ArrayDeque<>(2);

    private long heldBytes;
    private boolean http2;
    private boolean timed;
    private boolean suspended;
    /** True if the client has closed its sending side. */
    private boolean ended;
    /** True if the codec has received that event too. */
    private boolean endPassed;

    Input(Account account, Turns turns, Channel channel) {
        this.account = account;
        this.turns = turns;
        this.channel = channel;
        this.codec = account.charge(this::revoke);
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        channel.closeFuture().addListener(closed -> {
            codec.close();
            account.close();
        });
    }

    private void revoke(Limit limit) {
        if (limit == Limit.REQUEST_TIME && !http2) {
            channel.pipeline().context(this).writeAndFlush(EarlyAnswer.late());
        }
        closeNow(channel);
    }

    /** Closes a connection. Netty's method would wait until the client has received everything. */
    static void closeNow(Channel channel) {
        channel.unsafe().close(channel.unsafe().voidPromise());
    }

    /** Adapts to HTTP/2, where only the first frame has a time limit here: later bytes may belong to no request. */
    void expectHttp2() {
        http2 = true;
    }

    /** Records that the codec has passed on all previous bytes. */
    void decoded() {
        heldBytes = 0;
    }

    /** Ends the time for the current bytes. With HTTP/1.1, the next byte starts it again. */
    void endTimeLimit() {
        timed = false;
        codec.endTimeLimit();
    }

    /** Stops or continues reading. */
    void setSuspended(boolean value) {
        if (suspended && !value) {
            // Not at once, because the codec may be in the middle of a write.
            turns.add(this::pass);
        }
        suspended = value;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        unread.add((ByteBuf) bytes);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        turns.start(this::pass);
        channel.config().setAutoRead(unread.isEmpty());
    }

    /** With HTTP/1.1, a client can close its sending side and still wait for the responses to its previous bytes. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof ChannelInputShutdownEvent)) {
            context.fireUserEventTriggered(event);
        } else {
            ended = true;
            turns.start(this::pass);
        }
    }

    private void pass() {
        ChannelHandlerContext context = channel.pipeline().context(this);
        if (context == null) {
            return; // The connection is closed.
        }
        boolean passed = false;
        while (channel.isOpen() && !suspended && !unread.isEmpty()) {
            if (!turns.hasTime()) {
                turns.add(this::pass);
                break;
            }
            int size = account.admit(unread.element().readableBytes(), this::pass);
            if (size < 0) {
                if (ended) {
                    // The client has probably left, so it must not wait for memory.
                    closeNow(channel);
                }
                break;
            }
            if (!timed && !http2) {
                timed = true;
                codec.limitTime(Limit.REQUEST_TIME, Limit.REQUEST_TIME.value());
            }
            heldBytes += (long) size * (http2 ? 1 : HEADER_GROWTH);
            boolean whole = size == unread.element().readableBytes();
            context.fireChannelRead(whole ? unread.remove() : unread.element().readRetainedSlice(size));
            passed = true;
            codec.setReceiving(heldBytes > ORDINARY_BYTES);
            codec.set(Use.REQUESTS, heldBytes);
        }
        // As requests, these bytes would wait for their own memory.
        codec.set(
                Use.LASTING,
                unread.isEmpty()
                        ? 0
                        : unread.stream().mapToLong(ByteBuf::capacity).sum());
        channel.config().setAutoRead(unread.isEmpty());
        if (passed) {
            // HTTP/2 then flushes. With TLS, even an empty flush holds memory until the client reads.
            context.fireChannelReadComplete();
        }
        if (ended && http2) {
            closeNow(channel);
        } else if (ended && !endPassed && unread.isEmpty()) {
            endPassed = true;
            context.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
        }
    }

    /**
     * Netty's decoders ask for more bytes even if automatic reading is off. After the end of the input, Netty's epoll
     * transport has removed the socket from its poll set, and closes the connection instead of waiting for an event.
     */
    @Override
    public void read(ChannelHandlerContext context) {
        if (unread.isEmpty() && !ended) {
            context.read();
        }
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        unread.forEach(ByteBuf::release);
        unread.clear();
    }
}
