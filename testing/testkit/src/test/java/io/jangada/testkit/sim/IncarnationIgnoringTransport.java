package io.jangada.testkit.sim;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;

/** A transport that accepts every node under its ID, whatever its incarnation. */
final class IncarnationIgnoringTransport implements Transport {
    private final Transport real;
    private Membership known = Membership.NONE;

    IncarnationIgnoringTransport(Transport real) {
        this.real = real;
    }

    @Override
    public void register(GroupId group, MessageReceiver receiver) {
        real.register(group, new MessageReceiver() {
            @Override
            public void receive(Message message) {
                receiver.receive(message);
            }

            @Override
            public void peerConnected(NodeId peer, long incarnation) {
                long expected = known.infoOf(peer).incarnation();
                receiver.peerConnected(peer, expected == 0 ? incarnation : expected);
            }
        });
    }

    @Override
    public void send(GroupId group, Message message) {
        real.send(group, message);
    }

    @Override
    public void members(GroupId group, Membership membership) {
        // Without the membership, the network cannot compare incarnations.
        known = membership;
    }

    @Override
    public void close() {
        real.close();
    }
}
