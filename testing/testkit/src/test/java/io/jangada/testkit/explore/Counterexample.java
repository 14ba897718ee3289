package io.jangada.testkit.explore;

import io.jangada.core.scenario.Commands;
import java.util.ArrayList;
import java.util.List;

/**
 * A schedule that breaks a rule.
 *
 * @param commands the commands after the setup of the world
 * @param steps the number of steps of the search. A step can have several commands
 */
record Counterexample(World world, Finding finding, List<String> commands, int steps) {

    /** Returns whether the checkers find the same violation when a real group runs the commands. */
    boolean replays() {
        CheckedRun run = new CheckedRun(world);
        run.run(commands);
        Finding again = run.finding();
        if (again != null) {
            // The check of progress runs without the checkers, so it can miss a violation that causes the standstill.
            return again.property().equals(finding.property())
                    || finding.property().equals(Finding.PROGRESS);
        }
        return finding.property().equals(Finding.PROGRESS) && !run.hasApplied(ProgressCheck.COMMAND);
    }

    /** Returns the content of a scenario file, with the events up to the violation. */
    String scenario() {
        List<String> lines = new ArrayList<>();
        lines.add("# The explorer has found this schedule in the world " + world + ".");
        lines.add("# " + finding.description().replace('\n', ' '));
        lines.add("");
        List<String> all = new ArrayList<>();
        world.setup().forEach(command -> all.add(all.isEmpty() ? command : "silent " + command));
        all.addAll(commands);
        Commands group = new Commands();
        boolean failed = false;
        for (String command : all) {
            lines.add("> " + command);
            try {
                List<String> events = failed ? List.of() : group.run(command);
                lines.addAll(events);
                if (!events.isEmpty()) {
                    lines.add("");
                }
            } catch (RuntimeException | AssertionError e) {
                // The harness checks some rules too. The file then fails at this command until the core is fixed.
                failed = true;
            }
        }
        return String.join("\n", lines).stripTrailing() + "\n";
    }
}
