package io.jangada.contract;

import static io.jangada.rig.Outcomes.idOf;

import io.jangada.TransportFactory;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.transport.TransportConfig;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/** A custom transport in memory that can cut a node off. It loses the messages of that node without a notice. */
final class CuttableNetwork implements TransportFactory {
    private final Map<NodeId, Endpoint> endpoints = new ConcurrentHashMap<>();
    private final UnaryOperator<Message> wire;
    private volatile NodeId isolated = NodeId.NONE;

    CuttableNetwork() {
        this(message -> message);
    }

    /** Creates a network that passes each message through this function. */
    CuttableNetwork(UnaryOperator<Message> wire) {
        this.wire = wire;
    }

    void isolate(RaftNode<?> node) {
        isolated = idOf(node);
    }

    synchronized void heal() {
        Endpoint returned = endpoints.get(isolated);
        isolated = NodeId.NONE;
        if (returned != null) {
            connect(returned);
        }
    }

    private synchronized void connect(Endpoint added) {
        endpoints.put(added.config().self(), added);
        for (Endpoint other : endpoints.values()) {
            if (!other.equals(added)) {
                other.meet(added);
                added.meet(other);
            }
        }
    }

    private record Endpoint(TransportConfig config, MessageReceiver receiver) {
        void meet(Endpoint peer) {
            receiver.peerConnected(peer.config.self(), peer.config.incarnation());
        }
    }

    @Override
    public Transport open(TransportConfig config) {
        return new Transport() {
            @Override
            public void register(GroupId group, MessageReceiver receiver) {
                connect(new Endpoint(config, receiver));
            }

            @Override
            public void send(GroupId group, Message message) {
                Endpoint peer = endpoints.get(message.to());
                if (peer != null && !isolated.equals(config.self()) && !isolated.equals(message.to())) {
                    peer.receiver().receive(wire.apply(message));
                }
            }

            @Override
            public void members(GroupId group, Membership membership) {}

            @Override
            public void close() {
                endpoints.remove(config.self());
            }
        };
    }
}
