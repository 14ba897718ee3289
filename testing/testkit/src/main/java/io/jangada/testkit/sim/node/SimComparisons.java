package io.jangada.testkit.sim.node;

import io.jangada.api.Observation;
import io.jangada.api.StateComparison;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.world.Plans;
import io.jangada.testkit.sim.world.SimWorld;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** The calls that compare the digests, the versions and the releases of the members. */
record SimComparisons(SimWorld world, Map<NodeId, ObservedProcess> processes) {
    /** The simulated state machine is deterministic, so each alarm is a violation. */
    static void watch(ObservedProcess process) {
        try {
            Observation _ = process.node()
                    .observe(StateComparison.class, alarm -> process.report("Divergence", "finds that " + alarm));
        } catch (UnsupportedOperationException e) {
            process.trace("unsupported");
        }
    }

    void compare(ObservedProcess process) {
        Duration timeout = Plans.requestTimeout(world.plan().timing()).multipliedBy(2);
        long applied = process.node().status().appliedIndex();
        CompletableFuture<StateComparison> compared = process.client().compareStates(timeout);
        process.expectEnd("compareStates", compared, timeout);
        process.then(compared, (result, failure) -> {
            if (result != null && !result.equal().isEmpty() && result.index() <= applied) {
                process.report("CallResults", "had applied entry " + applied + ", and reports that " + result);
            } else if (result != null && result.equal().size() > 1) {
                world.stats().deed(Deed.STATES_COMPARED);
            }
        });
    }

    /** No member may count with a higher version than it had during the whole call. A stopped one has version 0. */
    void askVersion(ObservedProcess process) {
        Membership members = world.checks().currentMembership();
        Map<ObservedProcess, Integer> versions = new LinkedHashMap<>();
        processes.values().stream()
                .filter(each -> members.isMember(each.id())
                        && !members.infoOf(each.id()).isWitness())
                .forEach(
                        each -> versions.put(each, each.isAlive() ? each.state().stateMachineVersion() : 0));
        CompletableFuture<Integer> asked = process.id().value() % 2 == 0
                ? process.client().lowestStateMachineVersion()
                : process.client()
                        .stateMachineVersions()
                        .handle((all, failure) -> failure == null ? Collections.min(all.values()) : 0);
        process.expectEnd("lowestStateMachineVersion", asked, null);
        process.then(asked, (lowest, failure) -> {
            if (lowest != null && lowest > 0 && stillHas(members, process)) {
                world.stats().deed(Deed.VERSION_CONFIRMED);
                versions.forEach((member, version) -> {
                    if (version < lowest && processes.containsValue(member)) {
                        process.report("Versions", "reports " + lowest + ", but " + member.id() + " has " + version);
                    }
                });
            }
        });
    }

    /** A node may confirm an upgrade only if all members have had this release at one moment of the call. */
    void askRelease(ObservedProcess process) {
        if (world.roster().runsLastRelease(process.id())) {
            return;
        }
        Membership members = world.checks().currentMembership();
        BooleanSupplier upgraded = world.roster().watchUpgrade(members.members());
        CompletableFuture<Boolean> asked = process.allMembersUpgraded();
        process.expectEnd("allMembersUpgraded", asked, null);
        process.then(asked, (all, failure) -> {
            if (Boolean.TRUE.equals(all) && stillHas(members, process)) {
                world.stats().deed(Deed.RELEASE_CONFIRMED);
                if (!upgraded.getAsBoolean()) {
                    process.report("Releases", "confirms an upgrade, but a member has always had the last release");
                }
            }
        });
    }

    /** The checkers see a removal that this turn has committed only after the turn. */
    private boolean stillHas(Membership members, ObservedProcess process) {
        return process.node().status().raft().commitIndex() <= world.checks().committed()
                && members.equals(world.checks().currentMembership());
    }
}
