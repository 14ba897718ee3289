package io.jangada.testkit.sim;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The generated part of {@code docs/internals/planted-bugs.md}. It keeps the results that no new search replaces. */
final class KnownBugTable {
    static final Path PAGE = Path.of("../../docs/internals/planted-bugs.md");

    private static final String BEGIN = "<!-- KnownBugsTest generates the rest of this page. -->\n";
    private static final String COUNTS =
            "| bugs | planted | explorer | simulator | at least one | neither |\n|---|---|---|---|---|---|\n";
    private static final String RESULTS = "| bug | effect | explorer | simulator |\n|---|---|---|---|\n";
    private static final String REASONS = "| bug | effect | reason |\n|---|---|---|\n";

    /** The results of both searches, as cells. */
    record Row(String explorer, String simulator) {
        boolean isFound() {
            return isFound(explorer) || isFound(simulator);
        }

        static boolean isFound(String cell) {
            return !cell.startsWith(KnownBugSearch.NOT_FOUND) && !cell.equals(KnownBugSearch.NOT_RUN);
        }
    }

    private final String introduction;
    private final Map<String, Row> rows = new HashMap<>();

    /** Reads the page. */
    KnownBugTable() throws IOException {
        String page = Files.readString(PAGE);
        introduction = page.substring(0, page.indexOf(BEGIN));
        for (String line : page.substring(introduction.length()).lines().toList()) {
            String[] cells = line.split("\\|", -1);
            if (line.startsWith("| `") && cells.length == 6) {
                rows.put(cells[1].strip().replace("`", ""), new Row(cells[3].strip(), cells[4].strip()));
            }
        }
    }

    /** Returns the results for this bug, or null if it was never searched. */
    @Nullable
    Row rowOf(KnownBug bug) {
        return rows.get(bug.name());
    }

    /** Replaces the results for this bug, and writes the page. */
    void update(KnownBug bug, Row row) throws IOException {
        rows.put(bug.name(), row);
        Files.writeString(PAGE, text());
    }

    /** Returns the whole page. */
    String text() {
        List<KnownBug> all = KnownBug.all();
        List<KnownBug> searched = only(all, bug -> bug.whyNotPlanted() == null && rows.containsKey(bug.name()));
        Predicate<KnownBug> isTrap = bug -> bug.name().startsWith("TRAP_");
        return introduction + BEGIN
                + "\n## Results\n\n" + COUNTS
                + counts("traps", only(searched, isTrap))
                + counts("fixed faults", only(searched, isTrap.negate()))
                + "\n### Traps\n\n" + results(only(searched, isTrap))
                + "\n### Fixed faults\n\n" + results(only(searched, isTrap.negate()))
                + "\n## Open gaps\n\n"
                + reasons(only(searched, bug -> !resultOf(bug).isFound()), "gap")
                + "\n## Bugs that this design excludes\n\n" + reasons(all, "absent")
                + "\n## Faults outside both searches\n\n" + reasons(all, "outside");
    }

    private Row resultOf(KnownBug bug) {
        return Objects.requireNonNull(rowOf(bug));
    }

    private static List<KnownBug> only(List<KnownBug> bugs, Predicate<KnownBug> test) {
        return bugs.stream().filter(test).toList();
    }

    private String counts(String kind, List<KnownBug> bugs) {
        List<Row> results = bugs.stream().map(this::resultOf).toList();
        long found = results.stream().filter(Row::isFound).count();
        return line(
                kind,
                results.size(),
                results.stream().map(Row::explorer).filter(Row::isFound).count(),
                results.stream().map(Row::simulator).filter(Row::isFound).count(),
                found,
                results.size() - found);
    }

    private String results(List<KnownBug> bugs) {
        StringBuilder table = new StringBuilder(RESULTS);
        for (KnownBug bug : bugs) {
            Row row = resultOf(bug);
            table.append(line("`" + bug.name() + "`", bug.description(), row.explorer(), row.simulator()));
        }
        return table.toString();
    }

    private static String reasons(List<KnownBug> bugs, String key) {
        StringBuilder table = new StringBuilder(REASONS);
        for (KnownBug bug : bugs) {
            String reason = bug.note(key);
            if (reason != null) {
                table.append(line("`" + bug.name() + "`", bug.description(), reason));
            }
        }
        return table.toString();
    }

    private static String line(Object... cells) {
        StringBuilder line = new StringBuilder("|");
        for (Object cell : cells) {
            line.append(' ').append(cell).append(" |");
        }
        return line.append('\n').toString();
    }
}
