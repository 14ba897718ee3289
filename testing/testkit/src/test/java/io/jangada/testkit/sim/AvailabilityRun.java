package io.jangada.testkit.sim;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.core.config.Limits;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.SafetyViolation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long no command succeeds when one failure hits a cluster of five members without other faults. Each
 * member has a client that sends commands all the time.
 *
 * <p>Unlike the faults of a {@link Simulation}, the failure does not heal. The group must still come to rest with one
 * leader that answers its own client.
 */
final class AvailabilityRun {
    private static final long MILLI = 1_000_000;
    private static final int NODES = 5;

    /** The longest time without a successful command, in longest election timeouts. */
    private static final double MAX_GAP = 3;

    /** The kinds of failures. */
    enum Failure {
        /**
         * Two members crash, at the same time or one after the other, and do not restart. Often the first one is the
         * leader.
         */
        TWO_CRASHES,
        /** Random links fail in both directions. Each node of some majority still reaches a majority. */
        PARTIAL_PARTITION,
        /** As {@link #PARTIAL_PARTITION}, and some links carry messages in one direction only. */
        ASYMMETRIC_PARTITION,
        /** The disk of the leader completes no further write. */
        HUNG_DISK,
        /** The disk of a follower has space for about 40 further commands. */
        FULL_DISK,
        /** One sync of a follower fails and loses its data. Later the power of that node fails. */
        FAILED_SYNC,
        /** A follower is removed while it is disconnected, and then reaches the members again. */
        UNNOTICED_REMOVAL,
        /** A follower returns after the clients have stopped and the leader has compacted its whole log. */
        RETURN_TO_AN_IDLE_GROUP,
        /** A follower of an idle group stands for election while its messages are lost. Then they arrive again. */
        RETURN_WITH_A_HIGHER_TERM,
        /** The leadership is to be transferred to a follower that has crashed. */
        TRANSFER_TO_A_STOPPED_NODE,
        /** Snapshots are requested faster than the leader writes them. */
        MANY_SNAPSHOT_REQUESTS,
        /** Three members restart with empty folders and unchanged settings. They must not found a second group. */
        ERASED_MAJORITY
    }

    private final SimWorld world;
    private final SimNetwork network;
    private final List<SimNode> nodes = new ArrayList<>();
    private final SimRandom chance;
    private final long timeoutNanos;
    private final int payloadBytes;
    private final List<CompletableFuture<?>> answers = new ArrayList<>();
    private final List<CompletableFuture<?>> operations = new ArrayList<>();
    private final Map<NodeId, Long> servedAtNanos = new HashMap<>();
    private boolean idle;
    private long failureNanos;
    private long lastSuccessNanos;
    private long longestGapNanos;
    private long nextSerial = 1;

    private AvailabilityRun(long seed, Failure failure, boolean keepTrace) {
        this.chance = new SimRandom(seed).fork("availability");
        FaultPlan plan = calm(chance, failure);
        // A command must fill a whole block. Otherwise the next write repeats the bytes of a failed sync.
        this.payloadBytes = failure == Failure.FULL_DISK || failure == Failure.FAILED_SYNC ? 6_000 : 8;
        this.timeoutNanos = plan.timing().electionTimeoutMaxNanos();
        this.world = SimWorld.of(seed, plan, keepTrace);
        List<NodeId> ids = world.roster().ids();
        Membership membership = world.roster().initial();
        this.network = new SimNetwork(world, ids);
        ids.forEach(id -> nodes.add(new SimNode(id, membership, world, network, LocalNodeProcess::start)));
    }

    private static FaultPlan calm(SimRandom chance, Failure failure) {
        long heartbeat = chance.between(20, 100);
        long shortest = heartbeat * chance.between(5, 10);
        Timing timing = Timing.ofMillis(heartbeat, shortest, shortest * chance.between(18, 25) / 10);
        FaultPlan.NetworkWeather network =
                new FaultPlan.NetworkWeather(MILLI / 10, chance.between(MILLI / 50, 2 * MILLI), 0, 0, 0, 1);
        FaultPlan.DiskWeather disk =
                new FaultPlan.DiskWeather(MILLI / 10, chance.between(MILLI / 50, 3 * MILLI), 0, 1, 0);
        return new FaultPlan(
                NODES,
                timing,
                Limits.DEFAULT,
                failure == Failure.FULL_DISK ? Set.of(Fault.FULL_DISK) : Set.of(),
                network,
                disk,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                0,
                NODES,
                1,
                10 * MILLI,
                16,
                new Operations(
                        failure == Failure.ERASED_MAJORITY ? Set.of(Activity.INCARNATIONS) : Set.of(),
                        0,
                        Long.MAX_VALUE,
                        0,
                        0,
                        new SnapshotLimits(0, 512, 1_000_000),
                        10,
                        false),
                DiskDecay.NONE);
    }

