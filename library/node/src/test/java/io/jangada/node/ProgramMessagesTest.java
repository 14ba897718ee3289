package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.core.replication.Notices;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

class ProgramMessagesTest {
    @Test
    void aBusySenderGetsSeveralReceiptsInEachSecond() {
        Group group = new Group(Group.Setup.of(3));
        LocalNode<String> leader = group.elect();
        LocalNode<String> follower = group.followerOf(leader);
        List<byte[]> received = new ArrayList<>();
        leader.link((_, message) -> received.add(message));
        BiConsumer<NodeId, byte[]> sender = follower.link((_, message) -> received.add(message));
        List<NodeId> receipts = new ArrayList<>();
        group.lost = message -> {
            if (Notices.decode(message) instanceof Notice.Program(List<byte[]> messages) && messages.isEmpty()) {
                receipts.add(message.to());
            }
            return false;
        };

        for (int i = 0; i < 100; i++) {
            sender.accept(Group.idOf(leader), new byte[1]);
            group.pass(10);
        }

        assertThat(received).hasSize(100);
        assertThat(receipts).containsOnly(Group.idOf(follower)).hasSizeBetween(2, 5);
    }
}
