package io.jangada.testkit.sim;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerFeature;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Changes or drops received messages. */
record AlteringTransport(Transport real, Change change) implements Transport {

    /** Returns the message to deliver instead, or null for none. */
    interface Change {
        @Nullable
        Message apply(Message sent);
    }

    @Override
    public void register(GroupId group, MessageReceiver receiver) {
        real.register(group, new MessageReceiver() {
            @Override
            public void receive(Message message) {
                Message changed = change.apply(message);
                if (changed != null) {
                    receiver.receive(changed);
                }
            }

            @Override
            public void peerConnected(NodeId peer, long incarnation) {
                receiver.peerConnected(peer, incarnation);
            }

            @Override
            public void peerConnected(NodeId peer, long incarnation, Set<PeerFeature> features) {
                receiver.peerConnected(peer, incarnation, features);
            }
        });
    }

    @Override
    public void send(GroupId group, Message message) {
        real.send(group, message);
    }

    @Override
    public void close() {
        real.close();
    }

    @Override
    public void members(GroupId group, Membership membership) {
        real.members(group, membership);
    }
}
