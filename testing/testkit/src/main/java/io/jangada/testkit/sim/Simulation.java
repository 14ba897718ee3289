package io.jangada.testkit.sim;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.SafetyChecks;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.history.Budget;
import io.jangada.testkit.history.CheckResult;
import io.jangada.testkit.history.LinearizabilityChecker;
import io.jangada.testkit.history.RegisterModel;
import io.jangada.testkit.sim.driver.DeposedLeaderReads;
import io.jangada.testkit.sim.driver.Ending;
import io.jangada.testkit.sim.driver.FaultInjector;
import io.jangada.testkit.sim.driver.FurtherGroups;
import io.jangada.testkit.sim.driver.LinkFaults;
import io.jangada.testkit.sim.driver.SimOperator;
import io.jangada.testkit.sim.node.SimClients;
import io.jangada.testkit.sim.node.SimNetwork;
import io.jangada.testkit.sim.node.SimNode;
import io.jangada.testkit.sim.world.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * One run of a simulated cluster. It starts with faults and client requests. Then all faults end, and the cluster must
 * come to rest.
 *
 * <p>{@link SafetyChecks} checks the rules of the protocol after every event. {@link Ending} checks that the cluster
 * makes progress after healing. The history of the clients must be linearizable.
 *
 * <p>A run uses one thread and is deterministic: the same seed and factory give the same run, to the last event.
 */
public final class Simulation {
    private static final long MAX_EVENTS = 5_000_000;
    private static final Budget HISTORY_BUDGET = new Budget(3_000_000, 500_000, Duration.ofMinutes(2));

    private final SimWorld world;
    private final List<SimNode> nodes = new ArrayList<>();
    private final SimClients clients;
    private final FaultInjector injector;
    private final SimOperator operator;
    private final LinkFaults linkFaults;
    private final FurtherGroups furtherGroups;
    private final SimLoad load;
    private final long seed;
    private final Ending ending;

    private Simulation(long seed, FaultPlan plan, SimProcess.Factory factory, SimLoad load, boolean keepTrace) {
        this.seed = seed;
        this.load = load;
        this.world = SimWorld.of(seed, plan, keepTrace);
        SimNetwork network = new SimNetwork(world, world.roster().ids());
        Membership initial = world.roster().initial();
        this.clients = new SimClients(world, nodes);
        SimProcess.Factory observed = clients.application().observing(factory);
        for (NodeId id : world.roster().ids()) {
            nodes.add(new SimNode(id, initial.isMember(id) ? initial : Membership.NONE, world, network, observed));
        }
        this.injector = new FaultInjector(world, network, nodes, clients);
        this.operator = new SimOperator(world, nodes, clients.application());
        this.linkFaults = new LinkFaults(world, network, nodes, clients.application(), operator);
        this.furtherGroups = new FurtherGroups(world, nodes);
        this.ending = new Ending(world, nodes, clients, operator, furtherGroups, this::reasonToWait);
    }

    /** Runs the simulation of this seed. */
    public static SimReport run(long seed, SimProcess.Factory factory) {
        return run(seed, FaultPlan.of(seed), factory);
    }

    /** Runs the simulation of this seed and keeps a trace. */
    public static SimReport runWithTrace(long seed, SimProcess.Factory factory) {
        return runWithTrace(seed, FaultPlan.of(seed), factory);
    }

    /** Runs a simulation with this plan. The seed determines all random numbers. */
    public static SimReport run(long seed, FaultPlan plan, SimProcess.Factory factory) {
        return run(seed, plan, factory, SimLoad.NONE);
    }

    /** Runs a simulation with this plan and an additional load. */
    public static SimReport run(long seed, FaultPlan plan, SimProcess.Factory factory, SimLoad load) {
        return new Simulation(seed, plan, factory, load, false).run();
    }

    /** Runs a simulation with this plan and keeps a trace. */
    public static SimReport runWithTrace(long seed, FaultPlan plan, SimProcess.Factory factory) {
        return runWithTrace(seed, plan, factory, SimLoad.NONE);
    }

    /** Runs a simulation with this plan and an additional load, and keeps a trace. */
    public static SimReport runWithTrace(long seed, FaultPlan plan, SimProcess.Factory factory, SimLoad load) {
        return new Simulation(seed, plan, factory, load, true).run();
    }

    private SimReport run() {
        nodes.forEach(SimNode::start);
        clients.start();
        new DeposedLeaderReads(world, nodes, clients).start();
        injector.start();
        linkFaults.start();
        operator.start();
        furtherGroups.start();
        load.start(world.scheduler());
        long chaos = world.plan().chaosNanos();
        world.scheduler().at(chaos, this::heal);
        Scheduler scheduler = world.scheduler();
        while (!ending.isOver() && world.checks().violation() == null && scheduler.runNext()) {
            if (scheduler.executed() > MAX_EVENTS) {
                fail(
                        "Liveness",
                        "the simulation has not ended after " + MAX_EVENTS
                                + " events; look for an endless loop of messages or timers");
            }
        }
        clients.rethrowErrors();
        operator.rethrowErrors();
        if (world.checks().violation() == null) {
            checkHistory();
        }
        furtherGroups.countWork();
        world.stats().ended(scheduler.now(), scheduler.executed());
        world.stats().deed(Deed.MEMBERSHIP_COMMITTED, world.checks().memberships());
        world.stats()
                .deed(Deed.GROUP_IDENTIFIED, world.checks().currentMembership().identity() == 0 ? 0 : 1);
        world.stats().deed(Deed.JOINT_MEMBERSHIP, world.checks().jointEntries());
        world.stats()
                .achieved(
                        world.checks().elections(),
                        world.checks().committed(),
                        world.checks().acknowledgements(),
                        clients.reads());
        SimStats stats = new SimStats(world.stats());
        Trace trace = new Trace(world.trace());
        return new SimReport(
                seed, world.plan().summary(), world.checks().violation(), stats, trace.hash(), trace.lines());
    }

    private void fail(String promise, String message) {
        world.checks().report(new SafetyViolation(promise, message));
    }

    private void heal() {
        clients.stop();
        operator.stop();
        world.damagedNodes().close();
        injector.heal();
        furtherGroups.healed();
        load.healed();
        // A separate event, because this one may run within the paused turn of a node.
        world.scheduler().after(0, ending::begin);
    }

    private String reasonToWait() {
        String reason = furtherGroups.reasonToWaitAtEnd();
        reason = reason.isEmpty() ? clients.application().reasonToWait() : reason;
        return reason.isEmpty() ? load.reasonToWait() : reason;
    }

    private void checkHistory() {
        CheckResult result = new LinearizabilityChecker<>(new RegisterModel(), HISTORY_BUDGET).check(clients.history());
        switch (result.verdict()) {
            case VIOLATION -> fail("Linearizability", result.explanation());
            case UNDECIDED -> world.stats().undecidedHistory();
            case LINEARIZABLE -> {}
        }
    }
}
