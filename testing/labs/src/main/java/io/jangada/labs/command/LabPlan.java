package io.jangada.labs.command;

import io.jangada.labs.LabMode;
import io.jangada.labs.Scenario;
import java.util.List;

/**
 * The runs that the user requested.
 *
 * @param words the names of parts and scenarios on the command line; empty for all scenarios
 * @param scenarios the scenarios to run
 * @param seed the seed of the first run of each scenario; each next run uses the next number
 * @param times the number of runs of each scenario
 */
record LabPlan(List<String> words, List<Scenario> scenarios, LabMode mode, long seed, int times) {

    boolean isReal() {
        return mode == LabMode.REAL;
    }

    /** Returns the number of concurrent runs. In real time it is 1, because runs would slow down each other. */
    int parallel() {
        return isReal() ? 1 : Runtime.getRuntime().availableProcessors();
    }

    /** Returns the command that repeats the whole plan. */
    String command() {
        StringBuilder command = new StringBuilder("./jangada lab");
        words.forEach(word -> command.append(' ').append(word));
        command.append(" --seed ").append(seed);
        if (times > 1) {
            command.append(" --times ").append(times);
        }
        return command.append(isReal() ? " --real" : "").toString();
    }

    /** Returns the command that repeats one run. */
    String command(Scenario scenario, long ofSeed) {
        return "./jangada lab " + scenario.name() + " --seed " + ofSeed + (isReal() ? " --real" : "");
    }
}
