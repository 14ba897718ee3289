package io.jangada.testkit.sim.world;

import io.jangada.api.GroupId;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.SafetyChecks;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.FaultPlan;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimRandom;

/** The objects that all parts of a simulation share. */
public record SimWorld(
        FaultPlan plan,
        Roster roster,
        Scheduler scheduler,
        TraceLog trace,
        SafetyChecks checks,
        Counts stats,
        SimRandom chance,
        DamagedNodes damagedNodes,
        CriticalMoments criticalMoments,
        ReadQuorums reads,
        CallOrder order,
        EqualCommands equal,
        BoundCommands bound) {

    /** Creates the world of a new simulation. */
    public static SimWorld of(long seed, FaultPlan plan, boolean keepTrace) {
        SimRandom chance = new SimRandom(seed);
        Roster roster = new Roster(plan, chance.fork("roster"));
        Scheduler scheduler = new Scheduler();
        return new SimWorld(
                plan,
                roster,
                scheduler,
                new TraceLog(scheduler, roster.ids(), keepTrace),
                new SafetyChecks(roster.initial()),
                new Counts(),
                chance,
                new DamagedNodes(),
                new CriticalMoments(),
                new ReadQuorums(scheduler, plan),
                new CallOrder(),
                new EqualCommands(),
                new BoundCommands());
    }

    /** Returns the world of a further group on the hosts of this one. Its violations count for this world. */
    public SimWorld ofGroup(GroupId group, Membership initial) {
        SimRandom own = chance.fork("group " + group);
        FaultPlan ownPlan = Plans.with(plan, Plans.ofFurtherGroup(own.fork("operations")));
        return new SimWorld(
                ownPlan,
                new Roster(ownPlan, own.fork("roster")),
                scheduler,
                trace.withPrefix("g" + group + " "),
                new SafetyChecks(
                        initial,
                        found -> checks.report(
                                new SafetyViolation(found.promise(), "in group " + group + ": " + found.getMessage()))),
                new Counts(),
                own,
                new DamagedNodes(),
                new CriticalMoments(),
                new ReadQuorums(scheduler, plan),
                new CallOrder(),
                new EqualCommands(),
                new BoundCommands());
    }

    /** Reports a call of {@code propose} to the checkers. */
    public void proposed(NodeId node, long serial) {
        checks.proposed(serial);
        order.called(node, serial);
        bound.called(node, serial);
    }

    /** Reports to the checkers that such a call has returned this index. */
    public void acknowledged(long serial, long index) {
        checks.acknowledged(serial, index);
        checks.told(scheduler.now(), index);
        checks.check(() -> order.applied(serial, index));
    }
}
