package io.jangada.labs.command;

import io.jangada.labs.LabPart;
import io.jangada.labs.Scenario;
import io.jangada.labs.Scenario.Outcome;
import io.jangada.labs.course.Labs;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;

/** Formats the lines of the report. Each line is printed when its scenario ends, so the columns have fixed widths. */
final class LabTable {
    private final LabPlan plan;
    private final int nameWidth;
    private final int passedWidth;

    LabTable(LabPlan plan) {
        this.plan = plan;
        int longest = 0;
        for (LabPart part : LabPart.values()) {
            longest = Math.max(longest, title(part).length());
        }
        for (Scenario scenario : plan.scenarios()) {
            longest = Math.max(longest, scenario.name().length());
        }
        this.nameWidth = longest;
        this.passedWidth =
                Math.max("passed".length(), passed(plan.times(), plan.times()).length());
    }

    static String title(LabPart part) {
        return part.label() + " " + Labs.about(part);
    }

    private static String passed(int passed, int of) {
        return String.format(Locale.ROOT, "%,d of %,d", passed, of);
    }

    String heading(LabPart part) {
        return line(title(part), "peers", "passed", "seconds", List.of("RPCs", "bytes", "agreements"));
    }

    /** Returns the line of a scenario, with the largest figures of its runs. */
    String row(LabTally tally) {
        return line(
                tally.scenario().name(),
                Integer.toString(tally.scenario().servers()),
                passed(tally.passed(), tally.runs()),
                seconds(tally.longestSeconds()),
                tally.passed() > 0 ? counts(tally.largest()) : List.of("-", "-", "-"));
    }

    /** Returns the line with the total of a part. */
    String total(double seconds, Outcome sums) {
        return line("total", "", "", seconds(seconds), counts(sums));
    }

    private String line(String name, String peers, String passed, String seconds, List<String> counts) {
        List<String> cells = new ArrayList<>();
        cells.add(name + " ".repeat(nameWidth - name.length()));
        cells.add(right(peers, 5));
        if (plan.times() > 1) {
            cells.add(right(passed, passedWidth));
        }
        cells.add(right(seconds, 7));
        cells.add(right(counts.get(0), 7));
        cells.add(right(counts.get(1), 11));
        cells.add(right(counts.get(2), 10));
        return String.join("  ", cells);
    }

    private static String seconds(double seconds) {
        return String.format(Locale.ROOT, "%.1f", seconds);
    }

    private static List<String> counts(Outcome outcome) {
        return LongStream.of(outcome.rpcs(), outcome.bytes(), outcome.agreements())
                .mapToObj(count -> String.format(Locale.ROOT, "%,d", count))
                .toList();
    }

    private static String right(String text, int width) {
        return " ".repeat(Math.max(0, width - text.length())) + text;
    }
}
