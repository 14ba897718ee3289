package io.jangada.node;

import static io.jangada.node.Group.idOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.ReadLevel;
import io.jangada.core.config.Options;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A lease depends on the promise of followers not to vote, even if a follower was paused. */
class PausedFollowerTest {
    private final Group group =
            new Group(new Group.Setup(3, Options.DEFAULT.withLeaseReads(true), SnapshotPolicy.ON_REQUEST));
    private final LocalNode<String> leader = group.elect();
    private final NodeId old = idOf(leader);
    private final NodeId paused = others().get(0);
    private final NodeId rival = others().get(1);

    private List<NodeId> others() {
        return group.nodes.keySet().stream()
                .filter(id -> !id.equals(old))
                .sorted()
                .toList();
    }

    private boolean isBetweenOldAndRival(Message message) {
        return List.of(old, rival).containsAll(List.of(message.from(), message.to()));
    }

    /**
     * The thread of a follower reads the clock, and the process is paused. Afterwards, it takes a heartbeat that was
     * sent during the pause. Its promise must begin with the heartbeat, not with the time that the thread read.
     */
    @Test
    void thePromiseBeginsWhenTheHeartbeatIsTaken() {
        group.pass(200);
        long lookedAtNanos = group.nowNanos;
        group.paused.add(paused);
        group.lost = this::isBetweenOldAndRival;
        while (group.node(rival.value()).status().raft().role() != RoleName.PRE_CANDIDATE) {
            group.pass(10);
        }
        group.node(paused.value()).workers().forEach(worker -> worker.runOnce(lookedAtNanos));
        group.paused.clear();
        // The leader receives the answer to its heartbeat, and nothing after it.
        group.settle();
        group.lost = message -> false;
        group.cutOff.add(old);

        CompletableFuture<List<String>> read =
                leader.read(ReadLevel.LEASE, () -> List.copyOf(group.machine(old).applied));
        group.settle();
        assertThat(read).as("the leader has a lease").isCompletedWithValue(List.of());
        for (int i = 0; i < 40; i++) {
            group.pass(10);
            assertThat(group.node(rival.value()).status().raft().leads())
                    .as("%d ms after the heartbeat", 10 * (i + 1))
                    .isFalse();
        }
        assertThat(group.elect()).as("when the promise is over").isNotSameAs(leader);
    }
}
