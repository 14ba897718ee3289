package io.jangada.testkit.sim.node;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.SharedTransport;
import io.jangada.transport.PeerFrames;
import java.io.IOException;
import java.io.UncheckedIOException;

/** The transport of a host that reports the messages of its further groups to their checkers. */
record ObservedGroups(SimHost host, Transport network) implements Transport {
    /** The id of a {@link ForwardRequest} that contains a message of a returned replica. */
    private static final long NESTED_ID = -2;

    /** Returns the message of the protocol in a message of a host. */
    static Message contentOf(Message message) {
        if (message instanceof ForwardRequest nest && nest.term() == 0 && nest.requestId() == NESTED_ID) {
            try {
                return ReplicaMessage.unwrap(PeerFrames.decode(nest.from(), nest.to(), nest.command()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return message;
    }

    @Override
    public void send(GroupId group, Message message) {
        GroupOnHost replica = host.replicaOf(group);
        if (replica != null) {
            replica.sent(contentOf(message));
        }
        network.send(group, message);
    }

    @Override
    public void register(GroupId group, MessageReceiver receiver) {
        GroupOnHost replica = host.replicaOf(group);
        network.register(group, replica == null ? receiver : new Receiver(replica, receiver));
    }

    @Override
    public void unregister(GroupId group) {
        network.unregister(group);
    }

    @Override
    public void members(GroupId group, Membership membership) {
        host.addresses().put(group, membership);
        if (group.equals(SharedTransport.HOST_GROUP)) {
            network.members(group, membership);
        }
    }

    @Override
    public void close() {
        network.close();
    }

    /** The receiver of a further group. */
    record Receiver(GroupOnHost replica, MessageReceiver receiver) implements MessageReceiver {
        @Override
        public void receive(Message message) {
            replica.received(contentOf(message));
            receiver.receive(message);
        }

        @Override
        public void notSent(Message message) {
            receiver.notSent(message);
        }

        @Override
        public void peerConnected(NodeId peer, long incarnation) {
            receiver.peerConnected(peer, incarnation);
        }
    }
}
