package io.jangada.testkit.history;

/** The part of a {@link Budget} that a running check has left. Not thread-safe. */
final class RemainingBudget {
    private static final int STEPS_PER_CLOCK_CHECK = 4_096;

    private final Budget budget;
    private final long startNanos = System.nanoTime();
    private long steps;
    private String reason = "";

    RemainingBudget(Budget budget) {
        this.budget = budget;
    }

    /**
     * Counts one step. Returns false if the budget is exhausted.
     *
     * @param configurations the number of configurations remembered now
     */
    boolean step(int configurations) {
        if (!reason.isEmpty()) {
            return false;
        }
        steps++;
        if (steps > budget.maxSteps()) {
            reason = "the limit of " + budget.maxSteps() + " steps is reached";
        } else if (configurations > budget.maxConfigurations()) {
            reason = "the limit of " + budget.maxConfigurations() + " remembered configurations is reached";
        } else if (steps % STEPS_PER_CLOCK_CHECK == 0
                && System.nanoTime() - startNanos > budget.maxTime().toNanos()) {
            reason = "the time limit of " + budget.maxTime() + " is reached";
        }
        return reason.isEmpty();
    }

    long steps() {
        return steps;
    }

    String reason() {
        return reason;
    }
}
