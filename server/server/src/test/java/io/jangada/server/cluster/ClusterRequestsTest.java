package io.jangada.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.error.CommandTooLargeException;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.NodeFailedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.api.spi.Clock;
import io.jangada.core.model.NodeId;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests requests without a leader, at their deadlines, and at the limits. */
class ClusterRequestsTest {
    private static final NodeId SELF = NodeId.of(1);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final FakeNode<String> node = new FakeNode<>(SELF, (index, term, command) -> "applied " + index);
    private final LeaderWatch watch = new LeaderWatch(node);
    private final ClusterRequests<String> requests = new ClusterRequests<>(node, watch, 3, Clock.SYSTEM);

    @AfterEach
    void stopTimer() {
        timer.shutdownNow();
    }

    @Test
    void aProposalReturnsItsResult() throws Exception {
        assertThat(propose(Duration.ofSeconds(10)).get(60, TimeUnit.SECONDS)).isEqualTo("applied 1");
    }

    @Test
    void allCallersAfterTheStartOfASharedBarrierShareTheNext() throws Exception {
        node.hangNext();
        CompletableFuture<Long> first = requests.sharedBarrier(Duration.ofDays(1), timer);
        timer.submit(() -> {}).get();
        CompletableFuture<Long> next = requests.sharedBarrier(Duration.ofDays(1), timer);
        timer.submit(() -> {}).get();
        assertThat(requests.sharedBarrier(Duration.ofDays(1), timer))
                .isSameAs(next)
                .isNotSameAs(first);
        assertThat(node.calls()).isOne();
    }

    @Test
    void aProposalWaitsForALeader() throws Exception {
        node.lead(NodeId.NONE, 4);
        node.failNext(new NotLeaderException(NodeId.NONE));

        CompletableFuture<String> waiting = propose(Duration.ofSeconds(30));
        assertThat(waiting).isNotDone();
        node.lead(SELF, 5);

        assertThat(waiting.get(60, TimeUnit.SECONDS)).isEqualTo("applied 1");
        assertThat(node.calls()).isEqualTo(2);
    }

    @Test
    void aStatusChangeBeforeTheWaitIsNotMissed() {
        long seen = watch.generation();
        node.lead(SELF, 9);
        boolean[] ran = new boolean[1];
        watch.onChangeSince(seen, () -> ran[0] = true);
        assertThat(ran[0]).isTrue();
    }

    @Test
    void aRejectionByAKnownLeaderIsRetried() throws Exception {
        node.failNext(new NotLeaderException(NodeId.of(2)));
        assertThat(propose(Duration.ofSeconds(30)).get(60, TimeUnit.SECONDS)).isEqualTo("applied 1");
    }

    @Test
    void withoutALeaderTheErrorAtTheDeadlineIsNoLeader() {
        node.lead(NodeId.NONE, 4);
        node.failNext(new NotLeaderException(NodeId.NONE));
        assertFailure(propose(Duration.ofMillis(1)), ServerError.NO_LEADER);
    }

    @Test
    void aProposalInProgressAtTheDeadlineTimesOutAndIsNotRepeated() {
        node.hangNext();
        assertFailure(propose(Duration.ofMillis(1)), ServerError.TIMED_OUT);
        assertThat(node.calls()).isEqualTo(1);
    }

    @Test
    void anUnknownOutcomeIsNeverRepeated() {
        node.failNext(new OutcomeUnknownException("leadership was lost"));
        assertFailure(propose(Duration.ofSeconds(30)), ServerError.LEADER_FAILED);
        assertThat(node.calls()).isEqualTo(1);
    }

    @Test
    void everyOtherFailureOfTheNodeHasItsError() {
        Map<RaftException, ServerError> table = Map.of(
                new OverloadedException(OverloadedException.Limit.SPACE, "no room"), ServerError.NO_SPACE,
                new CommandTooLargeException("large"), ServerError.REQUEST_TOO_LARGE,
                new NodeClosedException("closed"), ServerError.STOPPED,
                new NodeFailedException("failed", new IOException("disk")), ServerError.STOPPED);
        table.forEach((failure, error) -> {
            node.failNext(failure);
            assertFailure(propose(Duration.ofSeconds(30)), error);
        });
    }

    @Test
    void anUnconfirmedReadIsRepeated() throws Exception {
        node.failNext(new ReadTimeoutException("no majority answered"));
        long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        assertThat(requests.readBarrier(deadline, timer).get(60, TimeUnit.SECONDS))
                .isZero();
        assertThat(node.calls()).isEqualTo(2);
    }

    @Test
    void aReadOfAMemberThatLagsDoesNotBlameTheLeader() {
        for (int attempt = 0; attempt < 10_000; attempt++) {
            node.failNext(new ReadTimeoutException("this node did not catch up"));
        }
        assertFailure(requests.readBarrier(System.nanoTime(), timer), ServerError.TIMED_OUT);
    }

    @Test
    void pendingRequestsAreLimited() throws Exception {
        node.lead(NodeId.NONE, 4);
        for (int i = 0; i < 3; i++) {
            node.failNext(new NotLeaderException(NodeId.NONE));
        }
        CompletableFuture<String> first = propose(Duration.ofSeconds(30));
        CompletableFuture<String> second = propose(Duration.ofSeconds(30));
        CompletableFuture<String> third = propose(Duration.ofSeconds(30));
        assertFailure(propose(Duration.ofSeconds(30)), ServerError.TOO_MANY_REQUESTS);

        node.lead(SELF, 5);
        CompletableFuture.allOf(first, second, third).get(60, TimeUnit.SECONDS);
        assertThat(propose(Duration.ofSeconds(30)).get(60, TimeUnit.SECONDS)).isEqualTo("applied 4");
    }

    @Test
    void writesWaitWhileTheNodeIsOverloaded() throws Exception {
        node.failNext(new OverloadedException("full"));
        assertThat(propose(Duration.ofSeconds(30)).get(60, TimeUnit.SECONDS)).startsWith("applied");
        assertThat(node.calls()).isEqualTo(2);
    }

    @Test
    void writesAreRejectedIfApplyingLagsFarBehindUntilTheirDeadline() {
        node.lagBehind(5_001);
        assertFailure(propose(Duration.ofMillis(100)), ServerError.TOO_MANY_REQUESTS);
        assertThat(node.calls()).isZero();
    }

    private CompletableFuture<String> propose(Duration timeout) {
        return requests.propose(new byte[] {1}, Supplier::get, System.nanoTime() + timeout.toNanos(), timer);
    }

    private static void assertFailure(CompletableFuture<?> request, ServerError error) {
        assertThatThrownBy(() -> request.get(60, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        ServerException.class,
                        failure -> assertThat(failure.error()).isEqualTo(error));
    }
}
