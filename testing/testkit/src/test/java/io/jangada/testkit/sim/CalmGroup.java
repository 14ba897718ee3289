package io.jangada.testkit.sim;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.core.config.Timing;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.node.ObservedProcess;
import io.jangada.testkit.sim.node.SimNetwork;
import io.jangada.testkit.sim.node.SimNode;
import io.jangada.testkit.sim.store.ObservedStorage;
import io.jangada.testkit.sim.world.SimWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A group of five members without random faults, with the means to script a {@link LastingFailure}. Times of the type
 * {@code double} are in longest election timeouts.
 */
final class CalmGroup {
    static final long MILLI = 1_000_000;
    static final int NODES = 5;

    /** More than any message or new connection takes, and much less than any election timeout. */
    static final long DELIVERY_NANOS = 25 * MILLI;

    private final SimWorld world;
    private final SimNetwork network;
    private final SimRandom chance;
    private final SteadyClients clients;
    private final List<SimNode> nodes = new ArrayList<>();

    /** The latest process of each node. */
    private final Map<NodeId, ObservedProcess> processes = new TreeMap<>();

    private final Map<NodeId, ObservedStorage> logs = new TreeMap<>();
    private final List<CompletableFuture<?>> operations = new ArrayList<>();

    /** The goals that the group has not reached yet. */
    private final List<String> goals = new ArrayList<>();

    CalmGroup(long seed, LastingFailure failure, boolean keepTrace) {
        this.chance = new SimRandom(seed).fork("availability");
        this.world = SimWorld.of(seed, plan(chance, failure), keepTrace);
        this.network = new SimNetwork(world, world.roster().ids());
        this.clients = new SteadyClients(world, processes::get, failure.payloadBytes());
        Membership initial = world.roster().initial();
        for (NodeId id : world.roster().ids()) {
            nodes.add(new SimNode(id, initial.isMember(id) ? initial : Membership.NONE, world, network, this::launch));
        }
    }

    private static FaultPlan plan(SimRandom chance, LastingFailure failure) {
        long heartbeat = chance.between(20, 100);
        long shortest = heartbeat * chance.between(5, 10);
        Timing timing = Timing.ofMillis(heartbeat, shortest, shortest * chance.between(18, 25) / 10);
        if (failure == LastingFailure.LIMPING_LEADER
                || failure == LastingFailure.FULL_LEADER
                || failure == LastingFailure.ALL_LIMP) {
            // The pauses, and the interval of the measurements, must be shorter than an election timeout.
            timing = Timing.DEFAULT;
        }
        FaultPlan.NetworkWeather network =
                new FaultPlan.NetworkWeather(MILLI / 10, chance.between(MILLI / 50, 2 * MILLI), 0, 0, 0, 1);
        FaultPlan.DiskWeather disk =
                new FaultPlan.DiskWeather(MILLI / 10, chance.between(MILLI / 50, 3 * MILLI), 0, 1, 0);
        return new FaultPlan(
                NODES,
                timing,
                failure.limits(),
                failure.faults(),
                network,
                disk,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                0,
                NODES,
                1,
                10 * MILLI,
                16,
                failure.operations(chance.fork("operations"), timing.electionTimeoutMaxNanos()),
                DiskDecay.NONE);
    }

    private SimProcess launch(Machine machine) {
        NodeId id = machine.config().self();
        SimNode node = nodes.get(world.roster().ids().indexOf(id));
        ObservedProcess process = new ObservedProcess(world, node, machine, LocalNodeProcess.start(machine));
        processes.put(id, process);
        logs.put(id, (ObservedStorage) machine.storage());
        return process;
    }

    /** Starts the initial members and the clients. */
    void start() {
        founders().forEach(SimNode::start);
        nodes.forEach(node -> clients.start(node, chance.fork("client " + node.id())));
    }

    SimWorld world() {
        return world;
    }

    SimNetwork network() {
        return network;
    }

    SimRandom chance() {
        return chance;
    }

    SteadyClients clients() {
        return clients;
    }

    List<SimNode> nodes() {
        return nodes;
    }

    /** Returns the initial members. */
    List<SimNode> founders() {
        return nodes.subList(0, NODES);
    }

    /** Returns the node that leads the latest term, or the first node if none leads. */
    SimNode leader() {
        SimNode leader = nodes.get(0);
        for (SimNode node : nodes) {
            leader = node.ledTerm() > leader.ledTerm() ? node : leader;
        }
        return leader;
    }

    /** Returns the member with the next id after the leader. */
    SimNode follower() {
        return nodes.get((nodes.indexOf(leader()) + 1) % NODES);
    }

    /** Returns the initial members other than this one. */
    List<SimNode> othersThan(SimNode node) {
        return founders().stream().filter(other -> other != node).toList();
    }

