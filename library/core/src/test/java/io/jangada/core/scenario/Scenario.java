package io.jangada.core.scenario;

import java.util.List;

/** Runs the commands of scenario files inside a Java test. */
public final class Scenario {
    private final Commands commands = new Commands();

    /** Runs these commands and returns the events of the last one. */
    public String run(String... lines) {
        List<String> last = List.of();
        for (String line : lines) {
            try {
                last = commands.run(line);
            } catch (RuntimeException e) {
                throw new AssertionError("'" + line + "' failed: " + e.getMessage(), e);
            }
        }
        return String.join("\n", last);
    }

    /** Starts a group with these options that follows node 1. */
    public static Scenario led(String group) {
        Scenario scenario = new Scenario();
        scenario.run("group " + group, "elect 1", "pass 200ms");
        return scenario;
    }
}
