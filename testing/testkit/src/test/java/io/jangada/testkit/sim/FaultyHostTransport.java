package io.jangada.testkit.sim;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.HostHeartbeat;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.SharedTransport;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Injects a bug into the heartbeats of a host. */
final class FaultyHostTransport implements Transport {
    private final Transport real;
    private final PlantedBug bug;
    /** For each other host, the action that delivers its latest heartbeat again. */
    private final Map<NodeId, Runnable> repetitions = new HashMap<>();
    /** The hosts whose latest table is not acknowledged. */
    private final Set<NodeId> unanswered = new HashSet<>();

    private Membership members = Membership.NONE;

    FaultyHostTransport(Transport real, PlantedBug bug) {
        this.real = real;
        this.bug = bug;
    }

    @Override
    public void register(GroupId group, MessageReceiver receiver) {
        if (!group.equals(SharedTransport.HOST_GROUP)) {
            real.register(group, receiver);
            return;
        }
        AlteringTransport.Change observer = heartbeat -> {
            repetitions.put(heartbeat.from(), () -> receiver.receive(heartbeat));
            if (decode(heartbeat).table() != null) {
                unanswered.add(heartbeat.from());
            }
            return heartbeat;
        };
        new AlteringTransport(real, observer).register(group, receiver);
    }

    @Override
    public void send(GroupId group, Message message) {
        boolean heartbeat = group.equals(SharedTransport.HOST_GROUP);
        if (heartbeat && bug == PlantedBug.HOST_THAT_KEEPS_CONTACT) {
            repetitions.getOrDefault(message.to(), () -> {}).run();
        }
        if (!heartbeat || bug != PlantedBug.WAITING_NODE_NOT_REPORTED || isForMemberOrAnswer(message)) {
            real.send(group, message);
        }
    }

    private boolean isForMemberOrAnswer(Message heartbeat) {
        return unanswered.remove(heartbeat.to())
                || decode(heartbeat).acknowledged() == 0
                || members.isMember(heartbeat.to());
    }

    private static HostHeartbeat decode(Message heartbeat) {
        return (HostHeartbeat) ExtensionCodec.decode(heartbeat);
    }

    @Override
    public void unregister(GroupId group) {
        real.unregister(group);
    }

    @Override
    public void members(GroupId group, Membership membership) {
        members = membership;
        real.members(group, membership);
    }

    @Override
    public void close() {
        real.close();
    }
}
