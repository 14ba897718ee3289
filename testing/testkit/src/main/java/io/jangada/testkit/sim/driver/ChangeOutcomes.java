package io.jangada.testkit.sim.driver;

import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.HashSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Checks that a membership change takes effect at most once, and not at all if its call reports no effect. Each step
 * that describes a member has an address of its own, which shows the change in the committed membership.
 */
final class ChangeOutcomes {
    private final SimWorld world;
    private final Set<String> requested = new HashSet<>();
    private final Set<String> rejected = new HashSet<>();
    private final Set<String> seen = new HashSet<>();
    private Set<String> current = Set.of();

    ChangeOutcomes(SimWorld world) {
        this.world = world;
    }

    private static String addressOf(MembershipStep step) {
        if (step instanceof MembershipStep.AddLearner added) {
            return added.info().address();
        } else if (step instanceof MembershipStep.AddVoter added) {
            return added.info().address();
        } else if (step instanceof MembershipStep.Replace added) {
            return added.info().address();
        }
        return step instanceof MembershipStep.Describe described
                ? described.info().address()
                : "";
    }

    void called(MembershipChange change) {
        change.steps().forEach(step -> requested.add(addressOf(step)));
        requested.remove("");
    }

    void hadNoEffect(MembershipChange change) {
        change.steps().forEach(step -> rejected.add(addressOf(step)));
        check();
    }

    /** Reads the committed membership. */
    void check() {
        Set<String> previous = current;
        current = new TreeSet<>();
        world.checks().currentMembership().info().values().forEach(info -> current.add(info.address()));
        current.retainAll(requested);
        for (String address : current) {
            if (!seen.add(address) && !previous.contains(address)) {
                report(address, "twice");
            }
        }
        seen.stream().filter(rejected::contains).forEach(address -> report(address, "although its call denies that"));
    }

    private void report(String address, String how) {
        world.checks()
                .report(new SafetyViolation(
                        "ChangeOutcomes", "the change with '" + address + "' has taken effect " + how));
    }
}
