package io.jangada.verify.history;

import java.util.ArrayList;
import java.util.List;

/** Finds violations of etcd's guarantees for watches and leases in the observations of clients. */
final class HistoryChecker {
    private HistoryChecker() {}

    /** Returns a sentence for each violation, for clocks without drift. */
    static List<String> violations(History history) {
        return violations(history, new LeaseRules.Clocks(0, List.of(), 0));
    }

    /** Returns a sentence for each violation. */
    static List<String> violations(History history, LeaseRules.Clocks clocks) {
        List<String> violations = new ArrayList<>();
        Revisions revisions = Revisions.of(history, violations);
        for (WatchRecord watch : history.watches()) {
            new WatchRules(revisions, history.compactRevision(), watch, violations).check();
        }
        new LeaseRules(history, revisions, clocks, violations).check();
        return violations;
    }
}
