package io.jangada.node;

import static io.jangada.node.Group.idOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeStatus;
import io.jangada.api.NodeStatus.Health;
import io.jangada.api.error.ChangeRefusedException;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.NodeFailedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.TransferFailedException;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.step.TransferOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * The operations of a group with the real core: membership changes, leadership transfers, and snapshots for followers.
 */
class OperationsTest {
    private static final NodeId FOURTH = NodeId.of(4);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final Group group = new Group(Group.Setup.of(3));
    private final LocalNode<String> leader = group.elect();

    private void propose(LocalNode<String> node, String command) {
        CompletableFuture<String> done = node.propose(Group.bytes(command));
        group.settle();
        assertThat(done).isCompleted();
    }

    private CompletableFuture<MembershipAt> change(LocalNode<String> node, MembershipStep step) {
        return node.changeMembership(MembershipChange.of(step), MINUTE);
    }

    @Test
    void aVoterCanBeAddedThroughAFollower() {
        propose(leader, "a");
        group.add(FOURTH);
        CompletableFuture<MembershipAt> added =
                change(group.followerOf(leader), new MembershipStep.AddVoter(FOURTH, MemberInfo.at("four:1")));
        group.pass(3_000);
        MembershipAt after = added.join();
        assertThat(after.membership().voters()).contains(FOURTH).hasSize(4);
        assertThat(after.membership().isJoint()).isFalse();
        assertThat(group.machine(FOURTH).applied).containsExactly("a");
        assertThat(group.reportedMemberships)
                .hasSize(4)
                .allSatisfy((node, membership) -> assertThat(membership).isEqualTo(after.membership()));
        propose(group.node(4), "b");
        assertThat(group.machine(FOURTH).applied).containsExactly("a", "b");
    }

    @Test
    void aChangeAtAnOldIndexIsRefusedWithTheReason() {
        CompletableFuture<MembershipAt> learner =
                change(leader, new MembershipStep.AddLearner(FOURTH, MemberInfo.UNKNOWN));
        group.settle();
        assertThat(learner).isCompleted();
        CompletableFuture<MembershipAt> late = leader.changeMembership(
                MembershipChange.of(new MembershipStep.Remove(FOURTH)).ifAt(0), MINUTE);
        group.settle();
        assertThat(Outcome.failureOf(late))
                .isInstanceOfSatisfying(
                        ChangeRefusedException.class,
                        refused -> assertThat(refused.reason()).isEqualTo(ChangeRefusal.INDEX_MISMATCH));
    }

    @Test
    void aChangeWaitsForALeader() {
        Group young = new Group(Group.Setup.of(3));
        CompletableFuture<MembershipAt> early = young.node(1)
                .changeMembership(
                        MembershipChange.of(new MembershipStep.AddLearner(FOURTH, MemberInfo.UNKNOWN)), MINUTE);
        young.settle();
        assertThat(early).isNotDone();
        young.elect();
        young.pass(1_500);
        assertThat(early.join().membership().learners()).containsExactly(FOURTH);
    }

    @Test
    void listenersAreCalledForANewMembership() {
        group.pass(100);
        List<NodeStatus> statuses = new ArrayList<>();
        leader.onStatusChange(statuses::add);
        group.settle();
        int before = statuses.size();
        CompletableFuture<MembershipAt> learner =
                change(leader, new MembershipStep.AddLearner(FOURTH, MemberInfo.UNKNOWN));
        group.settle();
        assertThat(learner).isCompleted();
        assertThat(statuses).hasSize(before + 1);
        assertThat(statuses.get(before).raft().membership()).isEqualTo(learner.join());
    }

    @Test
    void leadershipIsTransferredToTheTarget() {
        LocalNode<String> next = group.followerOf(leader);
        CompletableFuture<NodeId> done = leader.transferLeadership(idOf(next), Duration.ofSeconds(1));
        CompletableFuture<String> meanwhile = leader.propose(Group.bytes("meanwhile"));
        group.pass(1_000);
        assertThat(done).isCompletedWithValue(idOf(next));
        assertThat(next.status().raft().leads()).isTrue();
        assertThat(meanwhile).isCompletedWithValue("meanwhile#1");
    }

    @Test
    void aTransferToTheLeaderItselfSucceedsAtOnce() {
        CompletableFuture<NodeId> done = leader.transferLeadership(idOf(leader), Duration.ofSeconds(1));
        group.settle();
        assertThat(done).isCompletedWithValue(idOf(leader));
        assertThat(leader.status().raft().leads()).isTrue();
    }

    @Test
    void anImpossibleTransferFailsWithTheReason() {
        CompletableFuture<NodeId> bad = leader.transferLeadership(FOURTH, Duration.ofSeconds(1));
        CompletableFuture<NodeId> elsewhere = group.followerOf(leader).transferLeadership(NodeId.NONE, MINUTE);
        group.settle();
        assertThat(Outcome.failureOf(bad))
                .isInstanceOfSatisfying(
                        TransferFailedException.class,
                        failed -> assertThat(failed.outcome()).isEqualTo(TransferOutcome.BAD_TARGET));
        assertThat(Outcome.failureOf(elsewhere))
                .isInstanceOfSatisfying(
                        NotLeaderException.class,
                        refused -> assertThat(refused.leader()).isEqualTo(idOf(leader)));
        assertThat(leader.status().raft().leads()).isTrue();
    }

