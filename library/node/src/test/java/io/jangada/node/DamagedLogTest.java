package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.core.model.Damage;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.model.TermStart;
import io.jangada.node.apply.StartState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.Test;

/** Nodes that start with damaged logs. */
class DamagedLogTest {
    private static final NodeId FIRST = NodeId.of(1);
    private static final NodeId SECOND = NodeId.of(2);
    private static final NodeId THIRD = NodeId.of(3);

    private static String propose(Group group, RaftNode<String> leader, String command) {
        CompletableFuture<String> result = leader.propose(Group.bytes(command));
        group.pass(200);
        return result.join();
    }

    private static Group groupWith(String... commands) {
        Group group = new Group(Group.Setup.of(3));
        RaftNode<String> leader = group.elect();
        for (String command : commands) {
            propose(group, leader, command);
        }
        group.pass(200);
        return group;
    }

    /** Entry 1 has no command: the leader appends it at the start of its term. */
    @Test
    void threeNodesThatEachLostAnotherRecordGoOnByThemselves() {
        Group group = groupWith("a", "b", "c", "d", "e");
        group.storage(FIRST).damage(3);
        group.storage(SECOND).damage(4);
        group.storage(THIRD).damage(6);
        group.nodes.keySet().stream().sorted().toList().forEach(group::restart);
        group.connectAll();
        Damage damage = group.node(1).status().raft().damage();
        assertThat(damage.firstMissing()).isEqualTo(3);
        assertThat(damage.lastMissing()).isEqualTo(3);
        assertThat(damage.promised().certain().index()).isEqualTo(6);
        RaftNode<String> leader = group.elect();
        assertThat(propose(group, leader, "f")).isEqualTo("f#6");
        for (NodeId id : List.of(FIRST, SECOND, THIRD)) {
            assertThat(group.machine(id).applied).containsExactly("a", "b", "c", "d", "e", "f");
            assertThat(group.node(id.value()).status().raft().damage()).isEqualTo(Damage.NONE);
            assertThat(group.storage(id).recovered().promised().isNothing()).isTrue();
        }
    }

    /** Node 1 lost entry 2. Only the entry after it says that node 2 is a member. */
    @Test
    void aNodeConnectsToMembersThatItKnowsOnlyFromEntriesAfterAGap() {
        Group group = new Group(Group.Setup.of(1));
        group.add(SECOND);
        RaftNode<String> leader = group.elect();
        propose(group, leader, "a");
        CompletableFuture<MembershipAt> added = leader.changeMembership(
                MembershipChange.of(new MembershipStep.AddLearner(SECOND, MemberInfo.UNKNOWN)), Duration.ofSeconds(1));
        group.pass(200);
        assertThat(added).isCompleted();
        group.storage(FIRST).damage(2);
        group.restart(FIRST);
        assertThat(group.node(1).status().raft().currentMembership().members()).containsExactly(FIRST);
        assertThat(group.reportedMemberships.get(FIRST))
                .extracting(Membership::members)
                .asInstanceOf(InstanceOfAssertFactories.LIST)
                .containsExactly(FIRST, SECOND);
        group.connectAll();
        propose(group, group.elect(), "b");
        assertThat(group.machine(SECOND).applied).containsExactly("a", "b");
    }

    /** The node takes a snapshot only after it has received the membership again. */
    @Test
    void aStateMachineThatIsAheadOfItsLogAppliesNothingTwice() {
        Group group = groupWith("a", "b", "c");
        Group.RecordingMachine machine = group.machine(THIRD);
        machine.durable = true;
        assertThat(machine.lastApplied).isEqualTo(4);
        group.storage(THIRD).damage(3);
        LocalNode<String> node = group.restart(THIRD);
        assertThat(node.status().appliedIndex()).isEqualTo(4);
        assertThat(node.status().raft().commitIndex()).isEqualTo(2);
        CompletableFuture<SnapshotMeta> early = node.takeSnapshot();
        node.workers().forEach(worker -> worker.runOnce(group.nowNanos));
        assertThat(early).isCompletedExceptionally();
        group.connectAll();
        RaftNode<String> leader = group.elect();
        propose(group, leader, "d");
        assertThat(machine.applied).containsExactly("a", "b", "c", "d");
        CompletableFuture<SnapshotMeta> late = node.takeSnapshot();
        group.settle();
        assertThat(late.join().membership()).isEqualTo(new MembershipAt(0, group.membership));
    }

    @Test
    void aNodeStartsWithoutTheSnapshotBeforeItsLog() {
        LogState log = new LogState(HardState.INITIAL, 11, 20, 3, List.of(new TermStart(11, 3)), List.of());
        StartState recovery = StartState.of(log, Optional.empty(), new LogPosition(0, 0));
        assertThat(recovery.recovered().lacksBeginning()).isTrue();
        assertThat(recovery.restore()).isNull();
        assertThat(recovery.intactTo()).isZero();
    }
}
