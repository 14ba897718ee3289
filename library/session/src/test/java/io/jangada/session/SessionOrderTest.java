package io.jangada.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SessionOrderTest {
    private static final long FIRST = SessionCommand.FIRST_ORDERED_SEQUENCE + 7;
    private static final Duration SECOND = Duration.ofSeconds(1);

    private final VirtualClock clock = new VirtualClock();
    private final FakeGroup group = new FakeGroup(SessionLimits.DEFAULT);
    private final Session<String> session =
            Session.open(group, SessionOptions.DEFAULT, clock).join();

    /** The attempts that have neither arrived nor failed. */
    private final List<Runnable> inTheNetwork = new ArrayList<>();

    private final FakeGroup.Reaction delayed = apply -> {
        CompletableFuture<SessionReply<String>> reply = new CompletableFuture<>();
        inTheNetwork.add(() -> reply.complete(apply.get()));
        return reply;
    };

    private CompletableFuture<String> submit(String line) {
        return session.submit(RecordingMachine.line(line));
    }

    private List<CompletableFuture<String>> submitAll(List<String> lines) {
        return lines.stream().map(this::submit).toList();
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    private void deliver() {
        List<Runnable> attempts = List.copyOf(inTheNetwork);
        inTheNetwork.clear();
        attempts.forEach(Runnable::run);
    }

    private static Throwable failure(CompletableFuture<?> future) {
        assertThat(future).isCompletedExceptionally();
        return future.handle((result, why) -> Objects.requireNonNull(why)).join();
    }

    private static boolean executesAfterAGap(Replica replica, long first) {
        return replica.send(replica.open(0), first + 1, first - 1, 0) instanceof SessionReply.Done<String>;
    }

    @Test
    void onlyAnUpgradedTableRequiresThePredecessorAndOnlyOfHighNumbers() {
        Replica replica = new Replica(SessionLimits.DEFAULT);
        assertThat(executesAfterAGap(replica, FIRST)).isTrue();
        assertThat(executesAfterAGap(replica.upgrade(), FIRST)).isFalse();
        assertThat(executesAfterAGap(replica, 7)).as("a client of 0.7.0").isTrue();
    }

    @Test
    void aSnapshotHasTheRuleOfItsTable() throws IOException {
        Replica old = new Replica(SessionLimits.DEFAULT);
        Replica copy = new Replica(SessionLimits.DEFAULT);
        copy.restore(group.replica, group.replica.snapshot());
        assertThat(executesAfterAGap(copy, FIRST)).isFalse();
        copy.restore(old, old.snapshot());
        assertThat(executesAfterAGap(copy, FIRST)).isTrue();
    }

    @Test
    void commandsThatArriveInReverseTakeEffectInOrderWithoutAPause() {
        group.next(10_000, delayed);
        List<CompletableFuture<String>> results = submitAll(numbers(64));
        while (!inTheNetwork.isEmpty()) {
            Collections.reverse(inTheNetwork);
            deliver();
        }
        assertThat(results).allMatch(CompletableFuture::isDone);
        assertThat(group.replica.recorded.lines()).isEqualTo(numbers(64));
        assertThat(group.proposals()).isLessThan(4 * 64);
    }

    @Test
    void anOutageRepeatsOnlyTheOldestCommandAndThePipelineFillsAgain() {
        group.next(10_000, FakeGroup.NO_LEADER);
        submitAll(numbers(64));
        clock.advance(Duration.ofSeconds(7));
        assertThat(group.proposals()).isLessThan(40);

        group.clearReactions();
        group.next(10_000, delayed);
        clock.advance(SECOND);
        for (int roundTrip = 0; roundTrip < 7; roundTrip++) {
            deliver();
        }
        assertThat(group.replica.recorded.lines()).isEqualTo(numbers(64));
        submitAll(numbers(64));
        assertThat(inTheNetwork).hasSize(64);
    }

    @Test
    void aCommandWithAnUnknownOutcomeNeverFollowsALaterOne() {
        group.next(FakeGroup.NO_REPLY, delayed);
        submit("earlier");
        CompletableFuture<String> lost = session.submit(RecordingMachine.line("lost"), SECOND);
        clock.advance(SECOND);
        assertThat(failure(lost)).isInstanceOf(OutcomeUnknownException.class);
        CompletableFuture<String> later = submit("later");
        clock.advance(SessionOptions.DEFAULT.attemptTimeout());
        assertThat(later).isCompleted();
        deliver();
        assertThat(group.replica.recorded.lines()).containsExactly("earlier", "later");
    }

    @Test
    void aRejectedCommandDelaysLaterOnesOnlyUntilTheEarlierOnesHaveEnded() {
        group.next(delayed, apply -> CompletableFuture.failedFuture(new CommandRejectedException("invalid", null)));
        List<CompletableFuture<String>> results = submitAll(List.of("a", "invalid", "b"));
        deliver();
        assertThat(results).allMatch(CompletableFuture::isDone);
        assertThat(group.replica.recorded.lines()).containsExactly("a", "b");
        assertThat(group.proposals()).isEqualTo(1 + 3);
    }

    @Test
    void aCommandThatWaitsForAnEarlierOneReportsItsObstacle() {
        group.next(10_000, FakeGroup.NO_LEADER);
        submit("patient");
        CompletableFuture<String> hasty = session.submit(new byte[1], SECOND);
        clock.advance(SECOND);
        assertThat(failure(hasty)).isInstanceOf(NotLeaderException.class);
    }

    @Test
    void aCommandThatAFullDiskRejectsMakesWayForLaterOnes() {
        FakeGroup.Reaction full = apply ->
                CompletableFuture.failedFuture(new OverloadedException(OverloadedException.Limit.SPACE, "full"));
        group.next(10_000, full);
        CompletableFuture<String> put = submit("put");
        clock.advance(SECOND.multipliedBy(5));
        assertThat(put).isNotDone();

        group.clearReactions();
        group.next(full);
        CompletableFuture<String> delete = submit("delete");
        clock.advance(SECOND);
        assertThat(failure(put)).hasMessageContaining("full");
        assertThat(delete).isCompletedWithValue("delete#1");
    }
}
