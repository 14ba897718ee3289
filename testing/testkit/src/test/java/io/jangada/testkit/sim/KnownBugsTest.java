package io.jangada.testkit.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.defects.DefectiveCopy;
import io.jangada.seeds.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Plants each {@link KnownBug}, and prints a table that says which search has found it. */
class KnownBugsTest {
    private static final int RUNS = Integer.getInteger("bug.runs", 1_000);
    private static final String SELECTED = System.getProperty("bug", ".*");
    private static final boolean BOTH_SEARCHES = Boolean.getBoolean("bug.both");

    /** One bug each of disks, replication, reads and clients. The first seeds show them. */
    private static final String SAMPLE = "VOTE_NOT_WRITTEN|COMMIT_TAKEN_TOO_FAR|READ_WITHOUT_A_ROUND|PROPOSED_TWICE";

    private static final Map<String, String> ROWS = new ConcurrentSkipListMap<>();

    private static Stream<KnownBug> planted() {
        return KnownBug.all().stream().filter(bug -> bug.whyNotPlanted() == null);
    }

    @TestFactory
    Stream<DynamicTest> aSampleIsFound() {
        return searches(planted().filter(bug -> bug.name().matches(SAMPLE)))
                .limit(Seeds.count(SAMPLE.split("\\|").length));
    }

    @TestFactory
    @Tag("release")
    @Execution(ExecutionMode.CONCURRENT)
    Stream<DynamicTest> allOtherBugsAreFound() {
        KnownBug.all().stream()
                .filter(bug -> bug.whyNotPlanted() != null && bug.name().matches(SELECTED))
                .forEach(bug -> addRow(bug, "not planted", String.valueOf(bug.whyNotPlanted())));
        return searches(planted().filter(bug -> !bug.name().matches(SAMPLE)));
    }

    private static Stream<DynamicTest> searches(Stream<KnownBug> bugs) {
        return bugs.filter(bug -> bug.name().matches(SELECTED))
                .map(bug -> DynamicTest.dynamicTest(bug.name(), () -> search(bug)));
    }

    private static void search(KnownBug bug) {
        KnownBugSearch search = new KnownBugSearch(bug);
        String checkers = bug.note("checkers");
        String explorer = search.explore();
        boolean simulates = BOTH_SEARCHES || checkers != null || !KnownBugSearch.isFound(explorer);
        String simulator = simulates ? search.simulate(RUNS) : KnownBugSearch.NOT_RUN;
        addRow(bug, explorer, simulator);

        assertThat(List.of(explorer, simulator)).as(bug.name()).anyMatch(KnownBugSearch::isFound);
        if (checkers != null) {
            assertThat(checkers.split(" ")).as("%s: %s", bug.name(), simulator).anyMatch(simulator::endsWith);
        }
    }

    private static void addRow(KnownBug bug, String explorer, String simulator) {
        ROWS.put(bug.name(), String.join(" | ", "| " + bug.name(), bug.description(), explorer, simulator + " |\n"));
    }

    @AfterAll
    static void printTable() throws IOException {
        String table = "| bug | effect | explorer | simulator |\n|---|---|---|---|\n" + String.join("", ROWS.values());
        System.out.print(table);
        Files.writeString(Path.of("target", "planted-bugs.txt"), table);
    }

    @Test
    void eachBugStillMatchesTheCode() throws IOException {
        for (KnownBug bug : planted().toList()) {
            DefectiveCopy.requireMatch(bug.name(), bug.edits());
        }
    }

    @Test
    void eachTrapHasABugOrAReason() throws IOException {
        List<Integer> traps = Files.readAllLines(Path.of("../../docs/internals/traps.md")).stream()
                .filter(line -> line.matches("\\| \\d+ .*"))
                .map(line -> Integer.valueOf(line.split(" ", 3)[1]))
                .toList();
        List<String> names = KnownBug.all().stream().map(KnownBug::name).toList();

        assertThat(names).doesNotHaveDuplicates();
        assertThat(names.stream()
                        .filter(name -> name.startsWith("TRAP_"))
                        .map(name -> Integer.valueOf(name.split("_", 3)[1]))
                        .distinct())
                .isNotEmpty()
                .isEqualTo(traps);
    }
}
