package io.jangada.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.error.CommandTooLargeException;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.SessionExpiredException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

final class SessionTest {
    private static final Duration LIFE = Duration.ofSeconds(60);
    private static final SessionOptions OPTIONS = SessionOptions.DEFAULT
            .withMaxInFlight(4)
            .withDeadline(Duration.ofSeconds(10))
            .withAttemptTimeout(Duration.ofSeconds(1))
            .withBackoff(Duration.ofMillis(10), Duration.ofMillis(200));

    private final VirtualClock clock = new VirtualClock();
    private final FakeGroup group =
            new FakeGroup(SessionLimits.DEFAULT.withTimeToLive(LIFE).withMaxSessions(3));

    private Session<String> open() {
        return Session.open(group, OPTIONS, clock).join();
    }

    private CompletableFuture<String> submit(Session<String> session, String line) {
        return session.submit(RecordingMachine.line(line));
    }

    private static RaftException failure(CompletableFuture<?> future) {
        assertThat(future).isCompletedExceptionally();
        Throwable failure =
                future.handle((result, why) -> Objects.requireNonNull(why)).join();
        assertThat(failure).isInstanceOf(RaftException.class);
        return (RaftException) failure;
    }

    @Test
    void commandsAreExecutedInOrderAndAcknowledged() {
        try (Session<String> session = open()) {
            assertThat(session.id()).isEqualTo(2);
            for (int i = 1; i <= 100; i++) {
                assertThat(submit(session, "a" + i)).isCompletedWithValue("a" + i + "#" + i);
            }
            assertThat(group.replica.machine.resultBytes()).isLessThan(50);
            // One timer for all attempts and one for keep-alives.
            assertThat(clock.timers()).isLessThanOrEqualTo(2);
        }
        assertThat(group.replica.machine.sessionCount()).isZero();
    }

    @Test
    void aCommandWithALostReplyIsRepeatedAndTakesEffectOnce() {
        Session<String> session = open();
        group.next(FakeGroup.REPLY_LOST, FakeGroup.REPLY_LOST, FakeGroup.LOST, FakeGroup.NO_LEADER);
        CompletableFuture<String> result = submit(session, "a");
        assertThat(result).isNotDone();
        clock.advance(Duration.ofSeconds(1));
        assertThat(result).isCompletedWithValue("a#1");
        assertThat(group.replica.recorded.lines()).containsExactly("a");
        assertThat(group.proposals()).isEqualTo(1 + 5);
    }

    @Test
    void aCommandWithoutAReplyIsRepeatedAfterTheAttemptTimeout() {
        Session<String> session = open();
        group.next(FakeGroup.NO_REPLY, FakeGroup.NO_REPLY);
        CompletableFuture<String> result = submit(session, "a");
        clock.advance(Duration.ofMillis(1999));
        assertThat(result).isNotDone();
        clock.advance(Duration.ofMillis(1));
        assertThat(result).isCompletedWithValue("a#1");
        assertThat(group.proposals()).isEqualTo(1 + 3);
    }

    @Test
    void aLateReplyToAnEarlierAttemptCompletesTheCommand() {
        Session<String> session = open();
        CompletableFuture<SessionReply<String>> late = new CompletableFuture<>();
        group.next(apply -> late, FakeGroup.NO_REPLY);
        CompletableFuture<String> result = submit(session, "a");
        clock.advance(Duration.ofMillis(1500));
        late.complete(new SessionReply.Done<>("late", false));
        assertThat(result).isCompletedWithValue("late");
        clock.advance(Duration.ofSeconds(5));
        assertThat(group.proposals()).isEqualTo(1 + 2);
    }

    @Test
    void aLateFailureOfAnEarlierAttemptDoesNotEndTheCurrentOne() {
        Session<String> session = open();
        CompletableFuture<SessionReply<String>> old = new CompletableFuture<>();
        CompletableFuture<SessionReply<String>> current = new CompletableFuture<>();
        group.next(apply -> old, apply -> current);
        CompletableFuture<String> result = submit(session, "a");
        clock.advance(Duration.ofMillis(1500));
        old.completeExceptionally(new CommandTooLargeException("too late"));
        assertThat(result).isNotDone();
        current.complete(new SessionReply.Done<>("current", false));
        assertThat(result).isCompletedWithValue("current");
    }

