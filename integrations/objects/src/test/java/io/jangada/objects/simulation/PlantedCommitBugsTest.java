package io.jangada.objects.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.defects.DefectiveCopy;
import io.jangada.defects.Edit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compiles a source file with a bug, and requires that {@link TransactionRun} finds it. */
final class PlantedCommitBugsTest {
    private static final String SOURCES = "integrations/objects/src/main/java/io/jangada/objects/";
    private static final int SEEDS = 2_000;
    private static final String NO_EFFECT = "a failed command has taken effect";
    private static final String THIRD_JVM = "a third JVM";
    private static final String NOT_LINEARIZABLE = "no order of its";
    private static final String WRONG_STATE = "cannot give|diverged|works without end";

    /** The session table stops its member if it gets a second result for a command. */
    private static final String SECOND_RUN = "has taken effect twice|a member has stopped";

    /** Each bug has the first seed that finds it, which only saves the search, and a pattern for the finding. */
    enum Bug {
        A_SECOND_COPY_RUNS(
                "outcome/HandedQueue",
                "number <= lastTickets.getOrDefault(request.ticket.origin(), 0L)",
                "false",
                172,
                NO_EFFECT),
        AN_UNKNOWN_OUTCOME_IS_DECLINED(
                "outcome/TransactionRunner",
                "reply != null || (why instanceof RaftException known && known.hadNoEffect())",
                "true",
                48,
                NO_EFFECT),
        NO_CHECK_OF_THE_PREDECESSOR(
                "outcome/OutcomeMachine", "!outcome.previous().equals(version.head.id())", "false", 19, WRONG_STATE),
        NO_ANNOUNCEMENT("outcome/HandedWork", "waiting.element().kind == Kind.REPEATED", "false", 19, THIRD_JVM),
        AN_ANNOUNCEMENT_NEED_NOT_COMMIT(
                "outcome/HandedWork", "return Clearance.WAIT;", "return Clearance.RUN;", 49, THIRD_JVM),
        A_DUPLICATE_IN_FLIGHT_RUNS(
                "outcome/HandedWork", " || (isOpen(reply) && first.name.sequence() <= latest)", "", 3, SECOND_RUN),
        A_REPLY_BEFORE_THE_COMMIT("outcome/TransactionRunner", "inFlight++;", """
                inFlight++;
                surroundings.threads().execute(() -> machine.observers.stream()
                        .filter(CommandRoute.class::isInstance)
                        .forEach(route -> route.applied(outcome)));
                """, 9, "the journal has each result"),
        AN_EXCEPTION_BEFORE_THE_COMMIT(
                "outcome/TransactionRunner", "batch.add(request, effect);", """
                batch.add(request, effect);
                if (effect.kind() != RequestCodec.Reply.RESULT) {
                    OutcomeBuilder alone = new OutcomeBuilder();
                    alone.add(request, effect);
                    surroundings.threads().execute(() -> machine.observers.stream()
                            .filter(CommandRoute.class::isInstance)
                            .forEach(route -> route.applied(alone.build(head.id(), head))));
                }
                """, 7, NOT_LINEARIZABLE),
        THE_LOG_EXECUTES_ORDERED_COMMANDS(
                "outcome/OutcomeMachine",
                "return isCommand(request, 0);",
                "return false;",
                59,
                SECOND_RUN + "|" + THIRD_JVM),
        A_CALLER_JOINS_A_STARTED_READ(
                "outcome/SharedReads",
                "private CompletableFuture<T> start(CompletableFuture<T> result) {",
                """
                private CompletableFuture<T> start(CompletableFuture<T> result) {
                    next = open == MAX_OPEN ? result : next;
                """,
                3,
                NOT_LINEARIZABLE),
        AN_INDEX_KEEPS_A_REMOVED_ROW("index/IndexView", "rows.removed.forEach(this::changed);", "", 32, "an index"),
        AN_INDEX_MISSES_A_CHANGE_IN_PLACE(
                "index/IndexView", "!Objects.equals(value, each.getValue().value)", "false", 1, "an index"),
        AN_OLD_REPLY_DECLINES_THE_NEXT_ATTEMPT(
                "outcome/CommandRoute",
                "|| attempt.handed.ticket.number() != message.ticket.number()",
                "",
                1144,
                NO_EFFECT),
        DISCARDED_COMMANDS_COUNT_AS_RUN(
                "outcome/HandedWork", "ahead.clear();", "", 495, "the journal has each result|after a later call"),
        A_COMMAND_OVERTAKES_A_LOST_ONE(
                "outcome/HandedWork",
                "first.acknowledged, latest)",
                "first.acknowledged, first.name.sequence() - 1)",
                12,
                "after a later call");

        private final String file;
        private final String right;
        private final String wrong;
        private final int firstSeed;
        private final String finding;

        Bug(String file, String right, String wrong, int firstSeed, String finding) {
            this.file = SOURCES + file + ".java";
            this.right = right;
            this.wrong = wrong;
            this.firstSeed = firstSeed;
            this.finding = finding;
        }

        Edit edit() {
            return new Edit(Edit.Part.DEFECT, file, right, wrong);
        }
    }

    @Test
    void eachBugMatchesItsSource() throws IOException {
        for (Bug bug : Bug.values()) {
            assertThat(Files.readString(Path.of("../..", bug.file)))
                    .as("the source of %s", bug)
                    .containsOnlyOnce(bug.right);
        }
    }

    @Tag("release")
    @ParameterizedTest
    @EnumSource
    void theSimulationFinds(Bug bug) throws InterruptedException {
        DefectiveCopy copy = DefectiveCopy.of(bug.name(), List.of(bug.edit()));
        Pattern finding = Pattern.compile(bug.finding);
        for (int seed = bug.firstSeed; seed < bug.firstSeed + SEEDS; seed++) {
            String argument = Integer.toString(seed);
            if (finding.matcher(copy.call(PlantedCommitBugsTest.class, "failureOf", argument))
                    .find()) {
                assertThat(failureOf(argument))
                        .as("seed %d without the bug", seed)
                        .isEmpty();
                System.out.println(bug + ": seed " + seed);
                return;
            }
        }
        throw new AssertionError("None of " + SEEDS + " seeds reports \"" + bug.finding + "\" for " + bug);
    }

    /** Returns the failure of a seed, or an empty string. */
    static String failureOf(String seed) throws InterruptedException {
        try {
            new TransactionRun(Long.parseLong(seed)).run();
            return "";
        } catch (RuntimeException | AssertionError e) {
            return e.toString();
        }
    }
}
