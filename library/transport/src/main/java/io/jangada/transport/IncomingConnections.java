package io.jangada.transport;

import io.jangada.core.model.NodeId;
import io.jangada.transport.address.AddressText;
import io.jangada.transport.address.SocketPath;
import io.jangada.transport.tls.TlsDetection;
import io.jangada.transport.wire.Greeting;
import io.jangada.transport.wire.RefusalReason;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.unix.DomainSocketAddress;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listening sockets, and the current incoming connection of each peer and kind. Thread-safe. */
final class IncomingConnections {
    private static final Logger LOG = LoggerFactory.getLogger(IncomingConnections.class);

    private static final int MAX_REPLACEMENTS = 4;
    private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);

    private record Key(NodeId peer, int kindCode) {}

    private record Replacements(long startNanos, int count) {}

    private final TransportContext context;
    private final Peers peers;
    private final Map<Key, IncomingConnection> current = new ConcurrentHashMap<>();
    /** The previous address of each peer whose current connection replaced an open one from another address. */
    private final Map<Key, String> previousAddresses = new ConcurrentHashMap<>();
    /** How often a peer has replaced its own open connection from the same address lately. */
    private final Map<Key, Replacements> replacements = new ConcurrentHashMap<>();

    private final AtomicInteger pendingGreetings = new AtomicInteger();
    private final CompletableFuture<Void> firstConnection = new CompletableFuture<>();
    private final CompletableFuture<NodeId> firstOfOtherGroup = new CompletableFuture<>();
    private final LookupResponder lookups;

    IncomingConnections(TransportContext context, Peers peers) {
        this.context = context;
        this.peers = peers;
        this.lookups = new LookupResponder(context.config());
    }

    LookupResponder lookups() {
        return lookups;
    }

    /** Returns a future that completes when a listener accepts its first connection, before any handshake. */
    CompletableFuture<Void> firstConnection() {
        return firstConnection;
    }

    /** Returns a future of the first node that has expected another cluster or node at this address. */
    CompletableFuture<NodeId> firstOfOtherGroup() {
        return firstOfOtherGroup;
    }

    /**
     * Starts to listen and returns the actual address.
     *
     * @throws IOException with the listen address and what to do
     */
    InetSocketAddress listen(InetSocketAddress address) throws IOException {
        SocketAddress wanted = resolved(address);
        ChannelFuture bound = context.threads()
                .listener(wanted)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        firstConnection.complete(null);
                        context.threads().configure(channel, context.config().timing());
                        TlsEndpoint tls = context.tls();
                        if (tls != null) {
                            channel.pipeline().addLast(new TlsDetection(tls::listening, () -> {}));
                        }
                        channel.pipeline().addLast(new IncomingConnection(context, peers, IncomingConnections.this));
                    }
                })
                .bind(wanted)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            Throwable cause = bound.cause();
            throw cannotListen(address, TransportContext.describe(cause), cause);
        }
        context.threads().closeAtEnd(bound.channel());
        return bound.channel().localAddress() instanceof InetSocketAddress local ? local : address;
    }

    private SocketAddress resolved(InetSocketAddress address) throws IOException {
        SocketPath socket = SocketPath.of(address);
        if (socket != null) {
            requireFree(socket, address);
            return new DomainSocketAddress(socket.path());
        }
        if (!address.isUnresolved()) {
            return address;
        }
        try {
            InetAddress[] records = InetAddress.getAllByName(address.getHostString());
            for (InetAddress host : records) {
                if (host.isLoopbackAddress() || NetworkInterface.getByInetAddress(host) != null) {
                    return new InetSocketAddress(host, address.getPort());
                }
            }
            return new InetSocketAddress(records[0], address.getPort());
        } catch (UnknownHostException e) {
            throw cannotListen(address, "host name '" + address.getHostString() + "' cannot be resolved", e);
        }
    }

    /** Netty would delete any file at the path, also the socket of a running process. */
    private void requireFree(SocketPath socket, InetSocketAddress address) throws BindException {
        String unsupported = context.threads().problemOfUnixSockets();
        if (unsupported != null) {
            throw cannotListen(address, unsupported, null);
        }
        String occupied;
        try {
            occupied = socket.removeIfStale();
        } catch (IOException e) {
            throw cannotListen(address, "the existing file cannot be checked or removed (" + e + ")", e);
        }
        if (occupied != null) {
            throw new BindException(failedToListen(address) + occupied + ", or choose another path");
        }
    }

    private String failedToListen(InetSocketAddress wanted) {
        return "cannot listen for peers on " + AddressText.of(wanted) + " (listen address of node "
                + context.config().self() + "): ";
    }

    private BindException cannotListen(InetSocketAddress wanted, String why, @Nullable Throwable cause) {
        BindException failure = new BindException(failedToListen(wanted) + why
                + "; choose another address or port of this machine, and change it in the peers of the other"
                + " nodes too");
        failure.initCause(cause);
        return failure;
    }

    /** Returns whether another connection may wait for its greeting. */
    boolean admitGreeting() {
        if (pendingGreetings.incrementAndGet() <= context.config().limits().maxPendingHandshakes()) {
            return true;
        }
        pendingGreetings.decrementAndGet();
        return false;
    }

    void greetingEnded() {
        pendingGreetings.decrementAndGet();
    }

    /** A copy of a data folder connects before its node knows that it is one. It must not replace its original. */
    GreetingCheck.@Nullable Refusal refusalOfCopy(Greeting greeting, IncomingConnection newer) {
        IncomingConnection older = current.get(key(greeting));
        return older == null
                        || !older.isOfActiveOriginal()
                        || older.description().equals(newer.description())
                ? null
                : new GreetingCheck.Refusal(
                        RefusalReason.UNKNOWN_SENDER,
                        "node " + greeting.sender() + " runs at " + older.description() + ", so " + newer.description()
                                + " probably has a copy of its data folder; stop the copy");
    }

    /** Makes this the current connection of the peer and closes the previous one. */
    void accepted(Greeting greeting, IncomingConnection connection) {
        IncomingConnection older = current.put(key(greeting), connection);
        if (older != null) {
            reportDuplicate(key(greeting), older.description(), connection.description());
            older.close("replaced by a newer one");
        } else {
            context.signs().countIncoming(greeting.sender(), 1);
        }
    }

    void ended(Greeting greeting, IncomingConnection connection) {
        if (current.remove(key(greeting), connection)) {
            previousAddresses.remove(key(greeting));
            context.signs().countIncoming(greeting.sender(), -1);
        }
    }

    /**
     * Logs a warning if two processes run as one member. Their connections then replace each other in turn. A process
     * that moved to another address replaces the connection from the previous address only once.
     */
    private void reportDuplicate(Key key, String older, String newer) {
        if (!isDuplicate(key, older, newer)) {
            return;
        }
        context.throttle()
                .log(
                        "duplicate " + key.peer(),
                        1,
                        suffix -> LOG.warn(
                                "two servers run as node {}, one at {} and one at {}, probably with copies of the same"
                                        + " data folder; stop the copy, and start it again only with an empty data"
                                        + " folder{}",
                                key.peer(),
                                older,
                                newer,
                                suffix));
    }

    private boolean isDuplicate(Key key, String older, String newer) {
        if (!older.equals(newer)) {
            return newer.equals(previousAddresses.put(key, older));
        }
        // Copies on one machine can have the same address. One process does not replace its open connection so often.
        long now = System.nanoTime();
        Replacements latest = replacements.compute(
                key,
                (same, before) -> before == null || now - before.startNanos() > WINDOW_NANOS
                        ? new Replacements(now, 1)
                        : new Replacements(before.startNanos(), before.count() + 1));
        return latest.count() >= MAX_REPLACEMENTS;
    }

    private static Key key(Greeting greeting) {
        return new Key(greeting.sender(), greeting.kindCode());
    }

    /** Closes the connections that were accepted before this node knew the identity of its group. */
    void closeEarly() {
        current.values().forEach(IncomingConnection::closeIfEarly);
    }

    /** Closes the connections of peers that the new memberships exclude. */
    void recheck() {
        current.values().forEach(IncomingConnection::recheck);
    }
}
