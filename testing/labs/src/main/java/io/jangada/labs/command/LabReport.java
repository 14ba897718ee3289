package io.jangada.labs.command;

import io.jangada.labs.LabPart;
import io.jangada.labs.Scenario;
import io.jangada.labs.Scenario.Outcome;
import java.io.PrintWriter;
import java.nio.charset.Charset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Help.Ansi;

/** Prints a line for each scenario, the reasons of failures, and a summary. */
final class LabReport {
    /** Erases the current line of the terminal. */
    private static final String CLEAR = "\r\u001B[K";

    private final PrintWriter out;
    private final Ansi ansi;
    private final LabPlan plan;
    private final LabTable table;
    private final long startNanos = System.nanoTime();
    private final List<LabTally> done = new ArrayList<>();
    private final boolean hasSymbols = hasSymbols();
    private @Nullable LabPart part;

    /** Creates a report. If {@code ansi} is enabled, there is a terminal for colours and progress. */
    LabReport(PrintWriter out, Ansi ansi, LabPlan plan) {
        this.out = out;
        this.ansi = ansi;
        this.plan = plan;
        this.table = new LabTable(plan);
    }

    private static boolean hasSymbols() {
        return Charset.forName(System.getProperty("native.encoding", "US-ASCII"))
                .newEncoder()
                .canEncode('\u2713');
    }

    /** Prints the mode and seed, and the command that repeats the runs. */
    void begin() {
        out.println((plan.isReal() ? "Real time" : "Virtual time") + ", seed " + plan.seed()
                + (plan.times() > 1 ? " and the following ones; the figures are the largest of all runs" : "")
                + ". Repeat with: " + plan.command());
        out.flush();
    }

    /** Shows the progress of a scenario on a terminal. */
    void waiting(LabTally tally) {
        if (ansi.enabled()) {
            heading(tally.scenario());
            String runs = plan.times() > 1 ? tally.runs() + " of " + plan.times() + ", " : "";
            out.printf(
                    Locale.ROOT,
                    "%s    %s ... %s%.0f s",
                    CLEAR,
                    tally.scenario().name(),
                    runs,
                    sinceStart().toMillis() / 1e3);
            out.flush();
        }
    }

    private void heading(Scenario next) {
        if (part != next.part()) {
            printTotal();
            part = next.part();
            out.println();
            out.println(ansi.string("@|bold " + mark("", "") + table.heading(next.part()) + "|@"));
        }
    }

    /** Prints the line of a scenario after its last run. */
    void ended(LabTally tally) {
        if (ansi.enabled()) {
            out.print(CLEAR);
        }
        heading(tally.scenario());
        done.add(tally);
        String mark = tally.allPassed() ? mark("\u2713", "ok") : mark("\u2717", "FAILED");
        out.println(ansi.string("@|" + (tally.allPassed() ? "green " : "red,bold ") + mark + "|@") + table.row(tally));
        LabFailures.lines(plan, tally).forEach(line -> out.println(mark("", "") + "  " + line));
        out.flush();
    }

    /** Returns the first column: a symbol if the terminal can show it, else a word. */
    private String mark(String symbol, String word) {
        return String.format(Locale.ROOT, hasSymbols ? "  %-2s" : "  %-8s", hasSymbols ? symbol : word);
    }

    private void printTotal() {
        LabPart ended = part;
        List<LabTally> finished =
                done.stream().filter(tally -> tally.scenario().part() == ended).toList();
        if (ended != null && plan.times() == 1 && finished.size() > 1) {
            Outcome sums = new Outcome(
                    finished.stream().mapToLong(tally -> tally.largest().rpcs()).sum(),
                    finished.stream()
                            .mapToLong(tally -> tally.largest().bytes())
                            .sum(),
                    finished.stream()
                            .mapToLong(tally -> tally.largest().agreements())
                            .sum());
            out.println(mark("", "") + table.total(seconds(finished), sums));
        }
    }

    private static double seconds(List<LabTally> finished) {
        return finished.stream().mapToDouble(LabTally::totalSeconds).sum();
    }

    /** Prints the summary. */
    void end() {
        printTotal();
        long runs = done.stream().mapToLong(LabTally::runs).sum();
        long passed = done.stream().mapToLong(LabTally::passed).sum();
        out.println();
        String counts = String.format(Locale.ROOT, "%,d of %,d passed", passed, runs);
        String took = plan.isReal()
                ? String.format(
                        Locale.ROOT, "%.1f s, with %s s of CPU", sinceStart().toMillis() / 1e3, cpuSeconds())
                : String.format(
                        Locale.ROOT,
                        "%,.1f virtual seconds in %.1f s",
                        seconds(done),
                        sinceStart().toMillis() / 1e3);
        out.println(ansi.string("@|bold" + (passed == runs ? " " : ",red ") + counts + "|@") + ": " + took + ".");
        if (plan.times() > 1) {
            out.println("Seeds " + plan.seed() + " to " + (plan.seed() + plan.times() - 1) + " of " + done.size()
                    + (done.size() == 1 ? " scenario." : " scenarios."));
        }
        done.stream()
                .filter(tally -> !tally.allPassed())
                .forEach(tally -> out.println("Failed: "
                        + tally.scenario().name() + ", " + (tally.runs() - tally.passed()) + " of " + tally.runs()
                        + "; "
                        + plan.command(tally.scenario(), tally.failedSeeds().get(0))));
        out.flush();
    }

    private Duration sinceStart() {
        return Duration.ofNanos(System.nanoTime() - startNanos);
    }

    private static String cpuSeconds() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .map(cpu -> String.format(Locale.ROOT, "%.1f", cpu.toMillis() / 1e3))
                .orElse("an unknown number of");
    }

    boolean allPassed() {
        return done.stream().allMatch(LabTally::allPassed);
    }
}
