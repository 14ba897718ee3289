package io.jangada.testkit.cluster;

import io.jangada.api.StateMachine;
import io.jangada.testkit.state.StateDifferences;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** Compares the states of all running nodes while no command is committed. */
final class ReplicaComparison<R, M extends StateMachine<R>> {
    private final TestCluster<R, M> cluster;
    private final Function<? super M, SortedMap<String, String>> stateText;

    ReplicaComparison(TestCluster<R, M> cluster, Function<? super M, SortedMap<String, String>> stateText) {
        this.cluster = cluster;
        this.stateText = stateText;
    }

    /**
     * Returns a line for each difference; empty if the states are equal. Begins again if a command was committed in the
     * meantime.
     *
     * @throws IllegalStateException if commands are still committed at this time of {@link System#nanoTime}
     */
    String differences(long untilNanos) {
        while (untilNanos - System.nanoTime() > 0) {
            long before = commitIndex();
            SortedMap<String, SortedMap<String, String>> states = new TreeMap<>();
            for (TestNode<R, M> node : cluster.nodes()) {
                if (node.isRunning()) {
                    states.put(node.toString(), node.query(stateText));
                }
            }
            String differences = String.join("\n  ", StateDifferences.between(states));
            if (differences.isEmpty() || commitIndex() == before) {
                return differences;
            }
        }
        throw new IllegalStateException(
                "Cannot compare the replicas: commands arrive all the time. Stop them before the comparison");
    }

    private long commitIndex() {
        return cluster.leader().raft().status().raft().commitIndex();
    }
}
