package io.jangada.examples;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.core.config.Timing;
import java.util.List;

/** Makes node 2 the leader, also on a busy machine. A command without a session can fail during an election. */
final class FixedLeader {
    static final int ID = 2;

    private static final Timing PATIENT = Timing.ofMillis(50, 4_000, 6_000);
    private static final Timing QUICK = Timing.ofMillis(50, 200, 400);

    private FixedLeader() {}

    /** Returns the timing for the start of a node. */
    static Timing timingOf(int id) {
        return id == ID ? QUICK : PATIENT;
    }

    /** Waits for the election, and raises the timeouts of the leader. The list starts with node 1. */
    static void await(List<? extends RaftNode<?>> nodes) {
        RaftNode<?> leader = nodes.get(ID - 1);
        leader.readBarrier().join();
        leader.reconfigure(settings -> settings.withTiming(PATIENT));
        nodes.forEach(node -> node.readBarrier().join());
    }

    /** Closes the leader last, and with short timeouts, because it waits one of them for a successor. */
    static void close(List<? extends RaftNode<?>> nodes) {
        nodes.stream().filter(node -> !node.status().raft().leads()).forEach(RaftNode::close);
        for (RaftNode<?> node : nodes) {
            if (node.status().health() == NodeStatus.Health.RUNNING
                    && node.settings().timing().equals(PATIENT)) {
                node.reconfigure(settings -> settings.withTiming(QUICK));
            }
            node.close();
        }
    }
}
