package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ReadLevel;
import io.jangada.api.Witness;
import io.jangada.core.config.Options;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Two full members and a witness. */
class WitnessTest {
    private static final NodeId WITNESS = NodeId.of(3);
    private static final NodeId NEW = NodeId.of(4);

    private final Group group = new Group(new Group.Setup(3, Options.DEFAULT, new SnapshotPolicy(20, 1 << 20)), 1);
    private final LocalNode<String> leader = group.elect();
    private final NodeId first = leader.status().raft().self();
    private final NodeId second = NodeId.of(3 - first.value());
    private final List<SnapshotRequest> pieces = new ArrayList<>();

    WitnessTest() {
        group.lost = message -> {
            if (message instanceof SnapshotRequest piece) {
                pieces.add(piece);
            }
            return false;
        };
    }

    private void commitFifty() {
        List<CompletableFuture<String>> results = leader.proposeAll(Collections.nCopies(50, Group.bytes("a")));
        group.pass(1_000);
        assertThat(results.get(49)).isCompleted();
    }

    private CompletableFuture<MembershipAt> change(MembershipStep... steps) {
        CompletableFuture<MembershipAt> changed =
                leader.changeMembership(MembershipChange.of(steps), Duration.ofSeconds(5));
        group.pass(1_000);
        return changed;
    }

    @Test
    void itPassesOnTheOnlyRemainingCopyOfCommittedCommands() {
        group.cutOff.add(second);
        commitFifty();
        assertThat(leader.status().raft().firstIndex()).isGreaterThan(30);
        group.cutOff.clear();
        group.cutOff.add(first);
        group.restart(WITNESS);
        CompletableFuture<String> next = group.node(second.value()).propose(Group.bytes("b"));
        group.pass(2_000);
        assertThat(next).isCompletedWithValue("b#51");
        assertThat(group.node(second.value()).status().raft().leads()).isTrue();
    }

    @Test
    void itCompactsWhenAllFullVotersHaveTheEntries() {
        group.cutOff.add(second);
        commitFifty();
        assertThat(group.node(3).status().raft().firstIndex()).isEqualTo(1);
        group.cutOff.clear();
        group.pass(3_000);
        assertThat(group.restart(WITNESS).status().raft().firstIndex()).isEqualTo(52);
        assertThat(pieces).filteredOn(piece -> piece.to().equals(WITNESS)).hasSize(1);
    }

    @Test
    void anUnreadableEntryDoesNotMakeItCompact() {
        group.cutOff.add(second);
        commitFifty();
        LocalNode<String> witness = group.restart(WITNESS);
        group.storage(WITNESS).failReads = true;
        group.pass(3_000);
        assertThat(witness.status().waitingFor()).contains("cannot read");
        assertThat(witness.status().raft().firstIndex()).isEqualTo(1);
        group.cutOff.clear();
        group.pass(3_000);
        assertThat(witness.status().waitingFor()).isNull();
    }

    /** A late rejection can make a leader offer its snapshot to a witness that has all entries. */
    @Test
    void aPlainOfferDoesNotMakeItCompact() {
        group.cutOff.add(second);
        commitFifty();
        SnapshotMeta newest = group.snapshots(first).newest().orElseThrow();
        group.redeliver(
                new SnapshotRequest(first, WITNESS, leader.status().raft().term(), newest, 0, new byte[0]));
        group.pass(1_000);
        assertThat(group.node(3).status().raft().firstIndex()).isEqualTo(1);
        group.cutOff.clear();
        group.pass(3_000);
        assertThat(group.node(3).status().raft().firstIndex()).isEqualTo(52);
    }

    /** Node 4 and the witness would be a majority without the commands. */
    @Test
    void noVoterIsRemovedWhileAMajorityWouldLackSkippedEntries() {
        group.add(NEW);
        assertThat(change(new MembershipStep.AddVoter(NEW, MemberInfo.UNKNOWN))).isCompleted();
        group.cutOff.add(NEW);
        commitFifty();
        assertThat(Outcome.failureOf(change(new MembershipStep.Remove(second)))).hasMessageContaining("would stop");
        group.cutOff.clear();
        group.pass(2_000);
        assertThat(change(new MembershipStep.Remove(second))).isCompleted();
    }

    @Test
    void theFirstOneReplacesAMemberThatHasNeverConnected() {
        Group full = new Group(3, true);
        LocalNode<String> node = full.elect();
        NodeId self = node.status().raft().self();
        NodeId dead = NodeId.of(self.value() % 3 + 1);
        full.cutOff.add(dead);
        VirtualRig.connect(full.receiver(self), NodeId.of(dead.value() % 3 + 1), 0);
        full.otherMachines.put(NEW, Witness::new);
        full.add(NEW);
        MembershipChange replace = MembershipChange.of(new MembershipStep.Replace(NEW, MemberInfo.witnessAt(""), dead));
        CompletableFuture<MembershipAt> replaced = node.changeMembership(replace, Duration.ofSeconds(5));
        full.pass(2_000);
        assertThat(replaced).isCompleted();
    }

