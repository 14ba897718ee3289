package io.jangada.testkit.history;

import java.time.Duration;

/**
 * The limits of a check. If one is reached, the result is undecided.
 *
 * @param maxSteps how many times the model may be called, in all partitions together
 * @param maxConfigurations how many visited configurations may be remembered at a time; limits memory
 * @param maxTime wall-clock time; use a large value if the result must not depend on the machine
 */
public record Budget(long maxSteps, int maxConfigurations, Duration maxTime) {

    /** Fifty million steps, four million configurations (at most about a gigabyte), one minute. */
    public static final Budget DEFAULT = new Budget(50_000_000, 4_000_000, Duration.ofMinutes(1));

    public Budget {
        if (maxSteps < 1 || maxConfigurations < 1 || maxTime.isNegative() || maxTime.isZero()) {
            throw new IllegalArgumentException("a budget needs positive limits, not " + maxSteps + " steps, "
                    + maxConfigurations + " configurations, " + maxTime);
        }
    }
}
