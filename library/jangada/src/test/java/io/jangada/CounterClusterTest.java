package io.jangada;

import static io.jangada.rig.Outcomes.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ClusterId;
import io.jangada.api.MetricsListener;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.rig.RealRig;
import io.jangada.rig.StableLeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(120)
class CounterClusterTest {
    private static final class Counter implements StateMachine<Long> {
        private long value;

        @Override
        public Long apply(long index, long term, byte[] command) {
            value += ByteBuffer.wrap(command).getLong();
            return value;
        }
    }

    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private final List<Counter> counters = new ArrayList<>();
    private final List<RaftNode<Long>> nodes = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        for (int i = 0; i < 3; i++) {
            counters.add(new Counter());
            nodes.add(startNode(i, new ClusterId(7)));
        }
        StableLeader.await(nodes);
    }

    private RaftNode<Long> startNode(int i, ClusterId cluster) throws IOException {
        return rig.start(rig.member(i + 1, 3, counters.get(i)).cluster(cluster));
    }

    private static byte[] add(long amount) {
        return ByteBuffer.allocate(8).putLong(amount).array();
    }

    @Test
    void everyNodeAcceptsCommandsAndReads() throws Exception {
        for (int i = 0; i < 30; i++) {
            assertThat(get(nodes.get(i % 3).propose(add(1)))).isEqualTo(i + 1);
        }
        for (int i = 0; i < 3; i++) {
            Counter counter = counters.get(i);
            assertThat(get(nodes.get(i).read(() -> counter.value))).isEqualTo(30);
        }
    }

    @Test
    void aListenerGetsTheTrafficOfTheTransport() throws Exception {
        CompletableFuture<List<Long>> totals = new CompletableFuture<>();
        get(nodes.get(0).propose(add(1)));
        get(nodes.get(0).propose(add(1)));
        nodes.get(0).addMetricsListener(new MetricsListener() {
            @Override
            public void trafficMeasured(long sentBytes, long receivedBytes, long dropped, long decodingNanos) {
                totals.complete(List.of(sentBytes, receivedBytes, decodingNanos));
            }
        });
        assertThat(get(totals)).allMatch(total -> total > 0);
    }

    @Test
    void aRestartedNodeRestoresItsStateFromTheLogAndCatchesUp() throws Exception {
        get(nodes.get(0).propose(add(5)));
        int stopped = nodes.get(0).status().raft().leads() ? 1 : 0;
        nodes.get(stopped).close();
        int other = (stopped + 1) % 3;
        for (int i = 0; i < 100; i++) {
            get(nodes.get(other).propose(add(1)));
        }
        counters.set(stopped, new Counter());
        nodes.set(stopped, startNode(stopped, new ClusterId(7)));
        Counter restarted = counters.get(stopped);
        assertThat(get(nodes.get(stopped).read(() -> restarted.value))).isEqualTo(105);
    }

    @Test
    void theStateSurvivesARestartOfAllNodes() throws Exception {
        for (int i = 0; i < 20; i++) {
            get(nodes.get(0).propose(add(1)));
        }
        rig.stopAll();
        for (int i = 0; i < 3; i++) {
            counters.set(i, new Counter());
            nodes.set(i, startNode(i, new ClusterId(7)));
        }
        Counter first = counters.get(0);
        assertThat(get(nodes.get(0).read(() -> first.value))).isEqualTo(20);
    }

    @Test
    void aFolderOfAnotherClusterIsRejected() {
        nodes.get(2).close();
        assertThatThrownBy(() -> startNode(2, new ClusterId(8)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(rig.path("n3").toString());
    }

    @Test
    void closingInACallbackFailsAndTheNodeContinues() throws Exception {
        RaftNode<Long> node = nodes.get(0);
        CompletableFuture<Boolean> closing = node.read(() -> {
            node.close();
            return true;
        });
        assertThatThrownBy(() -> get(closing)).hasRootCauseInstanceOf(IllegalStateException.class);
        assertThat(get(node.propose(add(3)))).isEqualTo(3);
    }

    @Test
    void aClosedNodeHasTheStatusClosed() {
        nodes.get(2).close();
        assertThat(nodes.get(2).status().health()).isEqualTo(NodeStatus.Health.CLOSED);
    }
}
