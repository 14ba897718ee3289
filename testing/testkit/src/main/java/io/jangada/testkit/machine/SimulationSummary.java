package io.jangada.testkit.machine;

/**
 * The extent of the runs of a {@link StateMachineSimulator}.
 *
 * @param commands the number of different commands that the state machine has executed; with sessions, the one inside
 *     them
 * @param starts the number of times that a node has started with an empty state machine
 * @param restoredSnapshots the number of times that a state machine has restored a snapshot
 */
public record SimulationSummary(int runs, long commands, long starts, long restoredSnapshots) {
    static final SimulationSummary NONE = new SimulationSummary(0, 0, 0, 0);

    SimulationSummary plus(SimulationSummary other) {
        return new SimulationSummary(
                runs + other.runs,
                commands + other.commands,
                starts + other.starts,
                restoredSnapshots + other.restoredSnapshots);
    }
}