    @Test
    void itTransfersToAMemberThatNeverLeadsIfNoOtherIsLeft() {
        assertThat(change(new MembershipStep.Describe(second, new MemberInfo("", MemberInfo.NEVER_LEADS, 0))))
                .isCompleted();
        group.cutOff.add(second);
        commitFifty();
        group.cutOff.clear();
        group.cutOff.add(first);
        group.pass(4_000);
        CompletableFuture<String> next = group.node(second.value()).propose(Group.bytes("b"));
        group.pass(100);
        assertThat(next).isCompletedWithValue("b#51");
    }

    @Test
    void aNewOneJoinsWithoutTheState() {
        commitFifty();
        group.otherMachines.put(NEW, Witness::new);
        group.add(NEW);
        assertThat(change(new MembershipStep.Replace(NEW, MemberInfo.witnessAt(""), WITNESS)))
                .isCompleted();
        group.cutOff.add(second);
        commitFifty();
        assertThat(pieces).anyMatch(piece -> piece.to().equals(NEW)).allMatch(piece -> piece.chunk().length == 0);
    }

    @Test
    void itIsNotReplacedWhileAFullVoterDependsOnItsLog() {
        group.cutOff.add(second);
        commitFifty();
        group.otherMachines.put(NEW, Witness::new);
        group.add(NEW);
        CompletableFuture<?> replaced = change(new MembershipStep.Replace(NEW, MemberInfo.witnessAt(""), WITNESS));
        assertThat(replaced).isNotDone();
        group.cutOff.clear();
        group.pass(2_000);
        assertThat(replaced).isCompleted();
    }

    @Test
    void itSendsNoSnapshotToAMemberThatNeedsOne() {
        commitFifty();
        group.cutOff.add(second);
        assertThat(change(new MembershipStep.AddLearner(NEW, MemberInfo.UNKNOWN)))
                .isCompleted();
        group.cutOff.clear();
        group.cutOff.add(first);
        group.add(NEW);
        assertThat(group.elect()).isSameAs(group.node(3));
        group.pass(2_000);
        assertThat(pieces).noneMatch(piece -> piece.from().equals(WITNESS));
        assertThat(group.machine(NEW).applied).hasSize(50);
    }

    @Test
    void itRejectsRequestsForTheState() {
        commitFifty();
        LocalNode<String> node = group.node(3);
        List<CompletableFuture<?>> requests = List.of(
                node.propose(Group.bytes("a")),
                node.readBarrier(),
                node.read(ReadLevel.LOCAL, () -> 1),
                node.takeSnapshot());
        CompletableFuture<NodeId> transfer = leader.transferLeadership(WITNESS, Duration.ofSeconds(1));
        group.settle();
        requests.forEach(request -> assertThat(Outcome.failureOf(request)).hasMessageContaining("is a witness"));
        assertThat(Outcome.failureOf(transfer)).hasMessageContaining("not a voter that may lead");
    }

    @Test
    void theVotersHaveAFullMemberAndAtMostOneWitness() {
        String why = "at most one witness";
        assertThat(Outcome.failureOf(change(new MembershipStep.Remove(first), new MembershipStep.Demote(second))))
                .hasMessageContaining(why);
        assertThat(Outcome.failureOf(change(new MembershipStep.Replace(NEW, MemberInfo.witnessAt(""), second))))
                .hasMessageContaining(why);
        assertThatThrownBy(() -> new Group(Group.Setup.of(5), 2)).hasMessageContaining("are witnesses");
    }

    @Test
    void aMemberKeepsItsKind() {
        assertThat(Outcome.failureOf(change(new MembershipStep.Describe(WITNESS, MemberInfo.UNKNOWN))))
                .hasMessageContaining("cease to be a witness");
        group.otherMachines.remove(WITNESS);
        assertThatThrownBy(() -> group.restart(WITNESS)).hasMessageContaining("has it as a witness");
        group.otherMachines.put(second, Witness::new);
        assertThatThrownBy(() -> group.restart(second)).hasMessageContaining("has it as a full member");
    }

    @Test
    void aStateMachineNeverRestoresItsSnapshot() {
        commitFifty();
        group.otherMachines.put(NEW, Witness::new);
        LocalNode<String> node = group.add(NEW);
        assertThat(change(new MembershipStep.AddVoter(NEW, MemberInfo.UNKNOWN))).isNotDone();
        assertThat(node.status().failure()).hasMessageContaining("has it as a full member");
        group.otherMachines.remove(NEW);
        assertThatThrownBy(() -> group.restart(NEW)).hasMessageContaining("a witness has written it");
    }
}
