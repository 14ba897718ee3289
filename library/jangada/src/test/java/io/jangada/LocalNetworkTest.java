package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.RaftNode;
import io.jangada.rig.RealRig;
import io.jangada.rig.StableLeader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
final class LocalNetworkTest {
    @RegisterExtension
    final RealRig rig = RealRig.local().inMemory();

    private RaftNode<?> start(int self) throws IOException {
        return rig.member(self, 3, new Lines()).start();
    }

    @Test
    void nodesInMemoryReplicateCommandsWithoutPorts() throws Exception {
        try (RaftNode<?> first = start(1);
                RaftNode<?> second = start(2);
                RaftNode<?> third = start(3)) {
            StableLeader.await(List.of(first, second, third));
            first.propose("hello".getBytes(StandardCharsets.UTF_8)).get(30, TimeUnit.SECONDS);

            long committed = first.status().appliedIndex();
            for (RaftNode<?> node : List.of(second, third)) {
                assertThat(node.readBarrier().get(30, TimeUnit.SECONDS)).isGreaterThanOrEqualTo(committed);
            }
        }
    }

    /** The election timeouts are longer than the wait for the command, so only a transfer lets it succeed. */
    @Test
    void aLeaderThatIsClosedTransfersItsLeadership() throws Exception {
        try (RaftNode<?> first = start(1);
                RaftNode<?> second = start(2);
                RaftNode<?> third = start(3)) {
            List<RaftNode<?>> nodes = List.of(first, second, third);
            StableLeader.await(nodes);
            int leader = (int) first.status().raft().leader().value() - 1;
            nodes.get(leader).close();
            assertThat(nodes.get((leader + 1) % 3).propose(new byte[1])).succeedsWithin(25, TimeUnit.SECONDS);
        }
    }

    @Test
    void anIdentityCanBeUsedOnlyOnce() throws Exception {
        try (RaftNode<?> node = start(1)) {
            assertThat(node.status().appliedIndex()).isZero();
            assertThatThrownBy(() -> start(1)).hasMessageContaining("already in this network");
        }
    }
}