    /** Starts the next spare node with an empty folder, and returns it. */
    SimNode startSpare(boolean witness) {
        SimNode spare = nodes.stream()
                .filter(node -> !processes.containsKey(node.id()))
                .findFirst()
                .orElseThrow();
        if (witness) {
            world.roster().addWitness(spare.id());
        }
        spare.start();
        return spare;
    }

    /** Returns the latest process of a node that has started. */
    ObservedProcess processOf(SimNode node) {
        return Objects.requireNonNull(processes.get(node.id()));
    }

    ObservedStorage storageOf(SimNode node) {
        return Objects.requireNonNull(logs.get(node.id()));
    }

    /** Returns the latest committed membership. */
    Membership membership() {
        return world.checks().currentMembership();
    }

    /** Returns whether a node runs and has a status with this property. */
    static boolean reports(SimNode node, Predicate<NodeStatus> property) {
        NodeStatus status = node.status();
        return status != null && property.test(status);
    }

    long nanos(double timeouts) {
        return (long) (timeouts * world.plan().timing().electionTimeoutMaxNanos());
    }

    Duration duration(double timeouts) {
        return Duration.ofNanos(nanos(timeouts));
    }

    /** Returns a random time in this range. */
    double between(double least, double most) {
        return least + (most - least) * chance.unit();
    }

    /** Cuts the links between a node and the initial members, in both directions. */
    void isolate(SimNode node) {
        world.trace().on(node.id(), 1, () -> "ISOLATED");
        for (SimNode other : othersThan(node)) {
            network.cut(node.id(), other.id());
            network.cut(other.id(), node.id());
        }
    }

    /** Runs a further step of the failure after this time. The run does not end before it. */
    void after(double timeouts, Runnable step) {
        afterNanos(nanos(timeouts), step);
    }

    void afterNanos(long delayNanos, Runnable step) {
        String goal = "the failure has had its last step";
        goals.add(goal);
        world.scheduler().after(delayNanos, () -> {
            goals.remove(goal);
            step.run();
        });
    }

    /** Requires that the group reaches a goal. */
    void await(String goal, BooleanSupplier reached) {
        await(goal, reached, () -> {});
    }

    /** Requires that the group reaches a goal, and then runs the next step. Checks once per heartbeat interval. */
    void await(String goal, BooleanSupplier reached, Runnable next) {
        if (reached.getAsBoolean()) {
            next.run();
            return;
        }
        goals.add(goal);
        world.scheduler().after(world.plan().timing().heartbeatIntervalNanos(), () -> {
            goals.remove(goal);
            await(goal, reached, next);
        });
    }

    /** Returns the goals that the group has not reached. */
    List<String> goals() {
        return goals;
    }

    /**
     * Repeats a change at the current leader until the committed membership has its effect. Then runs the next step.
     */
    void change(MembershipStep step, Predicate<Membership> effect, Runnable next) {
        List<CompletableFuture<?>> attempts = new ArrayList<>();
        BooleanSupplier done = () -> {
            boolean changed = effect.test(membership());
            if (!changed && leader().leads() && attempts.stream().allMatch(CompletableFuture::isDone)) {
                attempts.add(request(leader(), MembershipChange.of(step)));
            }
            return changed && !membership().isJoint();
        };
        await("the group has executed " + step, done, next);
    }

    /** Requests a change at this node once. The call must end by its timeout. */
    CompletableFuture<?> request(SimNode node, MembershipChange change) {
        ObservedProcess process = processOf(node);
        CompletableFuture<?> result = process.client().changeMembership(change, duration(4));
        process.expectEnd("change " + change, result, duration(4));
        return result;
    }

    /** Calls a running node after this time. The operation must have ended when the group is at rest. */
    void call(SimNode node, long delayNanos, Function<RaftNode<Long>, CompletableFuture<?>> operation) {
        RaftNode<Long> target = Objects.requireNonNull(node.reachable());
        world.scheduler().after(delayNanos, () -> operations.add(operation.apply(target)));
    }

    /** Lets the leader take snapshots at this interval, until the condition holds. */
    void takeSnapshots(double interval, BooleanSupplier done) {
        if (!done.getAsBoolean()) {
            if (leader().leads()) {
                call(leader(), 0, RaftNode::takeSnapshot);
            }
            world.scheduler().after(nanos(interval), () -> takeSnapshots(interval, done));
        }
    }

    boolean haveOperationsEnded() {
        return operations.stream().allMatch(CompletableFuture::isDone);
    }

    /** Returns a description of each running node that has an open request. */
    List<String> openRequests() {
        return processes.values().stream()
                .filter(process -> process.isAlive() && process.openCall() != null)
                .map(process -> "node " + process.id() + " has not ended " + process.openCall())
                .toList();
    }

    void require(boolean holds, String promise, String message) {
        if (!holds) {
            world.checks().report(new SafetyViolation(promise, message));
        }
    }
}
