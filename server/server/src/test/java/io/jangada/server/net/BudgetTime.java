package io.jangada.server.net;

/** Lets the time limits of calls pass without a wait. */
public final class BudgetTime {
    private BudgetTime() {}

    public static void pass(ClientBudget budget, int seconds) {
        for (int i = 0; i < seconds; i++) {
            budget.countSecond();
        }
    }
}