    @Test
    void aCommandWithoutALeaderFailsWithoutEffect() {
        Session<String> session = open();
        group.next(10_000, FakeGroup.NO_LEADER);
        CompletableFuture<String> result = submit(session, "a");
        clock.advance(Duration.ofMillis(9700));
        assertThat(result).isNotDone();
        clock.advance(Duration.ofMillis(300));
        assertThat(failure(result)).isInstanceOf(NotLeaderException.class);
        assertThat(failure(result).safeToRetry()).isTrue();
        // The pauses increase from 10 ms to 200 ms, minus a random part of up to a half.
        assertThat(group.proposals()).isBetween(45, 120);
    }

    @Test
    void anUnknownOutcomeIsReportedAtTheDeadline() {
        Session<String> session = open();
        group.next(FakeGroup.NO_LEADER, FakeGroup.NO_REPLY).next(10_000, FakeGroup.NO_LEADER);
        CompletableFuture<String> result = submit(session, "a");
        clock.advance(Duration.ofSeconds(10));
        assertThat(failure(result))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("its deadline, which is PT10S")
                .hasCauseInstanceOf(NotLeaderException.class);
        assertThat(failure(result).safeToRetry()).isFalse();
    }

    @Test
    void aCommandCanHaveADeadlineOfItsOwn() {
        Session<String> session = open();
        group.next(10_000, FakeGroup.NO_REPLY);
        CompletableFuture<String> result = session.submit(new byte[1], Duration.ofMillis(300));
        clock.advance(Duration.ofMillis(299));
        assertThat(result).isNotDone();
        clock.advance(Duration.ofMillis(1));
        assertThat(failure(result)).isInstanceOf(OutcomeUnknownException.class).hasMessageContaining("PT0.3S");
    }

