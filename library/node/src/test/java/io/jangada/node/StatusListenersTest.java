package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeStatus;
import io.jangada.api.NodeStatus.Health;
import io.jangada.api.spi.Clock;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Each status listener gets the changes in order and ends with the current status. */
class StatusListenersTest {
    private static final NodeId FIRST = NodeId.of(1);

    private final Group group = new Group(3, true);
    private final LocalNode<String> leader = group.elect();
    private final List<NodeStatus> seen = new ArrayList<>();

    private NodeStatus last() {
        return seen.get(seen.size() - 1);
    }

    @Test
    void aListenerLearnsThatTheNodeIsClosed() {
        leader.onStatusChange(seen::add);
        group.settle();
        leader.close();
        assertThat(leader.propose(Group.bytes("late"))).isCompletedExceptionally();
        assertThat(seen).map(NodeStatus::health).containsExactly(Health.RUNNING, Health.CLOSED);
    }

    @Test
    void aListenerOfAClosedNodeGetsItsStatus() {
        leader.close();
        leader.onStatusChange(seen::add);
        assertThat(seen).map(NodeStatus::health).containsExactly(Health.CLOSED);
    }

    @Test
    void aListenerLearnsOfARemovalThatChangesNothingElse() {
        for (NodeId node : group.membership.members()) {
            group.incarnations.put(node, 100 + node.value());
            group.restart(node);
        }
        group.connectAll();
        LocalNode<String> next = group.elect();
        group.pass(200);
        NodeId id = group.followerOf(next).status().raft().self();
        MembershipChange removal = MembershipChange.of(new MembershipStep.Remove(id));
        CompletableFuture<?> change = next.changeMembership(removal, Duration.ofSeconds(5));
        group.pass(3_000);
        assertThat(change).isCompleted();
        group.restart(id).onStatusChange(seen::add);
        group.connectAll();
        group.pass(5_000);
        assertThat(last().removed()).isTrue();
    }

    /** The applier runs as soon as it has work, like a thread that interrupts the loop in the middle of a step. */
    @Test
    void theStatusShowsAChangeBeforeItsFutureCompletes() {
        Worker applier = leader.workers().stream()
                .filter(worker -> worker.roleName().equals("apply"))
                .findFirst()
                .orElseThrow();
        applier.onWork(() -> applier.runOnce(group.nowNanos));
        NodeId id = group.followerOf(leader).status().raft().self();
        CompletableFuture<NodeStatus> after = leader.changeMembership(
                        MembershipChange.of(new MembershipStep.Remove(id)), Duration.ofSeconds(5))
                .thenApply(changed -> leader.status());
        group.pass(1_000);
        assertThat(after).isCompleted();
        assertThat(after.join().raft().currentMembership().isMember(id)).isFalse();
        assertThat(after.join().raft().commitIndex())
                .isGreaterThanOrEqualTo(after.join().raft().membership().index());
    }

    /** The background worker reads the log for followers, so it stops when the disk hangs. */
    @Test
    void aListenerDoesNotDependOnTheDisk() {
        leader.onStatusChange(seen::add);
        CompletableFuture<Void> ended = leader.stepDown();
        leader.workers().get(0).runOnce(group.nowNanos);
        assertThat(ended).isCompleted();
        assertThat(seen).map(status -> status.raft().leads()).containsExactly(true, false);
    }

    /** Uses real threads. Each round adds listeners while the node is elected. */
    @Test
    void aListenerThatIsAddedDuringAChangeDoesNotMissIt() throws Exception {
        NodeConfig config = NodeConfig.of(RaftConfig.of(FIRST, Membership.ofVoters(FIRST)))
                .withRequestTimeout(Duration.ofMinutes(1));
        for (int round = 0; round < 30; round++) {
            LocalNode.Ports ports = new LocalNode.Ports(new MemoryStorage(), new NoPeers(), Clock.SYSTEM);
            List<List<NodeStatus>> all = new ArrayList<>();
            try (LocalNode<String> node = LocalNode.assemble(config, ports, new Group.RecordingMachine(), round)
                    .start()) {
                do {
                    List<NodeStatus> statuses = new ArrayList<>();
                    all.add(statuses);
                    node.onStatusChange(statuses::add);
                } while (!node.status().raft().leads() && all.size() < 2_000);
                assertThat(node.readBarrier().get(30, TimeUnit.SECONDS)).isPositive();
            }
            assertThat(all).allSatisfy(statuses -> {
                assertThat(statuses).map(status -> status.raft().term()).isSorted();
                assertThat(statuses).map(NodeStatus::appliedIndex).isSorted();
                assertThat(statuses)
                        .filteredOn(status -> status.raft().leads())
                        .map(NodeStatus::health)
                        .endsWith(Health.RUNNING, Health.CLOSED);
            });
        }
    }
}