    /**
     * The result of a run.
     *
     * @param gap the longest time without a successful command after the failure, in longest election timeouts
     * @param violation null if the run has passed all checks
     */
    record Outcome(double gap, @Nullable SafetyViolation violation, List<String> trace) {
        Outcome {
            trace = List.copyOf(trace);
        }
    }

    static Outcome of(long seed, Failure failure, boolean keepTrace) {
        AvailabilityRun run = new AvailabilityRun(seed, failure, keepTrace);
        double gap = run.run(failure);
        return new Outcome(
                gap, run.world.checks().violation(), run.world.trace().lines());
    }

    private double run(Failure failure) {
        nodes.forEach(SimNode::start);
        nodes.forEach(node -> propose(node, chance.fork("client " + node.id())));
        Scheduler scheduler = world.scheduler();
        long begin = 4 * timeoutNanos + chance.between(0, timeoutNanos);
        scheduler.at(begin, () -> inject(failure));
        runUntil(begin + 6 * timeoutNanos);
        long term = world.checks().latestLedTerm();
        runUntil(begin + 8 * timeoutNanos);
        progressed();
        double gap = (double) longestGapNanos / timeoutNanos;
        require(gap <= MAX_GAP, "Liveness", "no command succeeded for " + gap + " election timeouts");
        require(term == world.checks().latestLedTerm(), "StableLeader", "elections continue after term " + term);
        require(operations.stream().allMatch(CompletableFuture::isDone), "Liveness", "an operation has not ended");
        if (failure != Failure.ERASED_MAJORITY) {
            nodes.forEach(node -> checkAtRest(node, begin + 6 * timeoutNanos));
        }
        return gap;
    }

    private void runUntil(long endNanos) {
        boolean running = true;
        while (running && world.scheduler().now() < endNanos) {
            running = world.checks().violation() == null && world.scheduler().runNext();
        }
    }

    private void checkAtRest(SimNode node, long sinceNanos) {
        NodeStatus status = node.status();
        if (status == null) {
            return;
        }
        if (idle) {
            boolean current = status.raft().term() == world.checks().latestLedTerm()
                    && status.appliedIndex() == world.checks().committed();
            require(current, "Liveness", node.id() + " has not caught up");
        } else if (node.leads()) {
            boolean served = servedAtNanos.getOrDefault(node.id(), 0L) > sinceNanos;
            require(served, "Liveness", "node " + node.id() + " leads, but answers no command");
        }
    }

    private void require(boolean holds, String promise, String message) {
        if (!holds) {
            world.checks().report(new SafetyViolation(promise, message));
        }
    }

    private void propose(SimNode node, SimRandom pauses) {
        world.scheduler().after(pauses.between(20 * MILLI, 80 * MILLI), () -> {
            RaftNode<Long> target = node.reachable();
            if (target != null && !idle) {
                long serial = nextSerial++;
                world.checks().proposed(serial);
                answers.add(target.propose(new SimCommand(0, serial, payloadBytes).encode())
                        .thenAccept(index -> {
                            servedAtNanos.put(node.id(), world.scheduler().now());
                            progressed();
                        }));
                propose(node, pauses);
            }
        });
    }

    private void progressed() {
        long now = world.scheduler().now();
        if (failureNanos > 0 && !idle) {
            longestGapNanos = Math.max(longestGapNanos, now - lastSuccessNanos);
        }
        lastSuccessNanos = now;
    }

    private void inject(Failure failure) {
        failureNanos = world.scheduler().now();
        SimNode leader = nodes.get(leaderOr(0));
        SimNode follower = nodes.get((leaderOr(0) + 1) % NODES);
        switch (failure) {
            case TWO_CRASHES -> {
                victim().crash(true);
                long later = chance.chance(0.5) ? 0 : chance.between(0, 3 * timeoutNanos);
                world.scheduler().after(later, () -> victim().crash(true));
            }
            case PARTIAL_PARTITION, ASYMMETRIC_PARTITION -> cutLinks(failure == Failure.ASYMMETRIC_PARTITION);
            case HUNG_DISK -> leader.holdJournal(true);
            case FULL_DISK -> follower.fillDisk(40L * payloadBytes);
            case FAILED_SYNC -> failSync(follower);
            case UNNOTICED_REMOVAL -> removeUnnoticed(follower, leader);
            case RETURN_TO_AN_IDLE_GROUP -> returnWhenIdle(follower, leader);
            case RETURN_WITH_A_HIGHER_TERM -> returnWithHigherTerm(follower, leader);
            case TRANSFER_TO_A_STOPPED_NODE -> {
                follower.crash(true);
                call(leader, 0, node -> node.transferLeadership(follower.id(), Duration.ofNanos(timeoutNanos)));
            }
            case MANY_SNAPSHOT_REQUESTS -> {
                for (int request = 0; request < 50; request++) {
                    call(leader, chance.between(0, 20 * MILLI), RaftNode::takeSnapshot);
                }
            }
            case ERASED_MAJORITY -> {
                idle = true;
                List<SimNode> erased = nodes.subList(0, NODES / 2 + 1);
                erased.forEach(node -> node.wipe(true));
                erased.forEach(SimNode::restart);
            }
        }
    }

