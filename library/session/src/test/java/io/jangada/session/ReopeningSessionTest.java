package io.jangada.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.SessionExpiredException;
import io.jangada.session.internal.ReopeningSession;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ReopeningSessionTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final SessionOptions OPTIONS = SessionOptions.DEFAULT
            .withMaxInFlight(2)
            .withWaiting(true)
            .withDeadline(Duration.ofSeconds(5))
            .withAttemptTimeout(SECOND);

    private final VirtualClock clock = new VirtualClock();
    private final FakeGroup group = new FakeGroup(SessionLimits.DEFAULT);
    private @Nullable Throwable afterFailedOpening;
    private int openings;
    private int failingOpening;

    /** Three short commands can wait. */
    private final ReopeningSession<String> sessions = new ReopeningSession<>(OPTIONS, clock, 1_500) {
        @Override
        protected CompletableFuture<Session<String>> open() {
            if (++openings == failingOpening) {
                throw new OutOfMemoryError();
            }
            return Session.open(group, options, clock);
        }

        @Override
        protected @Nullable Throwable failedToOpen(Throwable why) {
            return afterFailedOpening;
        }

        @Override
        protected RaftException timedOut(Duration timeout) {
            return new NotLeaderException("timed out after " + timeout);
        }

        @Override
        protected RuntimeException closedFailure() {
            return new NodeClosedException("closed");
        }
    };

    private CompletableFuture<String> submit(String line) {
        return sessions.submit(RecordingMachine.line(line));
    }

    private CompletableFuture<String> submit(String line, Duration timeout) {
        return sessions.submit(RecordingMachine.line(line), timeout, clock.nanoTime());
    }

    private void expire() {
        group.replica.apply(
                SessionCommand.close(Objects.requireNonNull(sessions.current()).id(), clock.epochMillis()));
    }

    private static Throwable failure(CompletableFuture<?> future) {
        assertThat(future).isCompletedExceptionally();
        return future.handle((result, why) -> Objects.requireNonNull(why)).join();
    }

    @Test
    void theFirstCommandOpensOneSessionAndAllKeepTheirOrder() {
        assertThat(group.proposals() + clock.timers()).isZero();
        group.next(FakeGroup.NO_REPLY);
        List<CompletableFuture<String>> results = List.of(submit("a"), submit("b"), submit("c"));
        clock.advance(SECOND);

        assertThat(results).allMatch(CompletableFuture::isDone);
        assertThat(submit("d")).isCompletedWithValue("d#4");
        assertThat(group.replica.recorded.lines()).containsExactly("a", "b", "c", "d");
        assertThat(openings).isEqualTo(1);
    }

    @Test
    void aCommandWithoutEffectMovesToTheNextSession() {
        submit("a").join();
        expire();

        assertThat(submit("b")).isCompletedWithValue("b#2");
        assertThat(openings).isEqualTo(2);
    }

    @Test
    void theOrderHoldsIfALaterCommandLearnsOfTheExpiryFirst() {
        submit("a").join();
        expire();
        CompletableFuture<Void> network = new CompletableFuture<>();
        group.next(apply -> network.thenApply(arrived -> apply.get()));
        List<CompletableFuture<String>> results = List.of(submit("b"), submit("c"), submit("d"));
        network.complete(null);

        assertThat(results).allMatch(CompletableFuture::isDone);
        assertThat(group.replica.recorded.lines()).containsExactly("a", "b", "c", "d");
    }

    @Test
    void aCommandWithAnUnknownOutcomeEndsWithItsSession() {
        submit("a").join();
        group.next(FakeGroup.REPLY_LOST);
        CompletableFuture<String> result = submit("b");
        expire();
        clock.advance(SECOND);

        assertThat(failure(result))
                .isInstanceOfSatisfying(
                        SessionExpiredException.class,
                        why -> assertThat(why.safeToRetry()).isFalse());
        assertThat(submit("c")).isCompletedWithValue("c#3");
    }

    @Test
    void eachWaitingCommandHasItsOwnDeadlineAndTheOpeningIsRepeated() {
        group.next(1_000, FakeGroup.NO_LEADER);
        CompletableFuture<String> patient = submit("a", Duration.ofMinutes(1));
        CompletableFuture<String> hasty = submit("b", SECOND);
        clock.advance(SECOND);
        assertThat(failure(hasty)).hasMessage("timed out after PT1S");

        clock.advance(Duration.ofSeconds(20));
        assertThat(openings).isGreaterThan(1);
        group.clearReactions();
        clock.advance(Duration.ofSeconds(2));
        assertThat(patient).isCompletedWithValue("a#1");
        assertThat(group.replica.recorded.lines()).containsExactly("a");
    }

    @Test
    void nothingRunsAfterTheLastWaitingCommandHasTimedOut() {
        group.next(1_000, FakeGroup.NO_LEADER);
        CompletableFuture<String> result = submit("a");
        clock.advance(Duration.ofSeconds(20));

        assertThat(failure(result)).hasMessage("timed out after PT5S");
        assertThat(clock.timers()).isZero();
    }

    @Test
    void aCommandAfterItsDeadlineIsNotSent() {
        submit("a").join();

        assertThat(failure(sessions.submit(RecordingMachine.line("b"), SECOND, clock.nanoTime() - SECOND.toNanos())))
                .hasMessage("timed out after PT1S");
        assertThat(group.replica.recorded.lines()).containsExactly("a");
    }

    @Test
    void aFailedOpeningCanFailTheWaitingCommands() {
        afterFailedOpening = new OverloadedException("full");
        group.next(1_000, FakeGroup.NO_LEADER);
        CompletableFuture<String> result = submit("a", Duration.ofMinutes(1));
        clock.advance(OPTIONS.deadline());
        assertThat(failure(result)).isSameAs(afterFailedOpening);

        group.clearReactions();
        assertThat(submit("b")).isCompletedWithValue("b#1");
    }

    @Test
    void anOpeningThatThrowsIsRepeated() {
        failingOpening = 1;
        CompletableFuture<String> result = submit("a");
        clock.advance(OPTIONS.maxBackoff());

        assertThat(result).isCompletedWithValue("a#1");
    }

    @Test
    void theWaitingCommandsHaveALimitAndATimeoutFreesTheirShare() {
        group.next(2, FakeGroup.NO_REPLY);
        List<CompletableFuture<String>> waiting = List.of(submit("a", SECOND), submit("b"), submit("c"));
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
        assertThat(failure(submit("d"))).isInstanceOf(OverloadedException.class);

        clock.advance(SECOND);
        CompletableFuture<String> admitted = submit("e");
        clock.advance(SECOND);
        assertThat(admitted).isCompletedWithValue("e#3");
    }

    @Test
    void anInvalidCommandDoesNotStopTheOthers() {
        group.next(FakeGroup.NO_REPLY);
        CompletableFuture<String> invalid = submit("a", Duration.ofDays(2));
        CompletableFuture<String> valid = submit("b");
        clock.advance(SECOND);

        assertThat(failure(invalid)).isInstanceOf(IllegalArgumentException.class);
        assertThat(valid).isCompletedWithValue("b#1");
    }

    @Test
    void aCloseCompletesTheCommandsInTheSessionAndThenDeletesIt() {
        submit("a").join();
        group.next(FakeGroup.REPLY_LOST);
        CompletableFuture<String> sent = submit("b");
        sessions.close();
        assertThat(failure(submit("c"))).hasMessage("closed");

        clock.advance(SECOND);
        assertThat(sent).isCompletedWithValue("b#2");
        assertThat(group.replica.machine.sessionCount()).isZero();
    }

    @Test
    void aCloseFailsTheWaitingCommandsAndDeletesASessionThatOpensLater() {
        group.next(FakeGroup.NO_REPLY);
        CompletableFuture<String> waiting = submit("a");
        sessions.close();
        assertThat(failure(waiting)).hasMessage("closed");

        clock.advance(SECOND);
        assertThat(group.proposals()).as("two attempts to open, and the close").isEqualTo(3);
        assertThat(group.replica.machine.sessionCount()).isZero();
    }
}
