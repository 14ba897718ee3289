package io.jangada;

import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.core.config.Timing;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A leader whose state machine is blocked transfers the leadership, and gets it back only when it works. */
@Timeout(120)
class BlockedLeaderTest {
    private static final long TIMEOUT_MILLIS = 200;

    @RegisterExtension
    final RealRig rig = RealRig.local().inMemory();

    private final CompletableFuture<Boolean> gate = new CompletableFuture<>();
    private final List<Count> machines = List.of(new Count(), new Count(), new Count());
    private final List<RaftNode<String>> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        gate.complete(true);
    }

    /** Makes the first node the leader by its priority, and blocks it in a command. */
    private RaftNode<String> startAndBlock() throws Exception {
        Map<NodeId, MemberInfo> members = new TreeMap<>();
        for (int id = 1; id <= 3; id++) {
            members.put(NodeId.of(id), new MemberInfo(rig.address(id), id == 1 ? 5 : 0, 0));
        }
        for (int id = 1; id <= 3; id++) {
            nodes.add(rig.start(rig.node(id, machines.get(id - 1))
                    .membership(Membership.ofVoters(members))
                    .timing(Timing.ofMillis(10, TIMEOUT_MILLIS / 2, TIMEOUT_MILLIS))));
        }
        RaftNode<String> first = nodes.get(0);
        machines.get(0).gate = gate;
        while (gate.getNumberOfDependents() == 0) {
            // An earlier command can block the node after it has lost the leadership, which then does not return.
            until(() -> first.status().raft().leads() || gate.getNumberOfDependents() > 0);
            CompletableFuture<String> _ = first.propose(new byte[1]);
            Thread.sleep(TIMEOUT_MILLIS);
        }
        return first;
    }

    @Test
    void theLeadershipLeavesAndReturnsWhenTheStateMachineWorks() throws Exception {
        RaftNode<String> first = startAndBlock();
        // Without the report of the applied index, the higher priority would win after four timeouts.
        long since = System.nanoTime();
        while (System.nanoTime() - since < 8 * TIMEOUT_MILLIS * 1_000_000) {
            since = first.status().raft().leads() ? System.nanoTime() : since;
            Thread.sleep(1);
        }
        gate.complete(true);
        until(() -> first.status().raft().leads());
        assertThat(first.status().appliedIndex()).isGreaterThan(1);
    }
}
