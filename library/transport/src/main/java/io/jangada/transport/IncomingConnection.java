package io.jangada.transport;

import io.jangada.api.GroupId;
import io.jangada.api.internal.SafeText;
import io.jangada.core.membership.ReleaseNumber;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.model.NodeId;
import io.jangada.transport.address.AddressText;
import io.jangada.transport.address.SocketPath;
import io.jangada.transport.wire.Announcement;
import io.jangada.transport.wire.ConnectionKind;
import io.jangada.transport.wire.Frame;
import io.jangada.transport.wire.FrameDecoder;
import io.jangada.transport.wire.FrameLayout;
import io.jangada.transport.wire.Greeting;
import io.jangada.transport.wire.GreetingAnswer;
import io.jangada.transport.wire.MalformedFrameException;
import io.jangada.transport.wire.Protocol;
import io.jangada.transport.wire.RefusalReason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.unix.DomainSocketChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection that a peer has opened. It begins with a greeting, which {@link GreetingCheck} checks; only frames
 * follow. Runs on one network thread. Invalid bytes cause the end of this connection and one log line, nothing else.
 */
final class IncomingConnection extends ByteToMessageDecoder {
    private static final Logger LOG = LoggerFactory.getLogger(IncomingConnection.class);
    private static final long PROGRESS_INTERVAL_NANOS = 50_000_000;

    private final TransportContext context;
    private final Peers peers;
    private final IncomingConnections all;
    private final GreetingCheck rules;
    private final WaitingGroups waiting = new WaitingGroups();
    /** The messages of one frame. None is delivered before all are known to be valid. */
    private final List<Frame> decoded = new ArrayList<>();

    private String remote = "?";
    private volatile String host = "?";
    private String end = "closed by the peer";
    private boolean ended;
    private long progressAtNanos = System.nanoTime();
    private volatile long activeUntilNanos = progressAtNanos;
    private volatile @Nullable Greeting accepted;
    private volatile @Nullable InetSocketAddress announcedAddress;
    private volatile @Nullable Announcement announcement;
    private NodeId peer = NodeId.NONE;
    private @Nullable FrameDecoder frames;
    private @Nullable ScheduledFuture<?> greetingTimeout;
    private @Nullable ChannelHandlerContext channelContext;

