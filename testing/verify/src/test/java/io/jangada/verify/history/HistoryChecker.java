package io.jangada.verify.history;

import java.util.ArrayList;
import java.util.List;

/** Finds violations of etcd's guarantees for watches and leases in the observations of clients. */
final class HistoryChecker {
    private HistoryChecker() {}

    /** Returns a sentence for each violation, for clocks without drift. */
    static List<String> violations(History history) {
        return violations(history, 0);
    }

    /**
     * Returns a sentence for each violation.
     *
     * @param clockDrift the largest difference between the speed of a member's clock and that of the clients, as a
     *     fraction
     */
    static List<String> violations(History history, double clockDrift) {
        List<String> violations = new ArrayList<>();
        Revisions revisions = Revisions.of(history, violations);
        for (WatchRecord watch : history.watches()) {
            new WatchRules(revisions, history.compactRevision(), watch, violations).check();
        }
        new LeaseRules(history, revisions, clockDrift, violations).check();
        return violations;
    }
}
