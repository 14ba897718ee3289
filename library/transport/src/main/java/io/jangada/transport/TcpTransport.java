package io.jangada.transport;

import io.jangada.api.GroupId;
import io.jangada.api.MetricsListener;
import io.jangada.api.RaftNode;
import io.jangada.api.internal.ReadsExtensions;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.transport.address.AddressLookup;
import io.jangada.transport.tls.Port;
import io.jangada.transport.wire.OutgoingFrame;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transport over TCP. Each node opens a connection to each peer and sends its messages on it; a second connection
 * carries snapshots while there are some.
 *
 * <p>Messages to one peer arrive in order as long as the connection lives. A message is dropped and counted if there is
 * no connection or the queue is full. Broken connections are opened again, with growing pauses.
 *
 * <p>{@link #members} changes the peers. Nodes that are not members are also answered while they are active. The bytes
 * are described in {@code docs/internals/formats/wire.md}. Thread-safe.
 */
@ReadsExtensions
public final class TcpTransport implements Transport {
    private static final Logger LOG = LoggerFactory.getLogger(TcpTransport.class);

    private final TransportContext context;
    private final Peers peers;
    private final IncomingConnections incoming;
    private final InetSocketAddress localAddress;
    private final Questions questions;
    private final long startNanos = System.nanoTime();
    private final AtomicBoolean closed = new AtomicBoolean();

    private TcpTransport(
            TransportContext context, Peers peers, IncomingConnections incoming, InetSocketAddress localAddress) {
        this.context = context;
        this.peers = peers;
        this.incoming = incoming;
        this.localAddress = localAddress;
        this.questions = new Questions(context, context.config().addressForPeers(localAddress));
    }

    /**
     * Starts to listen and to connect to the peers.
     *
     * @throws IOException if the listen address cannot be used. The message contains the address and what to do. No
     *     thread or socket remains.
     */
    public static TcpTransport start(TransportConfig config) throws IOException {
        return start(config, null);
    }

    /**
     * Starts to listen and to connect to the peers, with TLS.
     *
     * @param tls null for the {@link TransportConfig#protection} of the configuration
     * @throws IOException if the listen address or a file of TLS cannot be used. The message contains the address or
     *     the path, and what to do. No thread or socket remains.
     */
    public static TcpTransport start(TransportConfig config, @Nullable PeerTls tls) throws IOException {
        return start(config, tls, NetThreads.epollAvailable());
    }

    /** Starts a transport with native epoll or NIO sockets, so that tests can cover both. */
    static TcpTransport start(TransportConfig config, @Nullable PeerTls tls, boolean epoll) throws IOException {
        Counters counters = new Counters();
        LogThrottle throttle = new LogThrottle(System::nanoTime);
        MemberDirectory directory = new MemberDirectory(config, throttle);
        TlsEndpoint endpoint = TlsEndpoint.open(tls, config, directory);
        Receivers receivers = new Receivers(counters, throttle);
        TransportContext context = new TransportContext(
                config,
                new NetThreads(config.self(), config.ioThreads(), epoll, receivers),
                receivers,
                counters,
                new QueueMemory(),
                throttle,
                directory,
                new AddressLookup(config.self()),
                new PeerSigns(),
                endpoint);
        Peers peers = new Peers(context);
        IncomingConnections incoming = new IncomingConnections(context, peers);
        try {
            InetSocketAddress localAddress = incoming.listen(config.listen());
            LOG.info(
                    "node {} of cluster {} listens for peers on {}{}",
                    config.self(),
                    config.cluster(),
                    localAddress,
                    endpoint == null ? "" : endpoint.acceptsPlainText() ? " with TLS and in plain text" : " with TLS");
            peers.start(config.addressForPeers(localAddress));
            if (endpoint != null) {
                endpoint.onChange(() -> {
                    peers.update();
                    incoming.recheck();
                });
            }
            return new TcpTransport(context, peers, incoming, localAddress);
        } catch (Throwable e) {
            peers.close();
            context.close();
            throw e;
        }
    }

    /**
     * Listens on one more address until this transport is closed, and returns it with the actual port.
     *
     * @throws IOException if the address cannot be used. The message contains the address and what to do
     */
    public InetSocketAddress alsoListen(InetSocketAddress address) throws IOException {
        TlsEndpoint tls = context.tls();
        if (tls != null && tls.isSecret()) {
            Port.PEERS.requireProtected(context.config().protection(), address);
        }
        return incoming.listen(address);
    }

    /** Returns the address on which this node listens, with the actual port. */
    public InetSocketAddress localAddress() {
        return localAddress;
    }

    /**
     * Reports the {@link System#nanoTime} by which a running peer has connected to this node and got a connection back.
     * The first report allows for the longest pause between two attempts. If a connection arrives, a second report on a
     * network thread adds time for the handshakes and for further peers.
     */
    public void reportReachedBy(LongConsumer nanos) {
        TransportTiming timing = context.config().timing();
        long pauseNanos = timing.backoffMaxNanos();
        // On a network, the previous attempt can hang, and the lookup of a name can fail until after this start.
        long attemptNanos = context.config().isReachedLocally() ? pauseNanos / 3 : timing.handshakeTimeoutNanos();
        long waitNanos = pauseNanos + attemptNanos;
        nanos.accept(startNanos + waitNanos);
        incoming.firstConnection()
                .thenRun(() -> nanos.accept(
                        startNanos + Math.max(waitNanos, System.nanoTime() - startNanos + 2 * pauseNanos)));
    }

    /** Reports the first node that expects another cluster or node at this address, on a network thread. */
    public void reportOtherGroup(Consumer<NodeId> peer) {
        incoming.firstOfOtherGroup().thenAccept(peer);
    }

    @Override
    public boolean peersProveCredential() {
        TlsEndpoint tls = context.tls();
        return tls != null && tls.demandsCredential(context.config().protection());
    }

    /** Returns a network thread for tasks that never block. It ends when this transport is closed. */
    public ScheduledExecutorService executor() {
        return context.threads().next();
    }

    /** Answers each {@link MemberLookup} with the members of this node. Without this call, look-ups time out. */
    public void reportMembersOf(RaftNode<?> node) {
        incoming.lookups().answerFrom(node);
    }

    /** Returns whether this node is connected to the peer, or tries to connect. */
    boolean hasLinkTo(NodeId peer) {
        return peers.find(peer) != null;
    }

    /**
     * Limits the entries and pieces of snapshots that wait for all connections together. Each queue can exceed this by
     * 64 KiB and one message. By default, only the {@link TransportLimits} for each peer apply.
     */
    public void limitQueues(long bytes) {
        context.queueMemory().limitTo(bytes);
    }

    /** Returns the memory of the messages that wait for all connections. */
    public long queuedBytes() {
        return context.queueMemory().usedBytes();
    }

    /** Returns the counters since the start. */
    public TransportStats stats() {
        return context.counters().snapshot();
    }

    @Override
    public void reportTraffic(MetricsListener listener) {
        TransportStats total = stats();
        long dropped = total.droppedNotConnected() + total.droppedQueueFull() + total.droppedTooLarge();
        listener.trafficMeasured(
                total.sentBytes(),
                total.receivedBytes(),
                dropped,
                context.receivers().decodingNanos.sum());
        peers.reportTraffic(listener);
    }

    /** Registers the receiver of a group, and reports to it all peers that are already connected. */
    @Override
    public void register(GroupId group, MessageReceiver receiver) {
        context.receivers().register(group, receiver);
        if (!closed.get()) {
            if (context.directory().announcement().identities().containsKey(group)) {
                incoming.closeEarly();
            }
            peers.forEachLink(link -> link.reportTo(receiver));
        }
    }

    @Override
    public void unregister(GroupId group) {
        MessageReceiver receiver = context.receivers().unregister(group);
        if (receiver != null && !closed.get()) {
            peers.forEachLink(link -> link.forget(receiver));
        }
        members(group, Membership.NONE);
    }

    @Override
    public void send(GroupId group, Message message) {
        if (!message.from().equals(context.config().self())) {
            throw new IllegalArgumentException(
                    "node " + context.config().self() + " cannot send a message of another node: " + message);
        }
        PeerLink link = peers.find(message.to());
        if (link == null || closed.get()) {
            context.counters().droppedNotConnected.increment();
            context.receivers().notSent(group, message);
            return;
        }
        OutgoingFrame frame;
        try {
            frame = OutgoingFrame.extensible(group, message);
        } catch (IllegalArgumentException e) {
            dropUnencodable(group, message, e);
            return;
        }
        if (frame.size() > context.config().limits().maxFrameBytes()) {
            dropTooLarge(frame);
            return;
        }
        if (ReplicaMessage.unwrap(message) instanceof HeartbeatRequest heartbeat) {
            context.counters().of(message.to()).sending(group.value(), heartbeat);
        }
        link.send(frame);
    }

    @Override
    public CompletableFuture<byte[]> ask(GroupId group, String address, byte[] question) {
        return questions.ask(group, address, question);
    }

    private void dropUnencodable(GroupId group, Message message, IllegalArgumentException why) {
        context.counters().droppedTooLarge.increment();
        context.throttle()
                .log(
                        "unencodable " + message.to(),
                        1,
                        suffix -> LOG.warn(
                                "group {}: dropped a message for node {} that cannot be encoded: {}{}",
                                group,
                                message.to(),
                                TransportContext.describe(why),
                                suffix));
    }

    private void dropTooLarge(OutgoingFrame frame) {
        context.counters().droppedTooLarge.increment();
        int max = context.config().limits().maxFrameBytes();
        context.throttle()
                .log(
                        "large " + frame.message().to(),
                        1,
                        suffix -> LOG.warn(
                                "group {}: dropped a message of {} bytes for node {}; at most {} are allowed: raise"
                                        + " maxFrameBytes on all nodes, or lower maxAppendBytes, maxCommandBytes and"
                                        + " maxChunkBytes{}",
                                frame.group(),
                                frame.size(),
                                frame.message().to(),
                                max,
                                suffix));
    }

    @Override
    public void members(GroupId group, Membership membership) {
        if (!closed.get()) {
            context.directory().update(group, membership);
            peers.update();
            incoming.recheck();
        }
    }

    /**
     * Closes all connections, frees the port and ends the threads. Returns after a few seconds at the latest. A second
     * call has no effect.
     */
    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            questions.close();
            peers.close();
            context.close();
        }
    }
}
