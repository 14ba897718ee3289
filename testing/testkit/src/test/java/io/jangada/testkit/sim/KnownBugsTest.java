package io.jangada.testkit.sim;

import static java.util.Objects.requireNonNullElse;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.testkit.lab.defects.DefectiveCopy;
import io.jangada.testkit.sim.KnownBugTable.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Plants each {@link KnownBug}, and generates the table that says which search finds it. */
class KnownBugsTest {
    private static final int RUNS = Integer.getInteger("bug.runs", 1_000);

    private static List<KnownBug> planted() {
        return KnownBug.all().stream()
                .filter(bug -> bug.whyNotPlanted() == null)
                .toList();
    }

    /** {@code -Dbug} selects bugs by a regular expression, and {@code -Dbug.search} one of the two searches. */
    @TestFactory
    @Tag("long")
    Stream<DynamicTest> eachBugIsFoundOrIsAnOpenGap() {
        return planted().stream()
                .filter(bug -> bug.name().matches(System.getProperty("bug", ".*")))
                .map(bug -> DynamicTest.dynamicTest(bug.name(), () -> search(bug)));
    }

    private static void search(KnownBug bug) throws IOException {
        String only = System.getProperty("bug.search", "");
        KnownBugSearch search = new KnownBugSearch(bug);
        String explorer = only.equals("simulator") ? null : search.explore();
        String simulator = only.equals("explorer") ? null : search.simulate(RUNS);
        KnownBugTable table = new KnownBugTable();
        Row before = requireNonNullElse(table.rowOf(bug), new Row(KnownBugSearch.NOT_RUN, KnownBugSearch.NOT_RUN));
        Row row = new Row(
                requireNonNullElse(explorer, before.explorer()), requireNonNullElse(simulator, before.simulator()));
        table.update(bug, row);
        assertFoundOrGap(bug, row);
    }

    private static void assertFoundOrGap(KnownBug bug, Row row) {
        assertThat(row.isFound() || bug.note("gap") != null)
                .as("%s is found, or has a line 'gap:'; %s", bug.name(), row)
                .isTrue();
    }

    @Test
    void eachBugStillMatchesTheCode() throws IOException {
        for (KnownBug bug : planted()) {
            if (bug.planted() == null || !bug.edits().isEmpty()) {
                DefectiveCopy.requireMatch(bug.name(), bug.edits());
            }
        }
    }

    @Test
    void eachTrapHasABugOrAReason() throws IOException {
        List<Integer> traps = Files.readAllLines(KnownBugTable.PAGE.resolveSibling("traps.md")).stream()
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

    @Test
    void thePageHasTheResultsForEachBug() throws IOException {
        KnownBugTable table = new KnownBugTable();
        for (KnownBug bug : planted()) {
            Row row = table.rowOf(bug);
            if (row == null) {
                throw new AssertionError(
                        "The page lacks " + bug.name() + ". Run this test with -Plong -Dbug=" + bug.name());
            }
            assertFoundOrGap(bug, row);
        }
        assertThat(KnownBugTable.PAGE).hasContent(table.text());
    }
}
