package io.jangada.testkit.cluster;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Connects the nodes of a test cluster. Links can fail, and messages can take longer. Thread-safe. */
final class ClusterNetwork {
    /** A link between two nodes, the one with the lower ID first. */
    private record Link(NodeId one, NodeId other) {
        static Link between(NodeId one, NodeId other) {
            return one.compareTo(other) < 0 ? new Link(one, other) : new Link(other, one);
        }
    }

    private final ScheduledExecutorService timer;
    private final Map<NodeId, Connection> connections = new ConcurrentHashMap<>();
    private volatile Set<Link> cuts = Set.of();
    private volatile long delayNanos;

    ClusterNetwork(ScheduledExecutorService timer) {
        this.timer = timer;
    }

    /** Connects a node until it closes the result. */
    Transport connect(NodeId self, long incarnation) {
        return new Connection(self, incarnation);
    }

    /** Returns whether messages between two nodes arrive while both run. */
    boolean isConnected(NodeId one, NodeId other) {
        return !cuts.contains(Link.between(one, other));
    }

    void setDelay(long nanos) {
        delayNanos = nanos;
    }

    /** Cuts the links between these nodes and all others. Earlier cuts remain. */
    synchronized void separate(Set<NodeId> side, Set<NodeId> others) {
        Set<Link> all = new HashSet<>(cuts);
        for (NodeId one : side) {
            for (NodeId other : others) {
                if (!side.contains(other)) {
                    all.add(Link.between(one, other));
                }
            }
        }
        cuts = Set.copyOf(all);
    }

    /** Repairs all links. */
    synchronized void heal() {
        Set<Link> healed = cuts;
        cuts = Set.of();
        for (Link link : healed) {
            Connection one = connections.get(link.one());
            Connection other = connections.get(link.other());
            if (one != null && other != null) {
                one.meet(other);
            }
        }
    }

    private synchronized void add(Connection connection) {
        for (Connection other : connections.values()) {
            if (isConnected(connection.self, other.self)) {
                connection.meet(other);
            }
        }
        connections.put(connection.self, connection);
    }

    private void deliver(Message message) {
        Connection peer = connections.get(message.to());
        if (peer != null && isConnected(message.from(), message.to())) {
            peer.receive(message);
        }
    }

    private final class Connection implements Transport {
        private final NodeId self;
        private final long incarnation;
        private volatile @Nullable MessageReceiver receiver;

        Connection(NodeId self, long incarnation) {
            this.self = self;
            this.incarnation = incarnation;
        }

        @Override
        public void register(GroupId group, MessageReceiver node) {
            receiver = node;
            add(this);
        }

        /** Reports two nodes to each other. */
        void meet(Connection other) {
            MessageReceiver mine = receiver;
            MessageReceiver others = other.receiver;
            if (mine != null && others != null) {
                mine.peerConnected(other.self, other.incarnation);
                others.peerConnected(self, incarnation);
            }
        }

        void receive(Message message) {
            MessageReceiver node = receiver;
            if (node != null) {
                node.receive(message);
            }
        }

        @Override
        public void send(GroupId group, Message message) {
            if (connections.get(self) != this) {
                return;
            }
            long delay = delayNanos;
            if (delay == 0) {
                deliver(message);
            } else if (!timer.isShutdown()) {
                timer.schedule(() -> deliver(message), delay, TimeUnit.NANOSECONDS);
            }
        }

        /** Has no effect: the network connects all nodes. */
        @Override
        public void members(GroupId group, Membership membership) {}

        @Override
        public void close() {
            connections.remove(self, this);
        }
    }
}
