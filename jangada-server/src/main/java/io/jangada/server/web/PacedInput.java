package io.jangada.server.web;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the bytes of a connection are read: at once, in the turns of floods ({@link FloodControl}), or after the
 * client has received its responses. Used on the event loop of the connection.
 */
final class PacedInput extends ChannelDuplexHandler {
    /** A client that waits for each response sends at most this many messages together. They are no flood. */
    private static final int MESSAGES_OF_ONE_CALL = 4;

    /** This many bytes count as one more message. */
    private static final int MESSAGE_BYTES = 2 << 10;

    /** The bytes that are passed on between two checks of the time: a few small calls. */
    private static final int PIECE_BYTES = 256;

    private final FloodControl control;
    private final FloodTurns turns;
    private final MessageRate ofConnection;
    private final MessageRate ofAddress;

    /** The bytes that wait for a turn. Meanwhile, no others are read from the socket. */
    private final Queue<ByteBuf> unread = new ArrayDeque<>(2);

    private @Nullable ChannelHandlerContext context;
    private int messages;
    private boolean hasRequest;
    private boolean suspended;

    PacedInput(FloodControl control, FloodTurns turns, MessageRate ofConnection, MessageRate ofAddress) {
        this.control = control;
        this.turns = turns;
        this.ofConnection = ofConnection;
        this.ofAddress = ofAddress;
    }

    /** Counts the start of a request in the bytes that are being passed on. */
    void countRequest() {
        hasRequest = true;
        messages++;
    }

    /** Counts another message that causes work, such as a part of a request or a ping. */
    void countMessage() {
        messages++;
    }

    /** Stops or continues reading from the socket. */
    void setSuspended(boolean value) {
        suspended = value;
        updateReading();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    @Override
    public void channelRead(ChannelHandlerContext channel, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        long now = now();
        if (!unread.isEmpty()) {
            unread.add(bytes);
        } else if (isFlood(now) && control.paces(this, now)) {
            unread.add(bytes);
            updateReading();
            turns.add(this);
        } else {
            int size = bytes.readableBytes();
            channel.fireChannelRead(bytes);
            count(size, now);
        }
    }

    /** Passes on unread bytes until this time, and returns whether some remain. */
    boolean passUntil(long endNanos) {
        if (unread.isEmpty()) {
            return false; // The connection is closed.
        }
        int size = 0;
        do {
            ByteBuf piece = unread.element().readableBytes() > PIECE_BYTES
                    ? unread.element().readRetainedSlice(PIECE_BYTES)
                    : unread.remove();
            size += piece.readableBytes();
            context().fireChannelRead(piece);
        } while (!unread.isEmpty() && now() - endNanos < 0);
        context().fireChannelReadComplete();
        long now = now();
        if (!unread.isEmpty() && ofConnection.isExceeded(now)) {
            ofConnection.exceeded(now);
        }
        count(size, now);
        updateReading();
        return !unread.isEmpty();
    }

    private void count(int bytes, long nowNanos) {
        int all = messages + bytes / MESSAGE_BYTES;
        if (all > MESSAGES_OF_ONE_CALL) {
            ofConnection.count(all - MESSAGES_OF_ONE_CALL, nowNanos);
        }
        // A flood on one connection does not count against the other programs on its machine.
        if (!ofConnection.isExceeded(nowNanos)) {
            ofAddress.count(Math.max(1, all), nowNanos);
        }
        if (hasRequest && all <= MESSAGES_OF_ONE_CALL && !isFlood(nowNanos)) {
            control.ordinaryRequest(this, nowNanos);
        }
        messages = 0;
        hasRequest = false;
    }

    private boolean isFlood(long nowNanos) {
        return ofConnection.isExceeded(nowNanos) || ofAddress.isExceeded(nowNanos);
    }

    /** Netty's decoders ask for more bytes even if automatic reading is off. */
    @Override
    public void read(ChannelHandlerContext channel) {
        if (mayRead()) {
            channel.read();
        }
    }

    private boolean mayRead() {
        return !suspended && unread.isEmpty();
    }

    private void updateReading() {
        context().channel().config().setAutoRead(mayRead());
    }

    @Override
    public void channelInactive(ChannelHandlerContext channel) {
        unread.forEach(ByteBuf::release);
        unread.clear();
        channel.fireChannelInactive();
    }

    private long now() {
        return context().executor().ticker().nanoTime();
    }

    private ChannelHandlerContext context() {
        return Objects.requireNonNull(context);
    }
}
