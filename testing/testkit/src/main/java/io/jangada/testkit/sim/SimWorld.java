package io.jangada.testkit.sim;

import io.jangada.testkit.check.SafetyChecks;

/** The objects that all parts of a simulation share. */
record SimWorld(
        FaultPlan plan,
        Roster roster,
        Scheduler scheduler,
        Trace trace,
        SafetyChecks checks,
        SimStats stats,
        SimRandom chance,
        DamagedNodes damagedNodes,
        CriticalMoments criticalMoments) {

    /** Creates the world of a new simulation. */
    static SimWorld of(long seed, FaultPlan plan, boolean keepTrace) {
        SimRandom chance = new SimRandom(seed);
        Roster roster = new Roster(plan, chance.fork("roster"));
        Scheduler scheduler = new Scheduler();
        return new SimWorld(
                plan,
                roster,
                scheduler,
                new Trace(scheduler, roster.ids(), keepTrace),
                new SafetyChecks(roster.initial()),
                new SimStats(),
                chance,
                new DamagedNodes(),
                new CriticalMoments());
    }
}
