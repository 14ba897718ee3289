package io.jangada.testkit.sim;

import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.lab.defects.DefectiveCopy;

/** Searches the seeds from 1 for a run that shows a planted bug. */
final class BugSearch {
    /** The number of runs. Seeds whose plan cannot show the bug do not count. */
    static final int RUNS = 200;

    private BugSearch() {}

    /** Returns the first violation, beginning with the name of its checker; empty if there is none. */
    static String find(PlantedBug bug) {
        String edits = "/sim-bugs/" + bug + ".edits";
        if (BugSearch.class.getResource(edits) == null) {
            return search(bug, new PlantedBugFactory(bug));
        }
        return DefectiveCopy.of(bug.name(), edits).call(BugSearch.class, "searchInCopy", bug.name());
    }

    /** Runs in a copy of all classes that contains the bug. */
    static String searchInCopy(String bug) {
        return search(PlantedBug.valueOf(bug), LocalNodeProcess::start);
    }

    private static String search(PlantedBug bug, SimProcess.Factory factory) {
        int runs = 0;
        for (long seed = Long.getLong("bug.from", 1); runs < RUNS; seed++) {
            FaultPlan plan = bug.plan(seed);
            if (bug.canShow(plan)) {
                runs++;
                SafetyViolation violation = Simulation.run(seed, plan, factory).violation();
                if (violation != null) {
                    System.out.printf("planted bug %s: seed %d, run %d, %s%n", bug, seed, runs, violation.promise());
                    return violation.promise() + " in seed " + seed + ": " + violation.getMessage();
                }
            }
        }
        return "";
    }
}