    /** The reply to a later command makes the outcome of an abandoned one final. */
    @Test
    void anAbandonedCommandHasNoEffectAfterALaterOne() {
        Session<String> session = open();
        List<Runnable> inTheNetwork = new ArrayList<>();
        group.next(1, apply -> {
            inTheNetwork.add(() -> assertThat(apply.get()).isInstanceOf(SessionReply.Stale.class));
            return new CompletableFuture<>();
        });
        group.next(9, FakeGroup.NO_REPLY);
        CompletableFuture<String> lost = submit(session, "lost");
        clock.advance(Duration.ofSeconds(10));
        assertThat(failure(lost)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(submit(session, "later")).isCompletedWithValue("later#1");
        inTheNetwork.forEach(Runnable::run);
        assertThat(inTheNetwork).hasSize(1);
        assertThat(group.replica.recorded.lines()).containsExactly("later");
    }

    @Test
    void commandsAboveMaxInFlightAreRejected() {
        Session<String> session = open();
        group.next(4, FakeGroup.NO_REPLY);
        CompletableFuture<String> stuck = submit(session, "1");
        for (int i = 2; i <= 4; i++) {
            assertThat(submit(session, Integer.toString(i))).isNotDone();
        }
        assertThat(failure(submit(session, "5")))
                .isInstanceOf(OverloadedException.class)
                .hasMessageContaining("maxInFlight is 4");
        clock.advance(Duration.ofSeconds(1));
        assertThat(stuck).isCompletedWithValue("1#1");
        assertThat(submit(session, "6")).isCompletedWithValue("6#5");
    }

    /** The client cannot acknowledge results after a command that has no reply. */
    @Test
    void aCommandThatIsTooFarAheadWaitsForTheOldest() {
        group.replica.apply(SessionCommand.setLimits(
                group.replica.machine.limits().withMaxResultsPerSession(3), clock.epochMillis()));
        Session<String> session = open();
        group.next(FakeGroup.repliesAfter(new CompletableFuture<>()));
        CompletableFuture<String> stuck = submit(session, "1");
        assertThat(submit(session, "2")).isCompletedWithValue("2#2");
        assertThat(submit(session, "3")).isCompletedWithValue("3#3");
        CompletableFuture<String> waiting = submit(session, "4");
        clock.advance(Duration.ofMillis(900));
        assertThat(waiting).isNotDone();
        clock.advance(Duration.ofMillis(600));
        assertThat(stuck).isCompletedWithValue("1#1");
        assertThat(waiting).isCompletedWithValue("4#4");
    }

    /** Each refused command pauses, and so becomes the oldest one. The session would never regain its rate. */
    @Test
    void afterARefusalCommandsThatAreTooFarAheadWaitWithoutPauses() {
        int limit = SessionLimits.DEFAULT.maxResultsPerSession();
        Session<String> session = open();
        CompletableFuture<Boolean> late = new CompletableFuture<>();
        group.next(FakeGroup.repliesAfter(late));
        for (int i = 0; i <= limit; i++) {
            CompletableFuture<String> _ = submit(session, "early");
        }
        int proposals = group.proposals();

        List<CompletableFuture<String>> waiting = List.of(submit(session, "a"), submit(session, "b"));
        assertThat(group.proposals()).isEqualTo(proposals);
        assertThat(failure(submit(session, "c"))).hasMessageContaining("4 commands in progress");
        late.complete(true);
        assertThat(waiting).allMatch(each -> each.isDone() && !each.isCompletedExceptionally());
    }

    @Test
    void anIdleSessionSendsKeepAlivesThatAcknowledgeItsLastResult() {
        Session<String> session = open();
        Session<String> other = open();
        assertThat(submit(session, "a")).isDone();
        for (int i = 0; i < 100; i++) {
            clock.advance(LIFE.dividedBy(4));
            assertThat(submit(other, "b")).isDone();
        }
        assertThat(group.replica.machine.resultBytes()).isEqualTo(32 + "b#101".length());
        assertThat(submit(session, "c")).isCompletedWithValue("c#102");
        // The idle session sends three keep-alives in each time to live, and the busy one none.
        assertThat(group.proposals()).isBetween(2 + 102 + 70, 2 + 102 + 80);
    }

    @Test
    void keepAlivesAreRepeatedWhileThereIsNoLeader() {
        Session<String> session = open();
        clock.advance(Duration.ofSeconds(19));
        group.next(10_000, FakeGroup.NO_LEADER);
        clock.advance(Duration.ofSeconds(40));
        group.clearReactions();
        clock.advance(Duration.ofSeconds(5));
        assertThat(submit(session, "a")).isCompletedWithValue("a#1");
        assertThat(session.isOver()).isFalse();
    }

    @Test
    void anExpiredSessionReportsWhichCommandsMayHaveTakenEffect() {
        Session<String> session = open();
        group.next(FakeGroup.REPLY_LOST, FakeGroup.NO_LEADER).next(10_000, FakeGroup.NO_LEADER);
        CompletableFuture<String> inDoubt = submit(session, "a");
        CompletableFuture<String> untouched = submit(session, "b");
        clock.advance(Duration.ofSeconds(2));
        // Another client advances log time.
        group.replica.open(clock.epochMillis() + LIFE.toMillis() + 1);
        group.clearReactions();
        clock.advance(Duration.ofSeconds(1));
        assertThat(failure(inDoubt)).isInstanceOf(SessionExpiredException.class).hasMessageContaining("has expired");
        assertThat(failure(inDoubt).safeToRetry()).isFalse();
        assertThat(failure(untouched)).isInstanceOf(SessionExpiredException.class);
        assertThat(failure(untouched).safeToRetry()).isTrue();
        assertThat(group.replica.recorded.lines()).containsExactly("a");
        assertThat(session.isOver()).isTrue();
        assertThat(failure(submit(session, "c")).safeToRetry()).isTrue();
        session.close();
        int sent = group.proposals();
        clock.advance(LIFE.multipliedBy(3));
        assertThat(group.proposals()).isEqualTo(sent);
        assertThat(clock.timers()).isZero();
    }

    /** A command in flight may have been applied before the session expired. */
    @Test
    void aReplyInFlightIsAcceptedAfterTheSessionHasExpired() {
        Session<String> session = open();
        CompletableFuture<SessionReply<String>> slow = new CompletableFuture<>();
        List<SessionReply<String>> answer = new ArrayList<>();
        group.next(apply -> {
            answer.add(apply.get());
            return slow;
        });
        CompletableFuture<String> result = submit(session, "a");
        group.replica.open(clock.epochMillis() + LIFE.toMillis() + 1);
        assertThat(failure(submit(session, "b"))).isInstanceOf(SessionExpiredException.class);
        assertThat(result).isNotDone();
        slow.complete(answer.get(0));
        assertThat(result).isCompletedWithValue("a#1");
    }

    @Test
    void aCommandWithoutAnswerFailsWhenItsAttemptEndsAfterTheSession() {
        Session<String> session = open();
        group.next(FakeGroup.NO_REPLY);
        CompletableFuture<String> result = submit(session, "a");
        group.replica.open(clock.epochMillis() + LIFE.toMillis() + 1);
        assertThat(submit(session, "b")).isCompletedExceptionally();
        clock.advance(Duration.ofSeconds(1));
        assertThat(failure(result)).isInstanceOf(SessionExpiredException.class);
        assertThat(failure(result).safeToRetry()).isFalse();
    }

    @Test
    void closingWaitsForCommandsInProgress() {
        Session<String> session = open();
        group.next(FakeGroup.NO_LEADER);
        CompletableFuture<String> result = submit(session, "a");
        session.close();
        session.close();
        assertThat(failure(submit(session, "b"))).hasMessageContaining("was closed");
        assertThat(group.replica.machine.sessionCount()).isEqualTo(1);
        clock.advance(Duration.ofSeconds(1));
        assertThat(result).isCompletedWithValue("a#1");
        assertThat(group.replica.machine.sessionCount()).isZero();
        assertThat(group.proposals()).isEqualTo(1 + 2 + 1);
        clock.advance(LIFE);
        assertThat(clock.timers()).isZero();
    }

    @Test
    void closingIsRepeatedUntilItHasAReply() {
        Session<String> session = open();
        group.next(FakeGroup.LOST, FakeGroup.NO_REPLY);
        session.close();
        clock.advance(Duration.ofSeconds(2));
        assertThat(group.replica.machine.sessionCount()).isZero();
    }

    @Test
    void permanentFailuresAreNotRepeated() {
        Session<String> session = open();
        group.next(apply -> CompletableFuture.failedFuture(new CommandTooLargeException("1 MiB is the limit")));
        assertThat(failure(submit(session, "a"))).isInstanceOf(CommandTooLargeException.class);
        group.next(apply -> {
            throw new IllegalStateException("broken");
        });
        assertThat(failure(submit(session, "b")))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasRootCauseMessage("broken");
        assertThat(group.proposals()).isEqualTo(1 + 2);
    }

    @Test
    void openingWaitsForAFreeSessionUntilTheDeadline() {
        List<Session<String>> sessions = List.of(open(), open(), open());
        CompletableFuture<Session<String>> fourth = Session.open(group, OPTIONS, clock);
        CompletableFuture<Session<String>> fifth = Session.open(group, OPTIONS, clock);
        clock.advance(Duration.ofSeconds(5));
        assertThat(fourth).isNotDone();
        sessions.get(0).close();
        clock.advance(Duration.ofSeconds(1));
        assertThat(fourth).isCompleted();
        clock.advance(Duration.ofSeconds(4));
        assertThat(failure(fifth)).isInstanceOf(OverloadedException.class).hasMessageContaining("maxSessions is 3");
    }

    @Test
    void aProposerOfYourOwnCanUseAnotherNode() {
        Session<String> session = open();
        group.next(apply -> CompletableFuture.failedFuture(new NodeClosedException("closed")));
        CompletableFuture<String> result = submit(session, "a");
        clock.advance(Duration.ofSeconds(1));
        assertThat(result).isCompletedWithValue("a#1");
    }

    @Test
    void aSessionOfOneNodeEndsWithTheNode() {
        ProposingNode node = new ProposingNode(group);
        Session<String> session = Session.open(node, OPTIONS, clock).join();
        group.next(FakeGroup.REPLY_LOST)
                .next(10_000, apply -> CompletableFuture.failedFuture(new NodeClosedException("closed")));
        CompletableFuture<String> inDoubt = submit(session, "a");
        clock.advance(Duration.ofSeconds(1));
        assertThat(failure(inDoubt)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(failure(submit(session, "b"))).isInstanceOf(NodeClosedException.class);
        assertThat(group.proposals()).isEqualTo(1 + 3);
        clock.advance(LIFE);
        assertThat(session.isOver()).isTrue();
        assertThat(failure(submit(session, "c"))).hasMessageContaining("node of session 2 has stopped");
        clock.advance(LIFE.multipliedBy(2));
        assertThat(clock.timers()).isZero();
        assertThatThrownBy(() -> Session.open(node, OPTIONS, clock).join())
                .hasCauseInstanceOf(NodeClosedException.class);
    }

    /** The caller may use its array again before the command is repeated. */
    @Test
    void aRepeatedCommandHasItsOriginalBytes() {
        Session<String> session = open();
        group.next(FakeGroup.NO_LEADER);
        byte[] command = RecordingMachine.line("a");
        CompletableFuture<String> result = session.submit(command);
        Arrays.fill(command, (byte) 'b');
        clock.advance(Duration.ofSeconds(1));
        assertThat(result).isCompletedWithValue("a#1");
    }

    /** The node must have time before the deadline to report that it had no leader. */
    @Test
    void aNodeWithoutALeaderReportsBeforeTheDeadlineThatTheCommandHadNoEffect() {
        SessionOptions options = SessionOptions.DEFAULT;
        List<Duration> timeouts = new ArrayList<>();
        Session<String> session = Session.open(new SlowNode(group, clock, timeouts), options, clock)
                .join();
        group.next(10_000, FakeGroup.NO_LEADER);
        CompletableFuture<String> result = submit(session, "a");
        clock.advance(options.deadline());
        assertThat(failure(result)).isInstanceOf(NotLeaderException.class);
        assertThat(failure(result).safeToRetry()).isTrue();
        assertThat(timeouts.get(1)).isEqualTo(Duration.ofSeconds(5));
        assertThat(timeouts).hasSizeBetween(6, 10);
    }

    @Test
    void aMissingArgumentIsNamed() {
        ProposingNode node = new ProposingNode(group);
        assertMissing("node", () -> Session.open(SessionTest.<ProposingNode>missing(), OPTIONS));
        assertMissing("options", () -> Session.open(node, missing()));
        assertMissing("clock", () -> Session.open(node, OPTIONS, missing()));
        assertMissing("proposer", () -> Session.open(SessionTest.<Proposer<String>>missing(), OPTIONS, clock));
        Session<String> session = open();
        assertMissing("command", () -> session.submit(missing()));
        assertThat(submit(session, "a")).isCompletedWithValue("a#1");
    }

    /** Returns null where the compiler's null check expects a value, as a caller without that check can. */
    @SafeVarargs
    private static <T> T missing(T... none) {
        return none.length == 0 ? new ThreadLocal<T>().get() : none[0];
    }

    private static void assertMissing(String argument, ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(NullPointerException.class).hasMessageContaining(argument);
    }

    @Test
    void optionsAreChecked() {
        assertThatThrownBy(() -> OPTIONS.withMaxInFlight(0)).hasMessageContaining("maxInFlight is 0");
        assertThatThrownBy(() -> OPTIONS.withDeadline(Duration.ZERO)).hasMessageContaining("deadline is PT0S");
        assertThatThrownBy(() -> OPTIONS.withAttemptTimeout(Duration.ofDays(2))).hasMessageContaining("at most PT24H");
        assertThatThrownBy(() -> OPTIONS.withBackoff(Duration.ofSeconds(2), Duration.ofSeconds(1)))
                .hasMessageContaining("at least minBackoff, PT2S");
    }
}
