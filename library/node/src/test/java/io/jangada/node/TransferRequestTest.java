package io.jangada.node;

import static io.jangada.node.Group.idOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.TransferFailedException;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.TransferOutcome;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls of {@code requestTransfer}. */
class TransferRequestTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final NodeId NEW = NodeId.of(4);

    private final Group group = new Group(3, true);
    private final LocalNode<String> leader = group.elect();
    private final LocalNode<String> follower = group.followerOf(leader);

    TransferRequestTest() {
        group.connectAll();
        group.pass(200);
    }

    private LocalNode<String> addNew() {
        LocalNode<String> node = group.add(NEW);
        group.connectAll();
        return node;
    }

    private void change(MembershipStep step) {
        leader.changeMembership(MembershipChange.of(step), LIMIT);
    }

    private static void assertFails(CompletableFuture<NodeId> request, TransferOutcome outcome) {
        assertThat(request.handle((leader, failure) -> failure).getNow(null))
                .isInstanceOfSatisfying(
                        TransferFailedException.class,
                        e -> assertThat(e.outcome()).isEqualTo(outcome));
    }

    @Test
    void aRequestThatFollowsCommandsNeedsNoRepetition() {
        follower.propose(new byte[1]);
        CompletableFuture<NodeId> request = follower.requestTransfer(idOf(follower), LIMIT);
        group.pass(50);
        assertThat(request).isCompletedWithValue(idOf(follower));
    }

    @Test
    void aJoiningMemberLeadsAfterItsPromotion() {
        CompletableFuture<NodeId> request = addNew().requestTransfer(NEW, LIMIT);
        change(new MembershipStep.AddVoter(NEW, MemberInfo.UNKNOWN));
        group.passUntil(request::isDone);
        assertThat(request).isCompletedWithValue(NEW);
    }

    @Test
    void aLaggingMemberCanNameAVoterThatItDoesNotKnowYet() {
        group.lost = message -> message instanceof AppendRequest && message.to().equals(idOf(follower));
        addNew();
        change(new MembershipStep.AddVoter(NEW, MemberInfo.UNKNOWN));
        group.passUntil(() -> leader.status().raft().currentMembership().isVoter(NEW));
        CompletableFuture<NodeId> request = follower.requestTransfer(NEW, LIMIT);
        group.pass(100);
        group.lost = message -> false;
        group.passUntil(request::isDone);
        assertThat(request).isCompletedWithValue(NEW);
    }

    @Test
    void anOpenChangeDelaysARequestOnlyUntilItsRepetition() {
        group.lost = message -> message instanceof AppendResponse;
        change(new MembershipStep.AddLearner(NEW, MemberInfo.UNKNOWN));
        CompletableFuture<NodeId> request = follower.requestTransfer(idOf(follower), LIMIT);
        group.pass(50);
        group.lost = message -> false;
        group.pass(2_000);
        assertThat(request).isCompletedWithValue(idOf(follower));
    }

    @Test
    void aLearnerAndAStrangerAreRejected() {
        addNew();
        change(new MembershipStep.AddLearner(NEW, MemberInfo.UNKNOWN));
        group.pass(500);
        CompletableFuture<NodeId> learner = follower.requestTransfer(NEW, LIMIT);
        CompletableFuture<NodeId> stranger = follower.requestTransfer(NodeId.of(9), LIMIT);
        group.pass(50);
        assertFails(learner, TransferOutcome.BAD_TARGET);
        assertFails(stranger, TransferOutcome.BAD_TARGET);
    }

    /** Returns a request that waits, because its target lags. */
    private CompletableFuture<NodeId> waitingRequestAt(LocalNode<String> node) {
        group.lost = message -> message instanceof AppendRequest && message.to().equals(idOf(follower));
        leader.propose(new byte[1]);
        group.pass(1_000);
        CompletableFuture<NodeId> request = node.requestTransfer(idOf(follower), LIMIT);
        group.pass(100);
        group.lost = message -> false;
        return request;
    }

    @Test
    void aCancelledRequestIsNotRepeated() {
        waitingRequestAt(follower).cancel(false);
        group.pass(5_000);
        assertThat(group.elect()).isSameAs(leader);
    }

    @Test
    void abortTransferEndsTheRequestsOfItsNode() {
        for (LocalNode<String> node : List.of(follower, leader)) {
            CompletableFuture<NodeId> request = waitingRequestAt(node);
            node.abortTransfer();
            group.pass(5_000);
            assertFails(request, TransferOutcome.ABORTED);
            assertThat(group.elect()).isSameAs(leader);
        }
    }

    @Test
    void anAbortIsNotLostIfOperationsAreRejected() {
        CompletableFuture<NodeId> request = waitingRequestAt(follower);
        for (int i = 0; i < 1_000; i++) {
            follower.requestTransfer(idOf(leader), LIMIT);
        }
        follower.abortTransfer();
        group.pass(10);
        assertFails(request, TransferOutcome.ABORTED);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void abortTransferSparesALaterRequest(boolean leads, boolean direct) {
        LocalNode<String> node = leads ? leader : follower;
        node.propose(new byte[1]);
        node.abortTransfer();
        CompletableFuture<NodeId> request =
                direct ? node.transferLeadership(idOf(follower), LIMIT) : node.requestTransfer(idOf(follower), LIMIT);
        group.pass(100);
        assertThat(request).isCompletedWithValue(idOf(follower));
    }
}