    @Test
    void anAbortedTransferLeavesTheLeaderInOffice() {
        NodeId target = idOf(group.followerOf(leader));
        group.cutOff.add(target);
        CompletableFuture<NodeId> transfer = leader.transferLeadership(target, Duration.ofSeconds(10));
        group.settle();
        CompletableFuture<String> waiting = leader.propose(Group.bytes("a"));
        group.settle();
        assertThat(transfer).isNotDone();
        assertThat(waiting).isNotDone();
        leader.abortTransfer();
        group.pass(1_000);
        assertThat(Outcome.failureOf(transfer))
                .isInstanceOfSatisfying(
                        TransferFailedException.class,
                        failed -> assertThat(failed.outcome()).isEqualTo(TransferOutcome.ABORTED));
        assertThat(waiting).isCompletedWithValue("a#1");
    }

    @Test
    void aLeaderStepsDownOnRequest() {
        CompletableFuture<Void> down = leader.stepDown();
        group.settle();
        assertThat(down).isCompletedWithValue(null);
        assertThat(leader.status().raft().leads()).isFalse();
        assertThat(group.elect()).isNotSameAs(leader);
    }

    @Test
    void theLeaderReportsTheProgressOfItsFollowers() {
        propose(leader, "a");
        group.pass(200);
        long last = leader.status().raft().lastIndex();
        assertThat(leader.progress())
                .hasSize(2)
                .allSatisfy(peer -> assertThat(peer.matchIndex()).isEqualTo(last));
        assertThat(leader.progress()).extracting(PeerProgress::node).doesNotContain(idOf(leader));
        assertThat(group.followerOf(leader).progress()).isEmpty();
    }

    @Test
    void aFollowerThatMissedCompactedEntriesGetsTheSnapshot() {
        LocalNode<String> lagging = group.followerOf(leader);
        group.cutOff.add(idOf(lagging));
        for (int i = 0; i < 100; i++) {
            propose(leader, "command-" + i);
        }
        CompletableFuture<SnapshotMeta> taken = leader.takeSnapshot();
        group.settle();
        assertThat(taken).isCompleted();
        propose(leader, "last");
        assertThat(leader.status().raft().firstIndex()).isGreaterThan(90);
        group.cutOff.clear();
        group.pass(5_000);
        Group.RecordingMachine machine = group.machine(idOf(lagging));
        assertThat(machine.restored).isEqualTo(1);
        assertThat(machine.applied).hasSize(101).endsWith("command-99", "last");
        assertThat(group.snapshots(idOf(lagging)).newest()).contains(taken.join());
        LocalNode<String> again = group.restart(idOf(lagging));
        group.pass(1_500);
        assertThat(group.machine(idOf(lagging)).applied).hasSize(101);
        assertThat(again.status().health()).isEqualTo(Health.RUNNING);
    }

    /** Regression: a node with a wiped disk returned as the old member, although it had forgotten its votes. */
    @Test
    void trap47ANodeWithAnotherFolderThanTheGroupKnowsStopsAndSaysWhatToDo() {
        Group known = new Group(Group.Setup.of(3));
        for (NodeId id : List.copyOf(known.nodes.keySet())) {
            known.incarnations.put(id, 5L);
            known.restart(id);
        }
        known.connectAll();
        LocalNode<String> leads = known.elect();
        known.pass(1_500);
        NodeId id = idOf(known.followerOf(leads));
        assertThat(leads.status().raft().currentMembership().infoOf(id).incarnation())
                .isEqualTo(5);
        known.node(id.value()).close();
        known.incarnations.put(id, 6L);
        LocalNode<String> other = known.add(id);
        CompletableFuture<String> refused = other.propose(Group.bytes("a"));
        // The next leader does not know what this node has, so it sends the whole log, including the membership.
        known.cutOff.add(idOf(leads));
        known.pass(4_000);
        assertThat(other.status().health()).isEqualTo(Health.FAILED);
        assertThat(other.status().failure()).hasMessageContaining("another incarnation");
        assertThat(Outcome.failureOf(refused)).isInstanceOf(RaftException.class);
        CompletableFuture<String> later = other.propose(Group.bytes("b"));
        known.settle();
        assertThat(Outcome.failureOf(later)).isInstanceOf(NodeFailedException.class);
        assertThat(Outcome.failureOf(other.takeSnapshot())).isInstanceOf(NodeFailedException.class);
    }

    @Test
    void closingFailsOperationsThatWereNotSubmitted() {
        LocalNode<String> alone = new Group(Group.Setup.of(3)).node(1);
        CompletableFuture<MembershipAt> change =
                change(alone, new MembershipStep.AddLearner(FOURTH, MemberInfo.UNKNOWN));
        CompletableFuture<Void> down = alone.stepDown();
        alone.close();
        assertThat(Outcome.failureOf(change)).isInstanceOf(NodeClosedException.class);
        assertThat(Outcome.failureOf(down)).isInstanceOf(NodeClosedException.class);
        assertThat(Outcome.failureOf(alone.transferLeadership(NodeId.NONE, MINUTE)))
                .isInstanceOf(NodeClosedException.class);
    }
}
