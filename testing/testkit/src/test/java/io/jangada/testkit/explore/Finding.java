package io.jangada.testkit.explore;

import io.jangada.core.scenario.ImpossibleCommand;
import io.jangada.testkit.check.SafetyViolation;

/**
 * A broken rule.
 *
 * @param property the name of a checker, or a constant of this class
 */
record Finding(String property, String description) {
    /** A majority without faults commits nothing. */
    static final String PROGRESS = "progress";
    /** The core or the harness has thrown. */
    static final String INVARIANT = "invariant";
    /** The setup of the world does not lead to its first state. */
    static final String SETUP = "setup";

    static Finding of(Throwable thrown) {
        if (thrown instanceof ImpossibleCommand) {
            return new Finding(SETUP, thrown.toString());
        }
        return thrown instanceof SafetyViolation violation
                ? new Finding(violation.promise(), String.valueOf(violation.getMessage()))
                : new Finding(INVARIANT, thrown.toString());
    }
}
