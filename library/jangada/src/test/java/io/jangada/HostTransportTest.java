package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HostTransportTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final NodeId PEER = NodeId.of(2);

    private final List<MessageReceiver> receivers = new ArrayList<>();
    private final List<Message> received = new ArrayList<>();

    /** A custom transport that returns each message to its sender. */
    private final class Echo implements Transport, MessageReceiver {
        @Override
        public void register(GroupId group, MessageReceiver receiver) {
            receivers.add(receiver);
        }

        @Override
        public void send(GroupId group, Message message) {
            receivers.get(0).receive(message);
        }

        @Override
        public void receive(Message message) {
            received.add(ReplicaMessage.unwrap(message));
        }

        @Override
        public void peerConnected(NodeId peer, long incarnation) {}

        @Override
        public void members(GroupId group, Membership membership) {}

        @Override
        public void close() {}
    }

    @Test
    void aReturnedReplicaReportsItsAppliedIndex() {
        HostTransport transport = new HostTransport(new Echo(), true);
        transport.register(GroupId.FIRST, new Echo());
        HeartbeatResponse report = new HeartbeatResponse(SELF, PEER, 3, 4, 9, 7, 100);

        transport.send(GroupId.FIRST, new ReplicaMessage(report, 5, 6));

        assertThat(received).containsExactly(report);
    }
}
