package io.jangada.node.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.DamagedStateException;
import io.jangada.api.NodeStatus.Health;
import io.jangada.api.StateMachine;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.model.TermStart;
import io.jangada.node.Group;
import io.jangada.node.LocalNode;
import io.jangada.node.MemorySnapshots;
import io.jangada.node.disk.NoSnapshots;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A node gets its state at the start from the store of the state machine, from a snapshot, or from the log. */
class StartStateTest {
    private static final NodeId FIRST = NodeId.of(1);
    private static final Optional<SnapshotMeta> AT_20 = Optional.of(snapshot(20, 3));

    private static SnapshotMeta snapshot(long index, long term) {
        return new SnapshotMeta(index, term, new MembershipAt(0, Membership.ofVoters(FIRST)), 0, 0);
    }

    /** Returns a log with the entries {@code first..last} of term 3. */
    private static LogState log(long first, long last) {
        List<TermStart> terms = last < first ? List.of() : List.of(new TermStart(first, 3));
        return new LogState(HardState.INITIAL, first, last, first == 1 ? 0 : 3, terms, List.of());
    }

    /** Returns the position of a state machine that does not know the term of its last entry. */
    private static LogPosition applied(long index) {
        return new LogPosition(index, 0);
    }

    @Test
    void withoutASnapshotTheLogIsAppliedFromWhereTheStateMachineIs() {
        StartState recovery = StartState.of(log(1, 30), Optional.empty(), applied(7));
        assertThat(recovery.restore()).isNull();
        assertThat(recovery.stateMachineIndex()).isEqualTo(7);
        assertThat(recovery.recovered().applied()).isEqualTo(7);
        assertThat(recovery.recovered().appliedTerm()).isEqualTo(3);
    }

    /** The power has failed after the state machine restored a received snapshot, and before the reset of the log. */
    @Test
    void aStateThatCameFromADamagedSnapshotIsReportedAsDamaged() {
        MemorySnapshots store = new MemorySnapshots();
        store.put(20, 4, AT_20.orElseThrow().membership(), new byte[1]);
        store.damage();
        StateMachine<Long> machine = (index, term, command) -> index;

        for (LogState log : List.of(log(1, 0), log(1, 10), log(1, 30))) {
            assertThatThrownBy(() -> StartState.of(log, store, machine, new LogPosition(20, 4)))
                    .hasCauseInstanceOf(DamagedStateException.class)
                    .hasMessageContaining("Move the store of the state machine away");
        }
    }