    IncomingConnection(TransportContext context, Peers peers, IncomingConnections all) {
        this.context = context;
        this.peers = peers;
        this.all = all;
        this.rules = new GreetingCheck(context);
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        channelContext = ctx;
        remote = ctx.channel() instanceof DomainSocketChannel
                ? "a Unix socket"
                : String.valueOf(ctx.channel().remoteAddress());
        host = ctx.channel().remoteAddress() instanceof InetSocketAddress address
                ? address.getAddress().getHostAddress()
                : remote;
        if (!all.admitGreeting()) {
            ended = true;
            refused("too many connections have not sent a greeting; the limit is maxPendingHandshakes, "
                    + context.config().limits().maxPendingHandshakes());
            ctx.close();
            return;
        }
        long timeoutNanos = context.config().timing().handshakeTimeoutNanos();
        greetingTimeout = ctx.executor().schedule(() -> greetingOverdue(ctx), timeoutNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (ended) {
            in.skipBytes(in.readableBytes());
            return;
        }
        FrameDecoder decoder = frames;
        try {
            if (decoder == null) {
                greet(ctx, in);
            } else if (isTooOld(peer)) {
                close(ReleaseNumber.tooOld("node " + peer));
            } else {
                readFrames(decoder, in);
            }
        } catch (MalformedFrameException e) {
            malformed(ctx, TransportContext.describe(e));
        }
    }

    /** A greeting has no release, so only the answer to the opposite connection shows it. */
    private boolean isTooOld(NodeId sender) {
        PeerLink link = peers.find(sender);
        return link != null && link.isTooOld();
    }

    private void greet(ChannelHandlerContext ctx, ByteBuf in) throws MalformedFrameException {
        if (in.readableBytes() < Protocol.PREAMBLE_BYTES) {
            return;
        }
        int start = in.readerIndex();
        int version = Greeting.versionOf(in.internalNioBuffer(start, Protocol.PREAMBLE_BYTES));
        GreetingCheck.Refusal refusal = rules.checkVersion(version);
        if (refusal != null) {
            refuse(ctx, refusal.reason(), refusal.text());
        } else if (in.readableBytes() >= Greeting.MIN_BYTES) {
            int size = Greeting.sizeOf(in.internalNioBuffer(start, Greeting.MIN_BYTES));
            if (in.readableBytes() >= size) {
                Greeting greeting = Greeting.decode(in.internalNioBuffer(start, size));
                if (in.readableBytes() >= size + greeting.questionBytes()) {
                    byte[] question = new byte[greeting.questionBytes()];
                    in.skipBytes(size).readBytes(question);
                    judge(ctx, greeting, question);
                }
            }
        }
    }

    private void judge(ChannelHandlerContext ctx, Greeting greeting, byte[] question) {
        announcedAddress =
                AddressText.announcedAddress(greeting.address(), ctx.channel().remoteAddress());
        GreetingCheck.Refusal refusal = rules.checkCertificate(ctx.channel(), greeting.sender(), announcedHost());
        if (refusal == null && (greeting.isLookup() || question.length > 0)) {
            // The connection counts as a handshake until it is closed, which limits the number of look-ups.
            ended = true;
            CompletableFuture<ByteBuf> reply = greeting.isLookup()
                    ? all.lookups().answer()
                    : all.lookups()
                            .answer(
                                    context.receivers()
                                            .of(new GroupId(greeting.receiver().value())),
                                    question);
            reply.thenAccept(answer -> ctx.writeAndFlush(answer).addListener(ChannelFutureListener.CLOSE));
            return;
        }
        if (refusal == null) {
            refusal = rules.check(greeting);
            if (refusal != null && GreetingCheck.isForOtherIds(refusal.reason())) {
                all.firstOfOtherGroup().complete(greeting.sender());
            }
        }
        if (refusal == null && isTooOld(greeting.sender())) {
            refusal = new GreetingCheck.Refusal(
                    RefusalReason.UNSUPPORTED_VERSION, ReleaseNumber.tooOld("node " + greeting.sender()));
        }
        if (refusal == null) {
            refusal = all.refusalOfCopy(greeting, this);
        }
        if (refusal == null) {
            if (!peers.admit(greeting.sender(), announcedAddress)) {
                refusal = rules.tooManyUnknown(greeting);
            }
        }
        if (refusal == null) {
            accept(ctx, greeting);
        } else {
            refuse(ctx, refusal.reason(), refusal.text());
        }
    }

    /** Returns the host that the peer reported, or the one from which it connected. */
    private String announcedHost() {
        InetSocketAddress announced = announcedAddress;
        return announced == null ? host : SocketPath.hostOf(announced);
    }

    private void accept(ChannelHandlerContext ctx, Greeting greeting) {
        endGreeting();
        accepted = greeting;
        peer = greeting.sender();
        frames = new FrameDecoder(peer, context.config().self());
        context.counters().connectionsAccepted.increment();
        String what = greeting.kindCode() == ConnectionKind.BULK.code() ? " for a snapshot" : "";
        context.throttle()
                .log(
                        "accepted " + subject(),
                        5,
                        suffix -> LOG.info("node {} connected from {}{}{}", peer, remote, what, suffix));
        all.accepted(greeting, this);
        Announcement own = context.directory().announcement();
        announcement = own;
        ctx.writeAndFlush(
                Unpooled.wrappedBuffer(GreetingAnswer.accepted(context.config().incarnation(), own)
                        .encode()),
                ctx.voidPromise());
        // The memberships may have changed between the check and the registration of this connection.
        recheck();
    }

    /**
     * Returns the key for throttled log lines: one for each member, and one for all other nodes, of which there may be
     * many.
     */
    private String subject() {
        return context.directory().isMember(peer) ? peer.toString() : "unknown";
    }

    private void readFrames(FrameDecoder decoder, ByteBuf in) throws MalformedFrameException {
        int maxFrameBytes = context.config().limits().maxFrameBytes();
        long startNanos = System.nanoTime();
        long messages = 0;
        long bytes = 0;
        try {
            while (in.readableBytes() >= FrameLayout.LENGTH_BYTES) {
                int size = FrameLayout.sizeOf(in.getInt(in.readerIndex()), maxFrameBytes);
                if (in.readableBytes() < size) {
                    reportProgress(startNanos);
                    return;
                }
                decoder.decodeAll(in.internalNioBuffer(in.readerIndex(), size), decoded);
                in.skipBytes(size);
                messages += decoded.size();
                bytes += size;
                deliverDecoded(startNanos);
            }
        } finally {
            decoded.clear();
            if (messages > 0) {
                // One second by default, so that a member which has moved is not rejected for long.
                activeUntilNanos = startNanos + context.config().timing().deadPeerTimeoutNanos() / 5;
                peers.messagesReceived(peer, announcedAddress);
            }
            context.counters().receivedMessages.add(messages);
            context.counters().receivedBytes.add(bytes);
            context.counters().of(peer).receivedBytes.add(bytes);
            context.receivers().decodingNanos.add(System.nanoTime() - startNanos);
        }
    }

    /** Snapshots do not count, because no heartbeat waits after them. */
    private void reportProgress(long nowNanos) {
        Greeting greeting = accepted;
        if (nowNanos - progressAtNanos >= PROGRESS_INTERVAL_NANOS
                && greeting != null
                && greeting.kindCode() != ConnectionKind.BULK.code()) {
            progressAtNanos = nowNanos;
            waiting.report(context.config().self(), peer, context.receivers(), peers.find(peer), nowNanos);
        }
    }

    private void deliverDecoded(long nowNanos) {
        boolean host = context.receivers().isHost();
        for (int i = 0; i < decoded.size(); i++) {
            Frame frame = decoded.get(i);
            if (ReplicaMessage.unwrap(frame.message()) instanceof HeartbeatResponse response) {
                context.counters().of(peer).received(frame.group(), response);
            }
            if (host || !waiting.received(frame, nowNanos)) {
                context.receivers().deliver(frame);
            }
        }
        decoded.clear();
    }

    private void malformed(ChannelHandlerContext ctx, String what) {
        if (frames == null) {
            refuse(ctx, RefusalReason.MALFORMED, what);
            return;
        }
        ended = true;
        end = "malformed input";
        context.counters().malformedFrames.increment();
        context.throttle()
                .log(
                        "malformed " + peer,
                        1,
                        suffix -> LOG.warn(
                                "closing the connection of node {} from {} because of malformed input: {}{}",
                                peer,
                                remote,
                                SafeText.escape(what),
                                suffix));
        ctx.close();
    }

    /**
     * Sends the reason to the other side and closes the connection. A program that is not a node gets the same few
     * bytes.
     */
    private void refuse(ChannelHandlerContext ctx, RefusalReason reason, String text) {
        ended = true;
        refused(text);
        ctx.writeAndFlush(Unpooled.wrappedBuffer(rules.answer(reason, text).encode()))
                .addListener(ChannelFutureListener.CLOSE);
    }

    /**
     * Logs identical refusals once in 30 s, and at most 20 different ones from the same host, so that a flood of
     * connections cannot fill the disk.
     */
    private void refused(String text) {
        context.counters().connectionsRefused.increment();
        LogThrottle throttle = context.throttle();
        throttle.log(
                "refused " + host + " " + text,
                1,
                same -> throttle.log(
                        "refused " + host,
                        20,
                        others -> LOG.warn(
                                "refused a connection from {}: {}{}{}", remote, SafeText.escape(text), same, others)));
    }

    /** Logs a failed TLS handshake. The other side gets an alert. */
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) throws Exception {
        if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess() && !ended) {
            ended = true;
            refused("TLS handshake: " + TlsHandshake.explain(handshake.cause()));
            ctx.close();
        }
        super.userEventTriggered(ctx, event);
    }

    private void greetingOverdue(ChannelHandlerContext ctx) {
        if (!ended && frames == null) {
            ended = true;
            refused("it sent no greeting within "
                    + context.config().timing().handshakeTimeoutMillis()
                    + " ms; only nodes of this cluster may use this port");
        }
        ctx.close();
    }

    /** Returns the address that the peer reported and the host from which it connected. */
    String description() {
        InetSocketAddress announced = announcedAddress;
        return announced == null ? host : AddressText.of(announced) + " (connected from " + host + ")";
    }

    /** Returns whether the peer sends messages, and has reported the address that the group has for it. Thread-safe. */
    boolean isOfActiveOriginal() {
        InetSocketAddress announced = announcedAddress;
        InetSocketAddress known = context.directory().addressOf(peer);
        return System.nanoTime() - activeUntilNanos < 0
                && announced != null
                && known != null
                && AddressText.same(announced, known);
    }

    /** Closes this connection if the memberships exclude its peer. Thread-safe. */
    void recheck() {
        Greeting greeting = accepted;
        ChannelHandlerContext ctx = channelContext;
        if (greeting == null || ctx == null) {
            return;
        }
        String problem = context.directory().incarnationMismatch(greeting.sender(), greeting.incarnation());
        TlsEndpoint tls = context.tls();
        if (problem == null && tls != null) {
            problem = tls.certificates().problemOfMember(ctx.channel(), greeting.sender(), announcedHost());
        }
        if (problem != null) {
            close(problem);
        }
    }

    /**
     * Closes this connection if it was accepted before this node knew the identity of its group, because the peer had
     * nothing to compare.
     */
    void closeIfEarly() {
        Announcement sent = announcement;
        if (sent != null && sent.identities().isEmpty()) {
            close("it was accepted before this node knew the identity of its group");
        }
    }

    /** Closes this connection with this reason. Thread-safe. */
    void close(String why) {
        ChannelHandlerContext ctx = channelContext;
        if (ctx != null) {
            ctx.executor().execute(() -> {
                ended = true;
                end = why;
                ctx.close();
            });
        }
    }

    private void endGreeting() {
        ScheduledFuture<?> timeout = greetingTimeout;
        if (timeout != null) {
            timeout.cancel(false);
            greetingTimeout = null;
            all.greetingEnded();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        super.channelInactive(ctx);
        endGreeting();
        Greeting greeting = accepted;
        if (greeting != null) {
            all.ended(greeting, this);
            context.throttle()
                    .log(
                            "ended " + subject(),
                            5,
                            suffix -> LOG.info(
                                    "connection of node {} from {} ended: {}{}",
                                    peer,
                                    remote,
                                    SafeText.escape(end),
                                    suffix));
        } else if (!ended) {
            ended = true;
            refused("it closed the connection before its greeting");
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        try {
            end = TransportContext.describe(cause);
            ctx.close();
        } catch (Error e) {
            context.threads().fail(e);
        }
    }
}
