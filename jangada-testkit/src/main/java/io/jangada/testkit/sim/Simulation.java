package io.jangada.testkit.sim;

import io.jangada.api.NodeStatus;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.Majority;
import io.jangada.testkit.check.SafetyChecks;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.history.Budget;
import io.jangada.testkit.history.CheckResult;
import io.jangada.testkit.history.LinearizabilityChecker;
import io.jangada.testkit.history.RegisterModel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * One run of a simulated cluster. It starts with faults and client requests. Then all faults end, and the cluster must
 * come to rest.
 *
 * <p>{@link SafetyChecks} checks the rules of the protocol after every event. After healing, each member must accept a
 * command within a bounded virtual time, all members must reach the same state, and no membership change may be left
 * incomplete ({@code Liveness}). The history of the clients must be linearizable.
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
    private final FurtherGroups furtherGroups;
    private final SimLoad load;
    private final long seed;
    private long restLimitNanos;
    private boolean ended;
    private final Map<NodeId, SimClients.Request> probes = new TreeMap<>();

    private Simulation(long seed, FaultPlan plan, SimProcess.Factory factory, SimLoad load, boolean keepTrace) {
        this.seed = seed;
        this.load = load;
        SimRandom chance = new SimRandom(seed);
        Scheduler scheduler = new Scheduler();
        List<NodeId> first =
                LongStream.rangeClosed(1, plan.nodes()).mapToObj(NodeId::of).toList();
        List<NodeId> all = LongStream.rangeClosed(
                        1, plan.nodes() + plan.operations().spares())
                .mapToObj(NodeId::of)
                .toList();
        Membership membership = Membership.ofVoters(described(first, plan, chance.fork("priorities")));
        this.world = new SimWorld(
                plan,
                scheduler,
                new Trace(scheduler, all, keepTrace),
                new SafetyChecks(membership),
                new SimStats(),
                chance,
                new DamagedNodes(),
                new CriticalMoments());
        SimNetwork network = new SimNetwork(world, all);
        for (NodeId id : all) {
            nodes.add(new SimNode(id, first.contains(id) ? membership : Membership.NONE, world, network, factory));
        }
        this.clients = new SimClients(world, nodes);
        this.injector = new FaultInjector(world, network, nodes, clients);
        this.operator = new SimOperator(world, nodes);
        this.furtherGroups = new FurtherGroups(world, nodes);
    }

    private static Map<NodeId, MemberInfo> described(List<NodeId> nodes, FaultPlan plan, SimRandom chance) {
        Map<NodeId, MemberInfo> infos = new TreeMap<>();
        for (NodeId node : nodes) {
            int priority = plan.has(Activity.PRIORITIES) ? chance.below(4) : 0;
            infos.put(node, new MemberInfo("", priority, 0));
        }
        return infos;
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
        operator.start();
        furtherGroups.start();
        load.start(world.scheduler());
        long chaos = world.plan().chaosNanos();
        world.scheduler().at(chaos, this::heal);
        Scheduler scheduler = world.scheduler();
        while (!ended && world.checks().violation() == null && scheduler.runNext()) {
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
        world.stats().ended(scheduler.now(), scheduler.executed());
        world.stats().deed(Deed.MEMBERSHIP_COMMITTED, world.checks().memberships());
        world.stats().deed(Deed.JOINT_MEMBERSHIP, world.checks().jointEntries());
        world.stats()
                .achieved(
                        world.checks().elections(),
                        world.checks().committed(),
                        world.checks().acknowledgements(),
                        clients.reads());
        return new SimReport(
                seed,
                world.plan().summary(),
                world.checks().violation(),
                world.stats(),
                world.trace().hash(),
                world.trace().lines());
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
        if (world.checks().violation() != null) {
            return;
        }
        // The limit covers the last long delays, the timeouts of open requests, a few elections, and the rounds in
        // which a new voter catches up.
        long timeout = world.plan().timing().electionTimeoutMaxNanos();
        restLimitNanos = world.scheduler().now() + 60 * timeout;
        awaitRest();
    }

    /** Checks whether the cluster is at rest, and repeats this until it is or the time limit is reached. */
    private void awaitRest() {
        String reasonToWait = reasonToWait();
        if (reasonToWait.isEmpty()) {
            reasonToWait = furtherGroups.reasonToWait();
        }
        if (reasonToWait.isEmpty()) {
            reasonToWait = load.reasonToWait();
        }
        boolean late = world.scheduler().now() > restLimitNanos;
        if (isLost(late)) {
            ended = true;
            world.stats().deed(Deed.GROUP_LOST);
        } else if (reasonToWait.isEmpty()) {
            members().forEach(node -> world.checks()
                    .ended(node.id(), node.stateMachine().serials()));
            ended = true;
            double timeout = world.plan().timing().electionTimeoutMaxNanos();
            world.stats().rest((world.scheduler().now() - world.plan().chaosNanos()) / timeout);
        } else if (late) {
            fail("Liveness", "the cluster is not at rest long after healing: " + reasonToWait + statuses());
        } else {
            world.scheduler().after(world.plan().timing().heartbeatIntervalNanos(), this::awaitRest);
        }
    }

    /**
     * Returns whether the group can never come to rest, because a node has lost data of which no copy is left, and the
     * others are no majority. A membership change may have been in progress.
     *
     * @param late whether more kinds of nodes count as lost: nodes that still wait to learn what a torn write has cost
     *     them, because only the lost data would show that; nodes that have lost the snapshot before their log, because
     *     they cannot be elected and may have an entry that the others need; and nodes that have lost the only copy of
     *     an uncommitted entry, because they cannot know that it was not committed
     */
    private boolean isLost(boolean late) {
        Set<NodeId> whole = new HashSet<>();
        nodes.stream()
                .filter(node -> !node.isWiped() && !(late && lacksSomething(node)))
                .forEach(node -> whole.add(node.id()));
        return nodes.stream()
                        .anyMatch(node -> node.isWiped()
                                || (late && (world.checks().lacksBeginning(node.id()) || lacksUncommitted(node))))
                && nodes.stream()
                        .filter(node -> !node.isWiped())
                        .anyMatch(node -> lacksMajority(node.knownMembership(), whole));
    }

    private static boolean lacksSomething(SimNode node) {
        NodeStatus status = node.status();
        return status != null && !status.raft().damage().isNone();
    }

    /** Returns whether this node has lost an entry that was never committed, so that perhaps no copy is left. */
    private boolean lacksUncommitted(SimNode node) {
        NodeStatus status = node.status();
        return status != null
                && status.raft().damage().promised().certain().index()
                        > world.checks().committed();
    }

    private static boolean lacksMajority(Membership membership, Set<NodeId> whole) {
        return !membership.isNone() && !Majority.of(membership, whole);
    }

    private List<SimNode> members() {
        Membership membership = world.checks().currentMembership();
        return nodes.stream().filter(node -> membership.isMember(node.id())).toList();
    }

    /** Returns why the cluster is not at rest; empty if it is. */
    private String reasonToWait() {
        MembershipAt membership = world.checks().membership();
        List<SimNode> leaders = nodes.stream().filter(SimNode::leads).toList();
        if (leaders.size() != 1) {
            return leaders.size() + " nodes lead";
        }
        for (SimNode member : members()) {
            if (member.isWiped()) {
                operator.remove(leaders.get(0), member.id());
                return "node " + member.id() + ", which has lost its data, is still a member";
            }
        }
        if (membership.membership().isJoint()
                || !membership.membership().promotions().isEmpty()) {
            return "a membership change is in progress: " + membership;
        }
        return hasEachMemberExecuted() ? differences(membership) : "not every member has executed a command";
    }

    private boolean hasEachMemberExecuted() {
        boolean answered = true;
        for (SimNode member : members()) {
            SimClients.Request probe = probes.get(member.id());
            if (probe == null || (probe.isDone() && !probe.isOk())) {
                probe = clients.probe(member);
                probes.put(member.id(), probe);
            }
            answered &= probe.isOk();
        }
        return answered;
    }

    private String differences(MembershipAt membership) {
        Set<Long> digests = new HashSet<>();
        Set<Long> commits = new HashSet<>();
        Set<MembershipAt> memberships = new HashSet<>(Set.of(membership));
        for (SimNode node : members()) {
            digests.add(node.stateMachine().digest());
            NodeStatus status = node.status();
            if (status != null) {
                commits.add(status.raft().commitIndex());
                commits.add(status.raft().lastIndex());
                commits.add(status.appliedIndex());
                memberships.add(status.raft().membership());
            }
        }
        return commits.size() == 1 && digests.size() == 1 && memberships.size() == 1 ? "" : "the members are not equal";
    }

    private String statuses() {
        StringBuilder text = new StringBuilder();
        for (SimNode node : nodes) {
            text.append("\n  node ").append(node.id()).append(": ").append(node.status());
            text.append(", last command ").append(node.stateMachine().lastIndex());
        }
        return text.toString();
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
