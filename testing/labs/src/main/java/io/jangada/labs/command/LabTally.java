package io.jangada.labs.command;

import io.jangada.labs.LabRun;
import io.jangada.labs.Scenario;
import io.jangada.labs.Scenario.Outcome;
import java.util.ArrayList;
import java.util.List;

/** The results of all runs of one scenario so far. */
final class LabTally {
    /** The number of failed runs to keep with their reasons. Only the seeds of further ones are kept. */
    static final int KEPT_FAILURES = 3;

    private final Scenario scenario;
    private final List<LabRun> failures = new ArrayList<>();
    private final List<Long> failedSeeds = new ArrayList<>();
    private int runs;
    private double longestSeconds;
    private double totalSeconds;
    private Outcome largest = new Outcome(0, 0, 0);

    LabTally(Scenario scenario) {
        this.scenario = scenario;
    }

    LabTally(LabRun run) {
        this(run.scenario());
        add(run);
    }

    void add(LabRun run) {
        runs++;
        longestSeconds = Math.max(longestSeconds, run.seconds());
        totalSeconds += run.seconds();
        if (run.passed()) {
            Outcome outcome = run.outcome();
            largest = new Outcome(
                    Math.max(largest.rpcs(), outcome.rpcs()),
                    Math.max(largest.bytes(), outcome.bytes()),
                    Math.max(largest.agreements(), outcome.agreements()));
        } else {
            failedSeeds.add(run.seed());
            if (failures.size() < KEPT_FAILURES) {
                failures.add(run);
            }
        }
    }

    Scenario scenario() {
        return scenario;
    }

    int runs() {
        return runs;
    }

    int passed() {
        return runs - failedSeeds.size();
    }

    boolean allPassed() {
        return failedSeeds.isEmpty();
    }

    /** Returns the first failed runs, at most {@link #KEPT_FAILURES}. */
    List<LabRun> failures() {
        return failures;
    }

    /** Returns the seeds of all failed runs. */
    List<Long> failedSeeds() {
        return failedSeeds;
    }

    /** Returns the duration of the longest run, in virtual or real seconds. */
    double longestSeconds() {
        return longestSeconds;
    }

    /** Returns the total duration of all runs, in virtual or real seconds. */
    double totalSeconds() {
        return totalSeconds;
    }

    /** Returns the largest value of each figure among the passed runs. */
    Outcome largest() {
        return largest;
    }
}
