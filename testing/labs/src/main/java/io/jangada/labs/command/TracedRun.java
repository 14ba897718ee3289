package io.jangada.labs.command;

import io.jangada.labs.LabRun;
import io.jangada.labs.Scenario;
import io.jangada.labs.trace.TracePage;
import io.jangada.labs.trace.TraceRecorder;
import io.jangada.labs.trace.TraceRun;
import io.jangada.server.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A single run whose events are recorded and drawn as an HTML page. */
final class TracedRun {
    private final Path file;
    private final LabPlan plan;
    private final TraceRecorder recorder = new TraceRecorder();

    private TracedRun(Path file, LabPlan plan) {
        this.file = file;
        this.plan = plan;
    }

    /**
     * Returns the run of the plan. An existing file will be replaced.
     *
     * @throws ConfigException if the plan has several runs, or the file cannot be created
     */
    static TracedRun of(LabPlan plan, Path file) {
        if (plan.scenarios().size() != 1 || plan.times() != 1) {
            throw new ConfigException(
                    "Cannot use --trace with " + plan.scenarios().size() + " scenarios and --times "
                            + plan.times()
                            + ": it draws a single run of one scenario, such as './jangada lab BasicAgree --trace "
                            + file + "'.");
        }
        if (Files.isDirectory(file)) {
            throw new ConfigException("Cannot write --trace " + file + ": it is a folder. Name a file, such as "
                    + file.resolve(plan.scenarios().get(0).name() + ".html") + ".");
        }
        Path folder = file.toAbsolutePath().getParent();
        if (folder != null && !Files.isDirectory(folder)) {
            throw new ConfigException(
                    "Cannot write --trace " + file + ": the folder " + folder + " does not exist. Create it first.");
        }
        return new TracedRun(file, plan);
    }

    LabRun run() {
        return LabRun.of(plan.scenarios().get(0), plan.mode(), plan.seed(), recorder);
    }

    /** Writes the page and returns a message for the user. */
    String write(LabRun run) throws IOException {
        Scenario scenario = run.scenario();
        TraceRun drawn = new TraceRun(
                scenario.name(),
                plan.isReal() ? "real time" : "virtual time",
                run.seed(),
                scenario.servers(),
                run.failure().map(LabFailures::reason).orElse("passed"),
                recorder.events(),
                recorder.dropped());
        TracePage.write(file, drawn);
        String missing = drawn.dropped() == 0
                ? ""
                : ". The last " + drawn.dropped() + " events are missing, because the limit is " + TraceRecorder.LIMIT;
        return "The diagram is in " + file + ", with " + drawn.events().size() + " events" + missing + ".";
    }
}
