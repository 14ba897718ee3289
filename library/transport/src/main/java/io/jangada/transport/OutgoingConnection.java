package io.jangada.transport;

import io.jangada.api.internal.SafeText;
import io.jangada.core.membership.ReleaseNumber;
import io.jangada.core.model.NodeId;
import io.jangada.transport.wire.Announcement;
import io.jangada.transport.wire.ConnectionKind;
import io.jangada.transport.wire.Greeting;
import io.jangada.transport.wire.GreetingAnswer;
import io.jangada.transport.wire.MalformedFrameException;
import io.jangada.transport.wire.OutgoingFrame;
import io.jangada.transport.wire.RefusalReason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that this node has opened. It sends a greeting, waits for the answer, and then only sends. Runs on the
 * thread of its {@link Dialer}.
 */
final class OutgoingConnection extends ByteToMessageDecoder {
    private static final Logger LOG = LoggerFactory.getLogger(OutgoingConnection.class);

    /** Receives the events of the connection, on its thread. */
    interface Events {
        /** Called when the peer has accepted the connection, so that messages can be sent. */
        void ready(OutgoingConnection connection);

        /** Called once at the end of each established connection, whether it was accepted or not. */
        void ended(OutgoingConnection connection, String why);
    }

    /** The reason why an existing group refuses a connection. */
    enum Refusal {
        NONE,
        OTHER_IDS,
        OTHER_INCARNATION
    }

    private final NodeId peer;
    private final Greeting greeting;
    private final TransportContext context;
    private final Events events;
    private @Nullable ChannelHandlerContext channelContext;
    private @Nullable SendQueue queue;
    private @Nullable ScheduledFuture<?> replyTimeout;
    private boolean accepted;
    private boolean tooOld;
    private Refusal refusal = Refusal.NONE;
    private boolean ending;
    private long peerIncarnation;
    private Announcement announcement = Announcement.NONE;

    private String end = "closed by the peer";

    OutgoingConnection(Greeting greeting, TransportContext context, Events events) {
        this.peer = greeting.receiver();
        this.greeting = greeting;
        this.context = context;
        this.events = events;
    }

    /** Sends a message. Only after the connection is ready. Thread-safe. */
    void send(OutgoingFrame frame) {
        SendQueue sendQueue = queue;
        if (sendQueue == null) {
            throw new IllegalStateException("message for node " + peer + " was sent before its connection was ready");
        }
        sendQueue.add(frame);
    }

    /** Writes the queued messages now, including a delayed commit notice. */
    void flush() {
        SendQueue sendQueue = queue;
        if (sendQueue != null) {
            sendQueue.drain();
        }
    }

    /** Returns the incarnation of the peer, or 0 if it has not reported one. */
    long peerIncarnation() {
        return peerIncarnation;
    }

    /** Returns the release and the groups in the answer of the peer. */
    Announcement announcement() {
        return announcement;
    }

    boolean isAccepted() {
        return accepted;
    }

    boolean isTooOld() {
        return tooOld;
    }

    /** See {@link GreetingAnswer#isRefusalOfGroup}. */
    Refusal refusalOfGroup() {
        return refusal;
    }

    /** Returns whether the kernel has accepted everything that was sent. */
    boolean isDrained() {
        SendQueue sendQueue = queue;
        return sendQueue == null || sendQueue.isDrained();
    }

    /** Closes the connection with this reason. */
    void close(String why) {
        ChannelHandlerContext ctx = channelContext;
        if (ctx != null) {
            end(ctx, why);
        }
    }

    /** Closes the connection if the memberships exclude its peer. */
    void recheck() {
        String reasonToClose = reasonToClose();
        if (reasonToClose != null) {
            close(reasonToClose);
        }
    }

