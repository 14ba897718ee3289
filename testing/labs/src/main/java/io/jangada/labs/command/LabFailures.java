package io.jangada.labs.command;

import io.jangada.labs.LabFailure;
import io.jangada.labs.LabRun;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Describes the failed runs of a scenario, with the commands that repeat them. */
final class LabFailures {
    private static final int MAX_FRAMES = 8;
    private static final int MAX_SEEDS = 100;

    private LabFailures() {}

    /** Returns the reason in one sentence. */
    static String reason(Throwable failure) {
        return failure instanceof LabFailure ? String.valueOf(failure.getMessage()) : failure.toString();
    }

    static List<String> lines(LabPlan plan, LabTally tally) {
        List<String> lines = new ArrayList<>();
        for (LabRun run : tally.failures()) {
            run.failure().ifPresent(failure -> lines.addAll(explain(run.seed(), failure)));
            lines.add((plan.isReal() ? "repeat with the same network faults: " : "repeat: ")
                    + plan.command(tally.scenario(), run.seed()));
        }
        tally.failures().stream()
                .findFirst()
                .ifPresent(first -> lines.add("draw a diagram: " + plan.command(tally.scenario(), first.seed())
                        + " --trace " + tally.scenario().name() + ".html"));
        List<Long> seeds = tally.failedSeeds();
        if (seeds.size() > tally.failures().size()) {
            String shown = seeds.stream().limit(MAX_SEEDS).map(String::valueOf).collect(Collectors.joining(" "));
            lines.add("all failed seeds: " + shown
                    + (seeds.size() > MAX_SEEDS ? " and " + (seeds.size() - MAX_SEEDS) + " more" : ""));
        }
        return lines;
    }

    private static List<String> explain(long seed, Throwable failure) {
        List<String> lines = new ArrayList<>(List.of("seed " + seed + ": " + reason(failure)));
        if (!(failure instanceof LabFailure)) {
            // An unexpected exception, whose message alone does not explain the failure.
            StackTraceElement[] frames = failure.getStackTrace();
            for (int i = 0; i < Math.min(MAX_FRAMES, frames.length); i++) {
                lines.add("    at " + frames[i]);
            }
            Throwable cause = failure.getCause();
            if (cause != null) {
                lines.add("    caused by " + cause);
            }
        }
        return lines;
    }
}
