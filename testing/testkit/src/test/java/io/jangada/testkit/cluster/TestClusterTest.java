package io.jangada.testkit.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.NodeStatus;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.error.RaftException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests a small state machine on a {@link TestCluster}, as users do. */
@Timeout(120)
final class TestClusterTest {
    /** A list of words with snapshots. The result of a command is the new size. */
    private static final class Words implements StateMachine<Integer> {
        private final List<String> words = new ArrayList<>();
        private int restored;

        @Override
        public Integer apply(long index, long term, byte[] command) {
            String word = new String(command, StandardCharsets.UTF_8);
            if (word.equals("crash")) {
                throw new IllegalArgumentException("cannot apply " + word);
            }
            words.add(word);
            return words.size();
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            byte[] text = String.join(" ", words).getBytes(StandardCharsets.UTF_8);
            return Optional.of(new StateSnapshot() {
                @Override
                public void writeTo(OutputStream out) throws IOException {
                    out.write(text);
                }

                @Override
                public void close() {}
            });
        }

        @Override
        public void restore(long index, long term, InputStream state) throws IOException {
            words.clear();
            words.addAll(List.of(new String(state.readAllBytes(), StandardCharsets.UTF_8).split(" ")));
            restored++;
        }

        List<String> words() {
            return List.copyOf(words);
        }
    }

    @Test
    void everyNodeAcceptsCommandsAndHasTheSameState() {
        try (TestCluster<Integer, Words> cluster = TestCluster.of(3, Words::new)) {
            for (TestNode<Integer, Words> node : cluster.nodes()) {
                assertThat(node.propose("word" + node.number())).isEqualTo(node.number());
            }
            assertThat(cluster.read(Words::words)).containsExactly("word1", "word2", "word3");
            assertThat(cluster.follower().leads()).isFalse();
            cluster.assertReplicasEqual();
        }
    }

    @Test
    void acknowledgedCommandsSurvivePowerFailures() {
        try (TestCluster<Integer, Words> cluster = TestCluster.of(3, Words::new)) {
            for (int i = 1; i <= 3; i++) {
                TestNode<Integer, Words> leader = cluster.leader();
                assertThat(cluster.propose("a" + i)).isEqualTo(2 * i - 1);
                leader.kill();
                assertThat(leader.isRunning()).isFalse();
                assertThatThrownBy(leader::raft).hasMessageContaining("restart()");
                assertThat(cluster.propose("b" + i)).isEqualTo(2 * i);
                leader.restart();
            }
            cluster.nodes().forEach(TestNode::kill);
            cluster.nodes().forEach(TestNode::restart);
            assertThat(cluster.read(Words::words)).containsExactly("a1", "b1", "a2", "b2", "a3", "b3");
            cluster.assertReplicasEqual();
        }
    }

    @Test
    void onlyTheMajorityOfAPartitionAcceptsCommands() {
        try (TestCluster<Integer, Words> cluster = TestCluster.of(3, Words::new)) {
            TestNode<Integer, Words> old = cluster.leader();
            old.isolate();
            assertThat(cluster.leader()).isNotSameAs(old);
            assertThat(cluster.propose("majority")).isEqualTo(1);
            assertThatThrownBy(() -> old.propose("minority"))
                    .isInstanceOf(RaftException.class)
                    .satisfies(failure -> assertThat(failure.getSuppressed()[0])
                            .isInstanceOf(ClusterReport.class)
                            .hasMessageContaining("links cut around [" + old.number() + "]"));
            assertThat(old.readLocally(Words::words)).isEmpty();
            assertThatThrownBy(cluster::assertReplicasEqual).hasMessageContaining("heal()");
            cluster.heal();
            assertThat(old.read(Words::words)).containsExactly("majority");
            cluster.assertReplicasEqual();
        }
    }

    @Test
    void snapshotsAreRestoredAndSentToNodesThatLagBehind() {
        try (TestCluster<Integer, Words> cluster = TestCluster.of(3, Words::new)) {
            TestNode<Integer, Words> late = cluster.follower();
            late.kill();
            assertThat(cluster.propose("early")).isEqualTo(1);
            for (TestNode<Integer, Words> node : cluster.nodes()) {
                if (node != late) {
                    assertThat(node.read(Words::words)).hasSize(1);
                    node.takeSnapshot();
                }
            }
            late.restart();
            TestNode<Integer, Words> added = cluster.addNode();
            assertThat(added.number()).isEqualTo(4);
            late.verify(words -> assertThat(words.restored).isEqualTo(1));
            added.verify(words -> assertThat(words.restored).isEqualTo(1));
            cluster.removeNode(1);
            assertThat(cluster.nodes()).hasSize(3);
            assertThat(cluster.propose("late")).isEqualTo(2);
            cluster.assertReplicasEqual(Words::words);
        }
    }

