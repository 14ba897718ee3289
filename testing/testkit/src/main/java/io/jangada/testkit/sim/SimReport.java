package io.jangada.testkit.sim;

import io.jangada.testkit.check.SafetyViolation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of one simulation.
 *
 * @param plan a summary of the plan in one line
 * @param violation the violation that ended the run; null if there was none
 * @param traceHash a hash of all events; equal runs have the same one
 * @param trace one line per event; empty if no trace was requested
 */
public record SimReport(
        long seed,
        String plan,
        @Nullable SafetyViolation violation,
        SimStats stats,
        long traceHash,
        List<String> trace) {

    public SimReport {
        trace = List.copyOf(trace);
    }

    public boolean ok() {
        return violation == null;
    }
}
