package io.jangada.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.node.OlderRelease;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OlderReleaseTest {
    private static final GroupId GROUP = new GroupId(2);
    private static final NodeId LEADER = NodeId.of(1);
    private static final NodeId FOLLOWER = NodeId.of(2);

    private final List<Message> sent = new ArrayList<>();

    private final Transport older = new OlderRelease(new Transport() {
        @Override
        public void register(GroupId group, MessageReceiver receiver) {}

        @Override
        public void unregister(GroupId group) {}

        @Override
        public void send(GroupId group, Message message) {
            sent.add(message);
        }

        @Override
        public void members(GroupId group, Membership membership) {}

        @Override
        public void close() {}
    });

    /** Without the rejection, the leader never learns the higher term, and the follower never catches up. */
    @Test
    void passesTheRejectionOfAnOldTermButNoQuestionForTheCommit() {
        Message heartbeat = new HeartbeatRequest(LEADER, FOLLOWER, 3, 25, 30);
        Message question = new HeartbeatResponse(FOLLOWER, LEADER, 3, 0, 31);
        Message rejection = new HeartbeatResponse(FOLLOWER, LEADER, 4, 0, 31);
        List.of(heartbeat, question, rejection).forEach(message -> older.send(GROUP, message));
        assertThat(sent).containsExactly(heartbeat, rejection);
    }
}