    @Test
    void slowDisksAndNetworksDelayCommands() {
        try (TestCluster<Integer, Words> cluster = TestCluster.of(2, Words::new)) {
            assertThat(cluster.propose("fast")).isEqualTo(1);
            cluster.setNetworkDelay(Duration.ofMillis(40));
            long start = System.nanoTime();
            assertThat(cluster.propose("slow")).isEqualTo(2);
            assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(80_000_000);
            cluster.setNetworkDelay(Duration.ZERO);
            cluster.follower().setDiskDelay(Duration.ofMillis(70));
            start = System.nanoTime();
            assertThat(cluster.propose("slower")).isEqualTo(3);
            assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(70_000_000);
        }
    }

    /** Counts the commands that its own node has proposed, so all replicas differ. */
    private static final class Unequal implements StateMachine<Integer> {
        private final int node;
        private int sum;

        Unequal(int node) {
            this.node = node;
        }

        @Override
        public Integer apply(long index, long term, byte[] command) {
            sum += node;
            return sum;
        }
    }

    @Test
    void aFailureShowsTheDifferencesAndWhatTheClusterDid() {
        try (TestCluster<Integer, Unequal> cluster = TestCluster.ofNumbered(2, Unequal::new)) {
            assertThat(cluster.node(2).propose("x")).isEqualTo(2);
            assertThatThrownBy(() -> cluster.assertReplicasEqual(state -> state.sum))
                    .isInstanceOf(AssertionError.class)
                    .hasMessage("the replicas differ:\n  1 on node 1; 2 on node 2")
                    .satisfies(failure ->
                            assertThat(failure.getSuppressed()[0]).hasMessageContaining("node 2: propose \"x\" -> 2"));
            assertThatThrownBy(cluster::assertReplicasEqual)
                    .hasMessage("the replicas differ:\n  node: 1 on node 1; 2 on node 2\n"
                            + "  sum: 1 on node 1; 2 on node 2");
        }
    }

    @Test
    void aFailedAssertionShowsWhatTheClusterDid() {
        try (TestCluster<Integer, Words> cluster = TestCluster.of(1, Words::new)) {
            assertThat(cluster.propose("word")).isEqualTo(1);
            assertThatThrownBy(() ->
                            cluster.verify(words -> assertThat(words.words()).isEmpty()))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("\"word\"")
                    .satisfies(failure -> assertThat(failure.getSuppressed()[0]).hasMessageContaining("propose"));
        }
    }

    @Test
    void anExceptionOfTheStateMachineIsReported() {
        try (TestCluster<Integer, Words> cluster = TestCluster.of(1, Words::new)) {
            CompletableFuture<Boolean> failed = new CompletableFuture<>();
            cluster.node(1).raft().onStatusChange(status -> {
                if (status.health() == NodeStatus.Health.FAILED) {
                    failed.complete(true);
                }
            });
            assertThatThrownBy(() -> cluster.propose("crash")).isInstanceOf(RaftException.class);
            assertThat(failed.join()).isTrue();
            assertThatThrownBy(() -> cluster.propose("next"))
                    .hasMessageContaining("nodes have failed")
                    .hasRootCauseMessage("cannot apply crash");
            assertThatThrownBy(() -> cluster.node(1).propose("next")).isInstanceOf(RaftException.class);
        }
    }

    @Test
    void badArgumentsAreRejected() {
        assertThatThrownBy(() -> TestCluster.of(0, Words::new)).hasMessageContaining("at least 1 node");
        try (TestCluster<Integer, Words> cluster = TestCluster.of(1, Words::new)) {
            assertThatThrownBy(() -> cluster.node(2)).hasMessageContaining("[node 1]");
            assertThatThrownBy(() -> cluster.node(1).restart()).hasMessageContaining("kill()");
        }
    }
}
