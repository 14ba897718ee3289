package io.jangada.testkit.conformance;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.transport.TransportConfig;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** The transports of one check, whose messages a {@link MessageLedger} verifies. */
final class TransportGroup {
    private static final String HOST = "127.0.0.1";

    private final CheckScope scope;
    private final TransportFixture fixture;
    private final MessageLedger ledger;

    TransportGroup(CheckScope scope, TransportFixture fixture, MessageLedger ledger) {
        this.scope = scope;
        this.fixture = fixture;
        this.ledger = ledger;
    }

    /** Starts a node on a free port, without a membership. */
    Node start(int id) throws IOException {
        return start(NodeId.of(id), freePort(), 100L + id);
    }

    Node start(NodeId id, int port, long incarnation) throws IOException {
        TransportConfig config = TransportConfig.of(
                        new ClusterId(1), id, InetSocketAddress.createUnresolved(HOST, port), Map.of())
                .withIncarnation(incarnation);
        Node node = new Node(id, port, incarnation, scope.own(fixture.open(config)));
        node.register(GroupId.FIRST);
        return node;
    }

    /** Returns a port below those of outgoing connections, which could otherwise take it during a restart. */
    private static int freePort() throws IOException {
        for (int attempt = 1; ; attempt++) {
            int port = ThreadLocalRandom.current().nextInt(10_000, 32_768);
            try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                return socket.getLocalPort();
            } catch (BindException e) {
                if (attempt == 100) {
                    throw e;
                }
            }
        }
    }

    static Membership membership(Node... nodes) {
        Map<NodeId, MemberInfo> members = new HashMap<>();
        for (Node node : nodes) {
            members.put(node.id, MemberInfo.at(HOST + ":" + node.port).withIncarnation(node.incarnation));
        }
        return Membership.ofVoters(members);
    }

    /** Makes the nodes the members of a group. */
    static void connect(GroupId group, Node... nodes) {
        for (Node node : nodes) {
            node.transport.members(group, membership(nodes));
        }
    }

    /** One transport, and the connections that it has reported. */
    final class Node {
        final NodeId id;
        final int port;
        final long incarnation;
        final Transport transport;
        /** The incarnation of each reported connection. */
        final BlockingQueue<Long> connections = new LinkedBlockingQueue<>();
        /** Called before a received message is recorded. */
        volatile Consumer<Message> onMessage = message -> {};

        private Node(NodeId id, int port, long incarnation, Transport transport) {
            this.id = id;
            this.port = port;
            this.incarnation = incarnation;
            this.transport = transport;
        }

        void register(GroupId group) {
            transport.register(group, new MessageReceiver() {
                @Override
                public void receive(Message message) {
                    onMessage.accept(message);
                    ledger.received(id, group, message);
                }

                @Override
                public void peerConnected(NodeId peer, long peerIncarnation) {
                    connections.add(peerIncarnation);
                }

                @Override
                public void notSent(Message message) {
                    ledger.notSent(message);
                }
            });
        }

        Message send(GroupId group, LongFunction<Message> ofTerm) {
            Message message = ledger.record(group, ofTerm);
            transport.send(group, message);
            return message;
        }

        /** Sends messages until one arrives, as the protocol does. The timeout of the check limits this. */
        void deliver(GroupId group, LongFunction<Message> ofTerm) throws InterruptedException {
            List<Message> attempts = new ArrayList<>();
            do {
                attempts.add(send(group, ofTerm));
            } while (!ledger.awaitAny(attempts, 5L * attempts.size()));
        }

        /** Delivers a message to the peer, and one from the peer. */
        void exchange(GroupId group, Node peer) throws InterruptedException {
            deliver(group, term -> new HeartbeatRequest(id, peer.id, term, 1, 0));
            peer.deliver(group, term -> new HeartbeatResponse(peer.id, id, term, 1, 0));
        }

        void stop() throws Exception {
            scope.release(transport);
        }
    }
}
