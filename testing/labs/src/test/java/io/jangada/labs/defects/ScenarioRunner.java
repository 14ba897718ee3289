package io.jangada.labs.defects;

import io.jangada.defects.DefectiveCopy;
import io.jangada.labs.LabMode;
import io.jangada.labs.LabRun;
import io.jangada.labs.Scenario;
import io.jangada.labs.kv.KvScenarios;
import io.jangada.labs.raft.RaftScenarios;
import io.jangada.labs.trace.LabTrace;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs one scenario with the classes of its own class loader. */
final class ScenarioRunner {
    /** The result of a scenario that has passed. */
    static final String PASSED = "";

    private ScenarioRunner() {}

    /** Returns all scenarios, in the order of the course. */
    static List<Scenario> scenarios() {
        List<Scenario> all = new ArrayList<>(RaftScenarios.all());
        all.addAll(KvScenarios.all());
        return all;
    }

    /**
     * Runs a scenario. Returns the failure message, or {@link #PASSED}. Ends the scenario after {@code limitSeconds} of
     * real time.
     */
    static String run(String scenario, String mode, long seed, long limitSeconds) {
        Scenario wanted = scenarios().stream()
                .filter(each -> each.name().equals(scenario))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown scenario: " + scenario));
        CompletableFuture<String> verdict = new CompletableFuture<>();
        Thread player = new Thread(
                () -> verdict.complete(verdictOf(LabRun.of(wanted, LabMode.valueOf(mode), seed, LabTrace.NONE))),
                "run of " + scenario);
        player.setDaemon(true);
        player.start();
        try {
            player.join(TimeUnit.SECONDS.toMillis(limitSeconds));
            return player.isAlive() ? end(player, limitSeconds) : verdict.getNow("ended without a verdict");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted during " + scenario, e);
        }
    }

    /** Runs a scenario with the classes of this copy. */
    static String runIn(DefectiveCopy copy, String scenario, LabMode mode, long seed, long limitSeconds) {
        try {
            Method run = Class.forName(ScenarioRunner.class.getName(), true, copy)
                    .getDeclaredMethod("run", String.class, String.class, long.class, long.class);
            run.setAccessible(true);
            return String.valueOf(run.invoke(null, scenario, mode.name(), seed, limitSeconds));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot run a scenario in the copy", e);
        }
    }

    private static String verdictOf(LabRun run) {
        return run.failure().map(Throwable::toString).orElse(PASSED);
    }

    private static String end(Thread player, long limitSeconds) throws InterruptedException {
        String where = Arrays.stream(player.getStackTrace())
                .map(frame -> frame.getClassName().replaceFirst(".*\\.", "") + "." + frame.getMethodName())
                .filter(frame -> frame.startsWith("Lab"))
                .findFirst()
                .orElse("other code");
        for (int tries = 0; tries < 100 && player.isAlive(); tries++) {
            player.interrupt();
            player.join(100);
        }
        return "still waited after " + limitSeconds + " s in " + where
                + (player.isAlive() ? " and could not be interrupted" : "");
    }
}
