package io.jangada.transport;

import io.jangada.api.MetricsListener;
import io.jangada.core.model.NodeId;
import io.jangada.transport.address.AddressText;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections to all peers: to the members, and to other nodes while they are active, so that they get answers. A
 * node that is no longer a member stays connected for a while, so that the last messages reach it. Thread-safe.
 *
 * <p>The address of a peer comes from the memberships, else from the configuration, else from its latest greeting. If
 * it fails, the link tries {@linkplain MemberDirectory#candidatesOf other ones}.
 */
final class Peers {
    private static final Logger LOG = LoggerFactory.getLogger(Peers.class);

    /** A peer. The monitor of {@code Peers} guards all writes, except to {@code lastActiveNanos}. */
    private static final class Peer {
        private final NodeId id;
        private volatile @Nullable PeerLink link;

        /** The link to a new address. It replaces a working link only when it works too. */
        private @Nullable PeerLink trial;

        private volatile boolean member;

        /** The time of the last message, or of the removal from the membership. Used only while it is not a member. */
        private volatile long lastActiveNanos;

        private @Nullable InetSocketAddress announcedAddress;
        /** True if it has been a member since its last greeting. */
        private boolean wasMember;

        private Peer(NodeId id) {
            this.id = id;
        }
    }

    private final TransportContext context;
    private final Map<NodeId, Peer> peers = new ConcurrentHashMap<>();
    private String ownAddress = "";
    private boolean started;
    private boolean closed;

    Peers(TransportContext context) {
        this.context = context;
    }

    /**
     * Starts to connect.
     *
     * @param address the address that this node reports to its peers
     */
    synchronized void start(String address) {
        ownAddress = address;
        started = true;
        update();
        peers.values().forEach(this::connect);
    }

    /** Returns null for a node that is not a peer or has no known address. */
    @Nullable
    PeerLink find(NodeId id) {
        Peer peer = peers.get(id);
        return peer == null ? null : peer.link;
    }

    void forEachLink(Consumer<PeerLink> action) {
        for (Peer peer : peers.values()) {
            PeerLink link = peer.link;
            if (link != null) {
                action.accept(link);
            }
        }
    }

    void reportTraffic(MetricsListener listener) {
        context.counters().peers.forEach((id, traffic) -> {
            PeerLink link = find(id);
            traffic.report(id, link != null && link.isReady(), listener);
        });
    }

    private Peer newPeer(NodeId id) {
        context.counters().peers.put(id, new PeerTraffic());
        return new Peer(id);
    }

    /** Updates the peers after the memberships have changed. */
    synchronized void update() {
        if (closed) {
            return;
        }
        Set<NodeId> members = context.directory().members();
        for (NodeId id : members) {
            Peer peer = peers.computeIfAbsent(id, this::newPeer);
            peer.member = true;
            peer.wasMember = true;
            connect(peer);
        }
        for (Peer peer : peers.values()) {
            if (peer.member && !members.contains(peer.id)) {
                disconnectLater(peer);
            }
            PeerLink link = peer.link;
            if (link != null && !peer.member && peer.wasMember && !link.isReady() && isOfMember(link, members)) {
                // The node that has replaced this one would refuse each attempt with a warning.
                peer.link = null;
                link.close();
            } else if (link != null) {
                link.recheck();
            }
        }
    }

    /** Returns whether one of these members has the address of the link. */
    private boolean isOfMember(PeerLink link, Set<NodeId> members) {
        return members.stream()
                .map(context.directory()::addressOf)
                .anyMatch(address -> address != null && link.hasAddress(address));
    }

    /** Records a greeting with the address that the node reports. Returns false if there are too many unknown nodes. */
    synchronized boolean admit(NodeId id, @Nullable InetSocketAddress announcedAddress) {
        if (closed) {
            return true;
        }
        Peer peer = peers.get(id);
        if (peer == null) {
            if (peers.values().stream().filter(other -> !other.member).count()
                    >= context.config().limits().maxUnknownPeers()) {
                return false;
            }
            peer = newPeer(id);
            peers.put(id, peer);
            disconnectLater(peer);
        }
        peer.lastActiveNanos = System.nanoTime();
        peer.wasMember = peer.member;
        if (announcedAddress != null) {
            peer.announcedAddress = announcedAddress;
        }
        connect(peer);
        return true;
    }

    /** Records that a node has sent messages. This is called often and costs little. */
    void messagesReceived(NodeId id, @Nullable InetSocketAddress announcedAddress) {
        Peer peer = peers.get(id);
        if (peer == null) {
            admit(id, announcedAddress);
        } else if (!peer.member) {
            peer.lastActiveNanos = System.nanoTime();
        }
    }

    private void connect(Peer peer) {
        if (!started) {
            return;
        }
        InetSocketAddress known = context.directory().addressOf(peer.id);
        InetSocketAddress address = known == null ? peer.announcedAddress : known;
        if (peer.announcedAddress != null) {
            context.directory().greeted(peer.id, peer.announcedAddress);
        }
        PeerLink previous = peer.trial == null ? peer.link : peer.trial;
        if (address == null) {
            if (previous == null && peer.member) {
                LOG.info(
                        "the address of member {} is not known; this node can reach it after it has connected to this"
                                + " node",
                        peer.id);
            }
            return;
        }
        PeerLink current = peer.link;
        if (current != null && current.isConnectedTo(address)) {
            // A second connection would replace this one at the peer, and lose the messages in it.
            endTrial(peer);
            return;
        }
        if (previous != null) {
            if (previous.hasAddress(address)) {
                return;
            }
            context.throttle()
                    .log(
                            "moved " + peer.id,
                            5,
                            suffix -> LOG.info("node {} has moved to {}{}", peer.id, AddressText.of(address), suffix));
        }
        endTrial(peer);
        if (current != null && current.hasAddress(address) && current.isReady()) {
            return;
        }
        context.directory().moved(peer.id);
        PeerLink link = new PeerLink(
                new Dialer.Target(peer.id, address, ownAddress),
                context,
                ready -> adopt(peer, ready),
                () -> reconsider(peer));
        peer.trial = link;
        if (current == null || !current.isReady() || known == null) {
            adopt(peer, link);
        }
        link.start();
    }

    /** A link with an outdated address stays only while it works. */
    private synchronized void reconsider(Peer peer) {
        if (!closed && peer.member) {
            connect(peer);
        }
    }

    /** Replaces the link of a peer by its trial. */
    private synchronized void adopt(Peer peer, PeerLink link) {
        if (peer.trial == link) {
            PeerLink previous = peer.link;
            peer.trial = null;
            peer.link = link;
            link.use();
            if (previous != null) {
                previous.close();
            }
        }
    }

    private static void endTrial(Peer peer) {
        PeerLink trial = peer.trial;
        peer.trial = null;
        if (trial != null) {
            trial.close();
        }
    }

    private void disconnectLater(Peer peer) {
        endTrial(peer);
        peer.member = false;
        peer.lastActiveNanos = System.nanoTime();
        scheduleDisconnect(peer, context.config().timing().farewellNanos());
    }

    private void scheduleDisconnect(Peer peer, long delayNanos) {
        context.threads().next().schedule(() -> disconnectIfInactive(peer), delayNanos, TimeUnit.NANOSECONDS);
    }

    private synchronized void disconnectIfInactive(Peer peer) {
        if (closed || peer.member || peers.get(peer.id) != peer) {
            return;
        }
        long leftNanos = context.config().timing().farewellNanos() - (System.nanoTime() - peer.lastActiveNanos);
        if (leftNanos > 0) {
            scheduleDisconnect(peer, leftNanos);
            return;
        }
        peers.remove(peer.id);
        endTrial(peer);
        context.counters().peers.remove(peer.id);
        PeerLink link = peer.link;
        if (link != null) {
            context.throttle()
                    .log(
                            "inactive " + peer.id,
                            2,
                            suffix -> LOG.info(
                                    "disconnected from node {}, which is not a member and sends nothing{}",
                                    peer.id,
                                    suffix));
            link.close();
        }
    }

    synchronized void close() {
        closed = true;
        for (Peer peer : peers.values()) {
            endTrial(peer);
            PeerLink link = peer.link;
            if (link != null) {
                link.close();
            }
        }
    }
}
