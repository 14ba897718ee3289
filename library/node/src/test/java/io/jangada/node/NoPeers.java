package io.jangada.node;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;

/** A transport that reaches no other node. */
public final class NoPeers implements Transport {
    @Override
    public void register(GroupId id, MessageReceiver receiver) {}

    @Override
    public void send(GroupId id, Message message) {}

    @Override
    public void members(GroupId id, Membership current) {}

    @Override
    public void close() {}
}
