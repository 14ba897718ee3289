package io.jangada.contract.order;

import static io.jangada.contract.order.SteppedMembers.idOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.TransferFailedException;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.TransferOutcome;
import io.jangada.node.LocalNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Calls of {@code requestTransfer}. */
class TransferRequestTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final NodeId NEW = NodeId.of(4);

    private final SteppedMembers<Long> members;
    private final LocalNode<Long> leader;
    private final LocalNode<Long> follower;

    TransferRequestTest(@TempDir Path folder) {
        members = new SteppedMembers<>(folder, () -> (index, term, command) -> index);
        leader = members.leader();
        follower = members.followers().get(0);
    }

    @AfterEach
    void close() {
        members.close();
    }

    private void change(MembershipStep step) {
        leader.changeMembership(MembershipChange.of(step), LIMIT);
    }

    private static void assertFails(CompletableFuture<NodeId> request, TransferOutcome outcome) {
        assertThat(request.handle((leader, failure) -> failure).getNow(null))
                .isInstanceOfSatisfying(TransferFailedException.class, e -> assertThat(e.outcome())
                        .isEqualTo(outcome));
    }

    @Test
    void aRequestThatFollowsCommandsNeedsNoRepetition() {
        follower.propose(new byte[1]);
        CompletableFuture<NodeId> request = follower.requestTransfer(idOf(follower), LIMIT);
        members.pass(50);
        assertThat(request).isCompletedWithValue(idOf(follower));
    }

    @Test
    void aJoiningMemberLeadsAfterItsPromotion() {
        CompletableFuture<NodeId> request = members.add(NEW).requestTransfer(NEW, LIMIT);
        change(new MembershipStep.AddVoter(NEW, MemberInfo.UNKNOWN));
        members.passUntil(request::isDone);
        assertThat(request).isCompletedWithValue(NEW);
    }

    @Test
    void aLaggingMemberCanNameAVoterThatItDoesNotKnowYet() {
        members.lost =
                message -> message instanceof AppendRequest && message.to().equals(idOf(follower));
        members.add(NEW);
        change(new MembershipStep.AddVoter(NEW, MemberInfo.UNKNOWN));
        members.passUntil(() -> leader.status().raft().currentMembership().isVoter(NEW));
        CompletableFuture<NodeId> request = follower.requestTransfer(NEW, LIMIT);
        members.pass(100);
        members.lost = message -> false;
        members.passUntil(request::isDone);
        assertThat(request).isCompletedWithValue(NEW);
    }

    @Test
    void anOpenChangeDelaysARequestOnlyUntilItsRepetition() {
        members.lost = message -> message instanceof AppendResponse;
        change(new MembershipStep.AddLearner(NEW, MemberInfo.UNKNOWN));
        CompletableFuture<NodeId> request = follower.requestTransfer(idOf(follower), LIMIT);
        members.pass(50);
        members.lost = message -> false;
        members.pass(2_000);
        assertThat(request).isCompletedWithValue(idOf(follower));
    }

    @Test
    void aLearnerAndAStrangerAreRejected() {
        members.add(NEW);
        change(new MembershipStep.AddLearner(NEW, MemberInfo.UNKNOWN));
        members.pass(500);
        CompletableFuture<NodeId> learner = follower.requestTransfer(NEW, LIMIT);
        CompletableFuture<NodeId> stranger = follower.requestTransfer(NodeId.of(9), LIMIT);
        members.pass(50);
        assertFails(learner, TransferOutcome.BAD_TARGET);
        assertFails(stranger, TransferOutcome.BAD_TARGET);
    }

    /** Returns a request that waits, because its target lags. */
    private CompletableFuture<NodeId> waitingRequestAt(LocalNode<Long> node) {
        members.lost =
                message -> message instanceof AppendRequest && message.to().equals(idOf(follower));
        leader.propose(new byte[1]);
        members.pass(1_000);
        CompletableFuture<NodeId> request = node.requestTransfer(idOf(follower), LIMIT);
        members.pass(100);
        members.lost = message -> false;
        return request;
    }

    @Test
    void aCancelledRequestIsNotRepeated() {
        waitingRequestAt(follower).cancel(false);
        members.pass(5_000);
        assertThat(members.leader()).isSameAs(leader);
    }

    @Test
    void abortTransferEndsTheRequestsOfItsNode() {
        for (LocalNode<Long> node : List.of(follower, leader)) {
            CompletableFuture<NodeId> request = waitingRequestAt(node);
            node.abortTransfer();
            members.pass(5_000);
            assertFails(request, TransferOutcome.ABORTED);
            assertThat(members.leader()).isSameAs(leader);
        }
    }

    @Test
    void anAbortIsNotLostIfOperationsAreRejected() {
        CompletableFuture<NodeId> request = waitingRequestAt(follower);
        for (int i = 0; i < 1_000; i++) {
            follower.requestTransfer(idOf(leader), LIMIT);
        }
        follower.abortTransfer();
        members.pass(10);
        assertFails(request, TransferOutcome.ABORTED);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void abortTransferSparesALaterRequest(boolean leads, boolean direct) {
        LocalNode<Long> node = leads ? leader : follower;
        node.propose(new byte[1]);
        node.abortTransfer();
        CompletableFuture<NodeId> request =
                direct ? node.transferLeadership(idOf(follower), LIMIT) : node.requestTransfer(idOf(follower), LIMIT);
        members.pass(100);
        assertThat(request).isCompletedWithValue(idOf(follower));
    }
}
