package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes with empty logs found a group only if all first members answer and are empty. */
class FoundingTest {
    private static final NodeId ONE = NodeId.of(1);
    private static final NodeId TWO = NodeId.of(2);
    private static final NodeId THREE = NodeId.of(3);

    private final Group group = new Group(3, true);
    private long folders = 100;

    FoundingTest() {
        group.membership.members().forEach(this::erase);
    }

    private LocalNode<String> erase(NodeId id) {
        group.node(id.value()).close();
        group.incarnations.put(id, ++folders);
        return group.add(id);
    }

    private LocalNode<String> foundWithLeaderOne() {
        group.connectAll();
        LocalNode<String> leader = group.elect();
        group.pass(200);
        if (leader != group.node(1)) {
            leader.transferLeadership(ONE, Duration.ofSeconds(1));
            group.pass(200);
        }
        assertThat(group.node(1).status().raft().leads()).isTrue();
        return group.node(1);
    }

    private void assertTwoAndThreeAreRejected() {
        CompletableFuture<String> early = group.node(2).propose(Group.bytes("a"), Duration.ofMinutes(1));
        group.pass(10_000);
        CompletableFuture<String> late = group.node(3).propose(Group.bytes("b"), Duration.ofMinutes(1));
        group.settle();
        for (long id = 2; id <= 3; id++) {
            assertThat(group.node(id).status().rejectedBy()).isEqualTo(ONE);
            assertThat(group.node(id).status().raft().lastIndex()).isZero();
            assertThat(group.node(id).status().removed()).isFalse();
        }
        assertThat(List.of(early, late))
                .allSatisfy(command -> assertThat(Outcome.failureOf(command))
                        .hasMessageContaining("node 1 belongs to an existing group")
                        .hasMessageContaining("join()"));
    }

    private void removeTwoAndThree(LocalNode<String> leader) {
        MembershipChange change = MembershipChange.of(new MembershipStep.Remove(TWO), new MembershipStep.Remove(THREE));
        CompletableFuture<?> changed = leader.changeMembership(change, Duration.ofSeconds(5));
        group.pass(3_000);
        assertThat(changed).isCompleted();
    }

    /** A later leader can commit another identity, and the transport would then keep this node out of its group. */
    @Test
    void theTransportLearnsTheIdentityOnlyWhenItIsCommitted() {
        group.lost = message -> message instanceof AppendResponse;
        group.connectAll();
        LocalNode<String> leader = group.elect();
        group.pass(200);
        long identity = leader.status().raft().currentMembership().identity();
        assertThat(identity).isNotZero();
        assertThat(group.reportedMemberships.values())
                .extracting(Membership::identity)
                .containsOnly(0L);

        group.lost = message -> false;
        group.pass(3_000);

        assertThat(group.reportedMemberships.values())
                .extracting(Membership::identity)
                .containsOnly(identity);
    }

    @Test
    void twoErasedMembersOfThreeFoundNoGroup() {
        foundWithLeaderOne();
        group.restart(ONE);
        erase(TWO);
        erase(THREE);
        group.connectAll();
        assertTwoAndThreeAreRejected();
    }

    @Test
    void membersThatAreErasedAfterTheirRemovalFoundNoGroup() {
        removeTwoAndThree(foundWithLeaderOne());
        erase(TWO);
        erase(THREE);
        group.connectAll();
        assertTwoAndThreeAreRejected();
    }

    @Test
    void anAnswerThatTakesLongerThanAnElectionStillCounts() {
        removeTwoAndThree(foundWithLeaderOne());
        group.cutOff.add(ONE);
        erase(TWO);
        erase(THREE);
        group.pass(1_800);
        group.connectAll();
        group.pass(1_800);
        group.cutOff.clear();
        assertTwoAndThreeAreRejected();
    }

    @Test
    void aNodeThatKnowsTheGroupDoesNotVoteForOneThatCannotReachIt() {
        removeTwoAndThree(foundWithLeaderOne());
        group.lost = message -> message.from().equals(ONE) && message.to().equals(THREE);
        erase(TWO);
        erase(THREE);
        group.pass(10_000);
        assertThat(group.node(3).status().raft().term()).isZero();
    }

    @Test
    void aRefusedConnectionCountsAsARejection() {
        group.cutOff.add(ONE);
        for (NodeId id : List.of(TWO, THREE)) {
            group.receiver(id).peerRefused(ONE);
        }
        assertTwoAndThreeAreRejected();
    }

    private LocalNode<String> restartOneAsOnlyVoter() {
        group.cutOff.add(ONE);
        group.initial.put(ONE, Membership.ofVoters(ONE));
        LocalNode<String> node = erase(ONE);
        node.delayFounding(group.nowNanos + 600 * Group.MILLISECOND);
        group.pass(590);
        assertThat(node.status().raft().term()).isZero();
        return node;
    }

    @Test
    void anOnlyVoterFoundsItsGroupWhenTheDelayEnds() {
        LocalNode<String> node = restartOneAsOnlyVoter();
        group.receiver(ONE).peerRefused(TWO);
        group.receiver(ONE).peerKnowsGroup(THREE, true);
        group.pass(20);
        assertThat(node.status().raft().leads()).isTrue();
    }

    @Test
    void aLaterDelayReplacesTheFirstOne() {
        LocalNode<String> node = restartOneAsOnlyVoter();
        node.delayFounding(group.nowNanos + 600 * Group.MILLISECOND);
        group.pass(590);
        assertThat(node.status().raft().term()).isZero();
        group.pass(20);
        assertThat(node.status().raft().leads()).isTrue();
    }

