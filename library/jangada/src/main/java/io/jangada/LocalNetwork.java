package io.jangada;

import io.jangada.api.GroupId;
import io.jangada.api.internal.Addresses;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Connects nodes of one cluster that run in the same JVM, without ports. Pass the same network to
 * {@link Jangada#network} of each node. Messages arrive in order, and none is lost while both nodes run.
 *
 * <p>Thread-safe. A network has no threads and needs no closing.
 */
public final class LocalNetwork {
    private final Map<NodeId, Connection> connections = new ConcurrentHashMap<>();

    /** Connects a node until it closes the result. */
    Transport connect(NodeId self, long incarnation, String address) {
        Connection connection = new Connection(self, incarnation, address);
        if (connections.putIfAbsent(self, connection) != null) {
            throw new IllegalStateException(
                    "Node " + self + " is already in this network. Close it first, or use another identity");
        }
        return connection;
    }

    private final class Connection implements Transport {
        private final NodeId self;
        private final long incarnation;
        private final String ownAddress;
        private final Map<GroupId, MessageReceiver> receivers = new ConcurrentHashMap<>();

        Connection(NodeId self, long incarnation, String ownAddress) {
            this.ownAddress = ownAddress;
            this.self = self;
            this.incarnation = incarnation;
        }

        /** Reports the new node and the nodes that registered before to each other, once for each pair. */
        @Override
        public void register(GroupId group, MessageReceiver receiver) {
            synchronized (connections) {
                receivers.put(group, receiver);
                for (Connection other : connections.values()) {
                    MessageReceiver peer = other.receivers.get(group);
                    if (other != this && peer != null) {
                        receiver.peerConnected(other.self, other.incarnation);
                        peer.peerConnected(self, incarnation);
                    }
                }
            }
        }

        @Override
        public void unregister(GroupId group) {
            receivers.remove(group);
        }

        @Override
        public void send(GroupId group, Message message) {
            Connection peer = connections.get(message.to());
            MessageReceiver receiver = peer == null ? null : peer.receivers.get(group);
            if (receiver != null && connections.get(self) == this) {
                receiver.receive(message);
                return;
            }
            MessageReceiver own = receivers.get(group);
            if (own != null) {
                own.notSent(message);
            }
        }

        @Override
        public CompletableFuture<byte[]> ask(GroupId group, String address, byte[] question) {
            for (Connection other : connections.values()) {
                MessageReceiver receiver = other.receivers.get(group);
                if (receiver != null && Addresses.same(other.ownAddress, address)) {
                    // A node that is closed meanwhile does not answer.
                    return receiver.answer(question).orTimeout(3, TimeUnit.SECONDS);
                }
            }
            return CompletableFuture.failedFuture(new IOException("it is not in the network"));
        }

        /** Has no effect: all nodes in the network are connected, and the protocol ignores those of other groups. */
        @Override
        public void members(GroupId group, Membership membership) {}

        @Override
        public void close() {
            connections.remove(self, this);
        }
    }
}
