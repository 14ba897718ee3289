package io.jangada.labs;

import io.jangada.labs.Scenario.Outcome;
import io.jangada.labs.trace.LabTrace;
import io.jangada.labs.trace.TraceEvent;
import io.jangada.testkit.sim.SimRandom;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The result of one run of a scenario.
 *
 * @param seconds the duration on the lab's clock
 * @param outcome the counted figures; zeros if the run has failed
 * @param failure the cause of a failed run
 */
public record LabRun(
        Scenario scenario, LabMode mode, long seed, double seconds, Outcome outcome, Optional<Throwable> failure) {
    /** The maximum duration of a scenario on its own clock. */
    public static final double LIMIT_SECONDS = 120;

    private static final Outcome NOTHING = new Outcome(0, 0, 0);

    /** Runs a scenario. A failure of the scenario is returned, not thrown. */
    public static LabRun of(Scenario scenario, LabMode mode, long seed, LabTrace trace) {
        LabTime time = mode.time(seed);
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        Optional<Throwable> failure = Optional.empty();
        LabCluster.Setting setting = new LabCluster.Setting(time, new SimRandom(seed).fork(scenario.name()), trace);
        try {
            time.run(() -> outcome.complete(scenario.text().apply(setting)));
        } catch (RuntimeException | AssertionError e) {
            failure = Optional.of(e);
        }
        double seconds = time.elapsedNanos() / 1e9;
        if (failure.isEmpty() && seconds > LIMIT_SECONDS) {
            failure = Optional.of(new LabFailure("took " + seconds + " s, longer than " + LIMIT_SECONDS + " s"));
        }
        if (trace.isOn()) {
            String ending =
                    failure.map(thrown -> "FAILED: " + thrown.getMessage()).orElse("passed");
            trace.record(new TraceEvent.Note(time.elapsedNanos(), ending));
        }
        return new LabRun(scenario, mode, seed, seconds, outcome.getNow(NOTHING), failure);
    }

    public boolean passed() {
        return failure.isEmpty();
    }
}
