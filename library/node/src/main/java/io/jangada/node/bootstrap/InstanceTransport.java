package io.jangada.node.bootstrap;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;

/** The transport of a node, with what the node needs to ask other instances over it. The node takes the two apart. */
public record InstanceTransport(Transport transport, InstanceSetup setup) implements Transport {

    @Override
    public void register(GroupId group, MessageReceiver receiver) {
        transport.register(group, receiver);
    }

    @Override
    public void send(GroupId group, Message message) {
        transport.send(group, message);
    }

    @Override
    public void members(GroupId group, Membership membership) {
        transport.members(group, membership);
    }

    @Override
    public void close() {
        transport.close();
    }
}