    @Test
    void anErasedOnlyVoterIsRejectedByMembersThatJoinedLater() {
        LocalNode<String> node = restartOneAsOnlyVoter();
        group.receiver(ONE).peerDisowned(TWO);
        group.pass(10_000);
        assertThat(node.status().rejectedBy()).isEqualTo(TWO);
        assertThat(node.status().raft().term()).isZero();

        group.receiver(ONE).peerKnowsGroup(TWO, false);
        group.pass(1_000);
        assertThat(node.status().raft().leads()).isTrue();
    }

    /** Elects a leader while node 3 answers, but gets no entry and cannot stand. */
    private LocalNode<String> electWithoutThree() {
        group.lost = message -> message.to().equals(THREE) && !(message instanceof ReadIndexRequest);
        LocalNode<String> leader = group.elect();
        group.cutOff.add(THREE);
        group.lost = message -> false;
        return leader;
    }

    @Test
    void anErasedMajorityWaitsForTheSurvivorAndNamesIt() {
        foundWithLeaderOne();
        group.cutOff.add(ONE);
        erase(TWO);
        erase(THREE);
        group.pass(60_000);
        for (long id = 2; id <= 3; id++) {
            assertThat(group.node(id).status().raft().term()).isZero();
            assertThat(group.node(id).status().waitingFor()).contains("(node 1: it has not answered)");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void onlyARefusedIncarnationBlocksTheVoteForACandidateWithEntries(boolean disowned) {
        NodeId first = electWithoutThree().status().raft().self();
        group.pass(1_000);
        group.cutOff.clear();
        group.cutOff.add(first);
        erase(THREE);
        if (disowned) {
            group.receiver(THREE).peerDisowned(first);
        } else {
            group.receiver(THREE).peerRefused(first);
        }
        group.pass(10_000);
        assertThat(group.node(3).status().raft().commitIndex() == 0).isEqualTo(disowned);
        assertThat(group.node(3).status().rejectedBy()).isEqualTo(disowned ? first : NodeId.NONE);
    }

    @Test
    void theRejectionEndsWhenThePeerIsErasedToo() {
        removeTwoAndThree(foundWithLeaderOne());
        erase(TWO);
        erase(THREE);
        assertTwoAndThreeAreRejected();
        erase(ONE);
        group.elect();
        group.pass(1_000);
        assertThat(group.node(2).status().rejectedBy()).isEqualTo(NodeId.NONE);
    }

    @Test
    void ifAllMembersAnswerTheFirstElectionIsNotDelayed() {
        long startNanos = group.nowNanos;
        group.elect();
        assertThat(group.nowNanos - startNanos).isLessThanOrEqualTo(1_000 * Group.MILLISECOND);
    }

    @Test
    void aFirstMemberWithoutEntriesVotes() {
        LocalNode<String> first = electWithoutThree();
        CompletableFuture<String> command = first.propose(Group.bytes("a"));
        group.pass(2_000);
        assertThat(command).isCompleted();

        group.cutOff.clear();
        group.cutOff.add(first.status().raft().self());
        erase(THREE);
        group.connectAll();
        group.elect();
        group.pass(500);
        assertThat(group.machine(THREE).applied).containsExactly("a");
    }

    @Test
    void anErasedMemberWithAnUnknownIncarnationDoesNotStand() {
        // Without reports of connections, the leader learns no incarnations.
        NodeId survivor = group.elect().status().raft().self();
        group.pass(200);
        group.membership.members().stream().filter(id -> !id.equals(survivor)).forEach(this::erase);
        group.lost = message -> message.from().equals(survivor) && !(message instanceof ReadIndexResponse);
        group.pass(10_000);
        assertThat(group.nodes.values()).noneMatch(node -> node.status().raft().leads());
    }

    @Test
    void theUncommittedEntriesOfALostLeaderDoNotBlockTheOthers() {
        group.lost = AppendRequest.class::isInstance;
        NodeId first = group.elect().status().raft().self();
        group.pass(1_500);
        group.cutOff.add(first);
        group.lost = message -> false;
        assertThat(group.elect().status().raft().self()).isNotEqualTo(first);
    }

    @Test
    void aNodeStopsAskingWhenItHasEntries() {
        foundWithLeaderOne();
        AtomicInteger questions = new AtomicInteger();
        group.lost = message -> message instanceof ReadIndexRequest && questions.incrementAndGet() < 0;
        group.pass(3_000);
        assertThat(questions).hasValue(0);
    }

    @Test
    void emptyMembersWaitForASurvivorWithoutACommitIndex() {
        // Without reports of connections, the leader learns no incarnations.
        LocalNode<String> leader = group.elect();
        NodeId survivor = leader.status().raft().self();
        CompletableFuture<String> command = leader.propose(Group.bytes("a"));
        group.settle();
        assertThat(command).isCompleted();
        group.restart(survivor);
        assertThat(group.node(survivor.value()).status().raft().commitIndex()).isZero();
        List<NodeId> erased = group.membership.members().stream()
                .filter(id -> !id.equals(survivor))
                .toList();
        erased.forEach(this::erase);
        group.lost = message -> message.from().equals(survivor) && message instanceof PreVoteRequest;
        group.connectAll();
        group.settle();
        group.pass(30_000);
        assertThat(group.node(erased.get(0).value()).status().waitingFor()).contains("it has data");
        group.lost = message -> false;
        group.pass(10_000);
        assertThat(group.node(erased.get(0).value()).status().raft().commitIndex())
                .isPositive();
        assertThat(group.machine(erased.get(0)).applied).containsExactly("a");
    }
}