    /** The log has lost entries without a trace, so the state machine may have the only copy of their effects. */
    @Test
    void anEarlierDamagedSnapshotDoesNotExplainAStateAfterTheLog() {
        MemorySnapshots store = new MemorySnapshots();
        store.put(20, 3, AT_20.orElseThrow().membership(), new byte[1]);
        store.damage();
        StateMachine<Long> machine = (index, term, command) -> index;

        assertThatThrownBy(() -> StartState.of(log(1, 30), store, machine, new LogPosition(35, 3)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("different nodes or times");
    }

    @Test
    void aStateMachineInMemoryIsRestored() {
        StartState recovery = StartState.of(log(1, 30), AT_20, applied(0));
        assertThat(recovery.restore()).isEqualTo(AT_20.orElseThrow());
        assertThat(recovery.recovered().applied()).isEqualTo(20);
        assertThat(recovery.recovered().appliedTerm()).isEqualTo(3);
    }

    @Test
    void aDurableStateMachineAheadOfTheSnapshotIsNotRestored() {
        StartState recovery = StartState.of(log(15, 30), AT_20, applied(25));
        assertThat(recovery.restore()).isNull();
        assertThat(recovery.stateMachineIndex()).isEqualTo(25);
        assertThat(recovery.recovered().applied()).isEqualTo(25);
    }

    @Test
    void aDurableStateMachineCatchesUpFromAnIntactLog() {
        StartState recovery = StartState.of(log(11, 30), AT_20, applied(10));
        assertThat(recovery.restore()).isNull();
        assertThat(recovery.stateMachineIndex()).isEqualTo(10);
        assertThat(recovery.recovered().applied()).isEqualTo(20);
    }

    @Test
    void aDurableStateMachineThatMissesEntriesIsRestored() {
        assertThat(StartState.of(log(12, 30), AT_20, applied(10)).restore()).isNotNull();
        assertThat(StartState.of(log(1, 19), AT_20, applied(10)).restore()).isNotNull();
    }

    @Test
    void aLogThatContradictsTheSnapshotIsNotApplied() {
        LogState other = new LogState(HardState.INITIAL, 1, 30, List.of(new TermStart(1, 2)));
        assertThat(StartState.of(other, AT_20, applied(10)).restore()).isNotNull();
    }

    @Test
    void aStateMachineBeyondLogAndSnapshotIsRefused() {
        assertThatThrownBy(() -> StartState.of(log(1, 30), AT_20, applied(31)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("31");
    }

    /** The log has lost the entries of term 4, one of which was applied. */
    @Test
    void theTermOfALostEntryComesFromTheStateMachine() {
        Promised lost = new Promised(new LogPosition(31, 4), new LogPosition(31, 4));
        LogState damaged =
                new LogState(HardState.INITIAL, 1, 30, 0, List.of(new TermStart(1, 3)), List.of(), lost, List.of());
        StartState known = StartState.of(damaged, AT_20, new LogPosition(31, 4));
        assertThat(known.recovered().applied()).isEqualTo(31);
        assertThat(known.recovered().appliedTerm()).isEqualTo(4);
        StartState unknown = StartState.of(damaged, AT_20, applied(31));
        assertThat(unknown.recovered().appliedTerm()).isZero();
    }

    @Test
    void aLogWithAnotherEntryThanTheAppliedOneIsRejected() {
        assertThatThrownBy(() -> StartState.of(log(1, 30), AT_20, new LogPosition(25, 2)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("entry 25 of term 2", "entry 25 of term 3", "Move the store");
    }

    /** The node crashed after it had installed a snapshot and before it reset the log. */
    @Test
    void theTermComesFromTheSnapshotIfTheLogContradictsIt() {
        LogState other = new LogState(HardState.INITIAL, 1, 30, List.of(new TermStart(1, 2)));
        assertThat(StartState.of(other, AT_20, new LogPosition(20, 3))
                        .recovered()
                        .appliedTerm())
                .isEqualTo(3);
    }

    /** Entries without commands count too: the last applied entry is that of the new leader of term 2. */
    @Test
    void aRestartedNodeKnowsTheTermOfAnEntryWithoutACommand() {
        Group group = new Group(Group.Setup.of(1));
        LocalNode<String> node = group.elect();
        Group.RecordingMachine machine = group.machine(FIRST);
        machine.durable = true;
        propose(group, node, "a");
        assertThat(machine.lastAppliedTerm).isEqualTo(1);
        group.restart(FIRST);
        group.elect();
        group.settle();
        assertThat(machine.lastApplied).isEqualTo(3);
        assertThat(machine.lastAppliedTerm).isEqualTo(2);
        assertThat(machine.applied).containsExactly("a");
    }

    /**
     * The state machine still has the state, so the node takes a new snapshot before anything else. The membership
     * comes from the header of the damaged one.
     */
    @Test
    void aDurableStateMachineReplacesADamagedSnapshotAtOnce() {
        Group.RecordingMachine machine = new Group.RecordingMachine();
        machine.durable = true;
        machine.lastApplied = 25;
        machine.lastAppliedTerm = 3;
        MemorySnapshots store = new MemorySnapshots();
        MembershipAt members = new MembershipAt(4, Membership.ofVoters(FIRST));
        store.put(20, 3, members, new byte[0]);
        store.damage();
        StartState recovery = StartState.of(log(21, 30), store, machine, applied(machine.lastApplied()));
        SnapshotMeta taken = store.newest().orElseThrow();
        assertThat(taken.index()).isEqualTo(25);
        assertThat(taken.term()).isEqualTo(3);
        assertThat(taken.membership()).isEqualTo(members);
        assertThat(recovery.recovered().snapshot()).isEqualTo(taken);
        assertThat(recovery.restore()).isNull();
        assertThat(recovery.recovered().applied()).isEqualTo(25);
    }

    @Test
    void theReplacementSnapshotHasTheLatestAppliedMembership() {
        MembershipAt inLog = new MembershipAt(23, Membership.ofVoters(FIRST, NodeId.of(2)));
        MembershipAt later = new MembershipAt(27, Membership.ofVoters(NodeId.of(2)));
        LogState log = new LogState(HardState.INITIAL, 21, 30, 3, List.of(new TermStart(21, 3)), List.of(inLog, later));
        Group.RecordingMachine machine = new Group.RecordingMachine();
        machine.durable = true;
        machine.lastApplied = 25;
        machine.lastAppliedTerm = 3;
        MemorySnapshots store = new MemorySnapshots();
        StartState.of(log, store, machine, applied(machine.lastApplied()));
        assertThat(store.newest().orElseThrow().membership()).isEqualTo(inLog);
    }

    private static void propose(Group group, LocalNode<String> node, String... commands) {
        for (String command : commands) {
            CompletableFuture<String> done = node.propose(Group.bytes(command));
            group.settle();
            assertThat(done).isCompleted();
        }
    }

    @Test
    void aRestartedNodeRestoresTheSnapshotAndAppliesWhatFollows() {
        Group group = new Group(Group.Setup.of(1));
        LocalNode<String> node = group.elect();
        propose(group, node, "a", "b");
        CompletableFuture<SnapshotMeta> taken = node.takeSnapshot();
        group.settle();
        assertThat(taken).isCompleted();
        propose(group, node, "c");
        LocalNode<String> again = group.restart(FIRST);
        CompletableFuture<List<String>> read = again.read(() -> List.copyOf(group.machine(FIRST).applied));
        group.elect();
        assertThat(read.join()).containsExactly("a", "b", "c");
        assertThat(group.machine(FIRST).restored).isEqualTo(1);
    }

    @Test
    void entriesInTheSnapshotDoNotOverloadARestartedNode() {
        Group group = new Group(Group.Setup.of(1));
        LocalNode<String> node = group.elect();
        for (int batch = 0; batch < 51; batch++) {
            List<CompletableFuture<String>> results = node.proposeAll(Collections.nCopies(1_000, Group.bytes("a")));
            group.pass(50);
            assertThat(results.get(999)).isCompleted();
        }
        CompletableFuture<SnapshotMeta> taken = node.takeSnapshot();
        group.settle();
        assertThat(taken).isCompleted();

        CompletableFuture<String> first = group.restart(FIRST).propose(Group.bytes("b"));
        // The loop takes the command before the snapshot is restored.
        group.node(1).workers().stream()
                .filter(worker -> worker.roleName().equals("loop"))
                .forEach(loop -> loop.runOnce(group.nowNanos));
        group.elect();
        group.pass(100);

        assertThat(first).isCompletedWithValue("b#51001");
    }

    @Test
    void aDurableStateMachineThatLostItsLastBatchesReplaysTheLog() {
        Group group = new Group(Group.Setup.of(1));
        LocalNode<String> node = group.elect();
        Group.RecordingMachine machine = group.machine(FIRST);
        machine.durable = true;
        propose(group, node, "a", "b", "c");
        CompletableFuture<SnapshotMeta> taken = node.takeSnapshot();
        group.settle();
        assertThat(taken).isCompleted();
        // The store of the state machine had not made the last two commands durable.
        machine.applied.subList(1, 3).clear();
        machine.lastApplied = 2;
        group.restart(FIRST);
        group.settle();
        assertThat(machine.applied).containsExactly("a", "b", "c");
        assertThat(machine.restored).isZero();
        assertThat(group.node(1).status().appliedIndex())
                .isEqualTo(group.node(1).status().raft().commitIndex());
    }

    @Test
    void aRestartDoesNotRestoreAStateMachineAheadOfTheSnapshot() {
        Group group = new Group(Group.Setup.of(1));
        LocalNode<String> node = group.elect();
        Group.RecordingMachine machine = group.machine(FIRST);
        machine.durable = true;
        propose(group, node, "a");
        CompletableFuture<SnapshotMeta> taken = node.takeSnapshot();
        group.settle();
        assertThat(taken).isCompleted();
        propose(group, node, "b");
        LocalNode<String> again = group.restart(FIRST);
        group.elect();
        propose(group, again, "c");
        assertThat(machine.applied).containsExactly("a", "b", "c");
        assertThat(machine.restored).isZero();
    }

    @Test
    void aSnapshotThatCannotBeReadStopsTheNodeWithItsReason() {
        Group group = new Group(Group.Setup.of(1));
        LocalNode<String> node = group.elect();
        propose(group, node, "a");
        CompletableFuture<SnapshotMeta> taken = node.takeSnapshot();
        group.settle();
        assertThat(taken).isCompleted();
        group.snapshots(FIRST).fail = true;
        LocalNode<String> again = group.restart(FIRST);
        group.settle();
        assertThat(again.status().health()).isEqualTo(Health.FAILED);
        assertThat(again.status().failure()).hasMessage("the disk is full");
    }

    @Test
    void withoutAStoreSnapshotsAreRefusedWithTheReason() {
        NoSnapshots none = new NoSnapshots();
        assertThat(none.newest()).isEmpty();
        assertThatThrownBy(() -> none.open(snapshot(1, 1))).hasMessageContaining("without a store");
    }
}