    private void call(SimNode node, long delayNanos, Function<RaftNode<Long>, CompletableFuture<?>> operation) {
        RaftNode<Long> target = Objects.requireNonNull(node.reachable());
        world.scheduler().after(delayNanos, () -> operations.add(operation.apply(target)));
    }

    private void failSync(SimNode node) {
        node.failNextSync();
        world.scheduler().after(timeoutNanos, () -> {
            node.crash(true);
            node.restart();
            NodeStatus status = node.status();
            boolean intact = status != null && status.raft().damage().isNone();
            require(intact, "DurableStream", "node " + node.id() + " has lost entries that it had acknowledged");
        });
    }

    private void removeUnnoticed(SimNode node, SimNode leader) {
        nodes.forEach(other -> network.cut(other.id(), node.id()));
        MembershipChange removal = MembershipChange.of(new MembershipStep.Remove(node.id()));
        call(leader, 0, target -> target.changeMembership(removal, Duration.ofNanos(timeoutNanos)));
        // By then the leader has stopped sending to the removed node.
        world.scheduler().after(3 * timeoutNanos, network::heal);
    }

    private void returnWithHigherTerm(SimNode node, SimNode leader) {
        idle = true;
        world.scheduler().after(timeoutNanos / 2, () -> nodes.forEach(other -> network.cut(node.id(), other.id())));
        call(leader, timeoutNanos / 2, target -> target.transferLeadership(node.id(), Duration.ofNanos(timeoutNanos)));
        world.scheduler().after(2 * timeoutNanos, network::heal);
    }

    private void returnWhenIdle(SimNode node, SimNode leader) {
        node.crash(true);
        world.scheduler().after(timeoutNanos, () -> idle = true);
        call(leader, 2 * timeoutNanos, RaftNode::takeSnapshot);
        world.scheduler().after(3 * timeoutNanos, node::restart);
    }

    private SimNode victim() {
        List<SimNode> up = nodes.stream().filter(SimNode::isUp).toList();
        return chance.chance(0.6)
                ? up.stream().filter(SimNode::leads).findFirst().orElse(up.get(0))
                : chance.pick(up);
    }

    /** Repeats the draw until each node of a majority can exchange messages with a majority, itself included. */
    private void cutLinks(boolean oneWay) {
        Set<Long> dead = new HashSet<>();
        do {
            dead.clear();
            double share = 0.1 + 0.6 * chance.unit();
            int alone = chance.chance(0.4) ? leaderOr(chance.below(NODES)) : NODES;
            for (int from = 0; from < NODES; from++) {
                for (int to = from + 1; to < NODES; to++) {
                    boolean cut = chance.chance(from == alone || to == alone ? 0.8 : share);
                    int direction = oneWay ? chance.below(3) : 0;
                    if (cut && direction != 1) {
                        dead.add(link(from, to));
                    }
                    if (cut && direction != 2) {
                        dead.add(link(to, from));
                    }
                }
            }
        } while (dead.isEmpty() || wellConnected(dead) <= NODES / 2);
        for (int from = 0; from < NODES; from++) {
            for (int to = 0; to < NODES; to++) {
                if (dead.contains(link(from, to))) {
                    network.cut(nodes.get(from).id(), nodes.get(to).id());
                    String text = "link " + nodes.get(from).id() + " > "
                            + nodes.get(to).id() + " fails";
                    world.trace().world(1, () -> text);
                }
            }
        }
    }

    private int leaderOr(int other) {
        for (int i = 0; i < NODES; i++) {
            if (nodes.get(i).leads()) {
                return i;
            }
        }
        return other;
    }

    private static long link(int from, int to) {
        return (long) from * NODES + to;
    }

    private static int wellConnected(Set<Long> dead) {
        int well = 0;
        for (int node = 0; node < NODES; node++) {
            int peers = 1;
            for (int peer = 0; peer < NODES; peer++) {
                if (peer != node && !dead.contains(link(node, peer)) && !dead.contains(link(peer, node))) {
                    peers++;
                }
            }
            well += peers > NODES / 2 ? 1 : 0;
        }
        return well;
    }
}