    /** Returns the reason why this peer must get no messages, or null if there is none. */
    private @Nullable String reasonToClose() {
        String problem = context.directory().incarnationMismatch(peer, peerIncarnation);
        if (problem == null) {
            problem = context.directory().groupMismatch(peer, announcement);
        }
        TlsEndpoint tls = context.tls();
        ChannelHandlerContext ctx = channelContext;
        return problem != null || tls == null || ctx == null
                ? problem
                : tls.certificates().revoked(ctx.channel());
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        TransportConfig config = context.config();
        TransportLimits limits = config.limits();
        boolean bulk = greeting.kindCode() == ConnectionKind.BULK.code();
        channelContext = ctx;
        queue = new SendQueue(
                ctx.channel(), context, bulk ? limits.maxBulkQueueBytesPerPeer() : limits.maxQueueBytesPerPeer());
        ctx.writeAndFlush(Unpooled.wrappedBuffer(greeting.encode()), ctx.voidPromise());
        replyTimeout = ctx.executor()
                .schedule(
                        () -> end(
                                ctx,
                                "the peer did not answer the greeting within "
                                        + config.timing().handshakeTimeoutMillis() + " ms"),
                        config.timing().handshakeTimeoutNanos(),
                        TimeUnit.NANOSECONDS);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (ending) {
            in.skipBytes(in.readableBytes());
        } else if (accepted) {
            end(ctx, "the peer sent bytes after its answer, which the protocol does not allow");
        } else {
            try {
                readReply(ctx, in);
            } catch (MalformedFrameException e) {
                end(ctx, TransportContext.describe(e));
            }
        }
    }

    private void readReply(ChannelHandlerContext ctx, ByteBuf in) throws MalformedFrameException {
        if (in.readableBytes() < GreetingAnswer.MIN_BYTES) {
            return;
        }
        int start = in.readerIndex();
        int size = GreetingAnswer.sizeOf(in.internalNioBuffer(start, GreetingAnswer.MIN_BYTES));
        if (in.readableBytes() < size) {
            return;
        }
        GreetingAnswer reply = GreetingAnswer.decode(in.internalNioBuffer(start, size));
        in.skipBytes(size);
        if (!reply.isAccepted()) {
            if (reply.code() == RefusalReason.OTHER_INCARNATION.code()) {
                refusal = Refusal.OTHER_INCARNATION;
                identityRefused(reply.text());
            } else if (reply.isRefusalOfGroup()) {
                refusal = Refusal.OTHER_IDS;
            }
            end(ctx, "refused with reason " + reply.code() + ": " + reply.text());
            return;
        }
        peerIncarnation = reply.incarnation();
        announcement = reply.announcement();
        tooOld = announcement.release() < ReleaseNumber.LAST;
        String reasonToClose = tooOld ? ReleaseNumber.tooOld("node " + peer) : reasonToClose();
        if (reasonToClose != null) {
            end(ctx, reasonToClose);
            return;
        }
        accepted = true;
        cancelTimeout();
        events.ready(this);
    }

    /** Logs an error and calls the callback, because only an operator can help a node that has lost its data. */
    private void identityRefused(String text) {
        context.counters().identityRefused.increment();
        context.throttle()
                .log(
                        "identity " + peer,
                        1,
                        suffix -> LOG.error(
                                "node {} refuses this node because of its incarnation: {}{}",
                                peer,
                                SafeText.escape(text),
                                suffix));
        context.config().whenDisowned().accept(text);
    }

    private void end(ChannelHandlerContext ctx, String why) {
        if (!ending) {
            ending = true;
            end = why;
        }
        ctx.close();
    }

    private void cancelTimeout() {
        ScheduledFuture<?> timeout = replyTimeout;
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        if (ctx.channel().isWritable()) {
            flush();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        super.channelInactive(ctx);
        ending = true;
        cancelTimeout();
        try {
            events.ended(this, end);
        } catch (Error e) {
            context.threads().fail(e);
        }
        SendQueue sendQueue = queue;
        if (sendQueue != null) {
            sendQueue.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        try {
            end(ctx, TlsHandshake.explain(cause));
        } catch (Error e) {
            context.threads().fail(e);
        }
    }
}
