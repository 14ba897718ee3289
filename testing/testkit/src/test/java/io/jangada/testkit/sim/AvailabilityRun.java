package io.jangada.testkit.sim;

import io.jangada.api.RaftNode;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Measures how long no command succeeds when one failure hits a cluster of five members without other faults. Each
 * member has a client that sends commands all the time.
 */
final class AvailabilityRun {
    private static final long MILLI = 1_000_000;
    private static final int NODES = 5;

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
        ASYMMETRIC_PARTITION
    }

    private final SimWorld world;
    private final SimNetwork network;
    private final List<SimNode> nodes = new ArrayList<>();
    private final SimRandom chance;
    private final long timeoutNanos;
    private final List<CompletableFuture<Void>> answers = new ArrayList<>();
    private long failureNanos;
    private long lastSuccessNanos;
    private long longestGapNanos;
    private long nextSerial = 1;

    private AvailabilityRun(long seed, boolean keepTrace) {
        this.chance = new SimRandom(seed).fork("availability");
        FaultPlan plan = calm(chance);
        this.timeoutNanos = plan.timing().electionTimeoutMaxNanos();
        this.world = SimWorld.of(seed, plan, keepTrace);
        List<NodeId> ids = world.roster().ids();
        Membership membership = world.roster().initial();
        this.network = new SimNetwork(world, ids);
        ids.forEach(id -> nodes.add(new SimNode(id, membership, world, network, LocalNodeProcess::start)));
    }

    private static FaultPlan calm(SimRandom chance) {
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
                Set.of(),
                network,
                disk,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                0,
                NODES,
                1,
                10 * MILLI,
                16,
                Operations.NONE,
                DiskDecay.NONE);
    }

    /**
     * The result of a run.
     *
     * @param gap the longest time without a successful command after the failure, in longest election timeouts
     */
    record Outcome(double gap, List<String> trace) {
        Outcome {
            trace = List.copyOf(trace);
        }
    }

    static Outcome of(long seed, Failure failure, boolean keepTrace) {
        AvailabilityRun run = new AvailabilityRun(seed, keepTrace);
        double gap = run.run(failure);
        return new Outcome(gap, run.world.trace().lines());
    }

    private double run(Failure failure) {
        nodes.forEach(SimNode::start);
        nodes.forEach(node -> propose(node, chance.fork("client " + node.id())));
        Scheduler scheduler = world.scheduler();
        long begin = 4 * timeoutNanos + chance.between(0, timeoutNanos);
        scheduler.at(begin, () -> inject(failure));
        long end = begin + 8 * timeoutNanos;
        while (scheduler.now() < end && scheduler.runNext()) {
            if (world.checks().violation() != null) {
                throw new AssertionError("safety violation: " + world.checks().violation());
            }
        }
        progressed();
        return (double) longestGapNanos / timeoutNanos;
    }

    private void propose(SimNode node, SimRandom pauses) {
        world.scheduler().after(pauses.between(20 * MILLI, 80 * MILLI), () -> {
            RaftNode<Long> target = node.reachable();
            if (target != null) {
                long serial = nextSerial++;
                world.checks().proposed(serial);
                answers.add(
                        target.propose(new SimCommand(0, serial, 8).encode()).thenAccept(index -> progressed()));
                propose(node, pauses);
            }
        });
    }

    private void progressed() {
        long now = world.scheduler().now();
        if (failureNanos > 0) {
            longestGapNanos = Math.max(longestGapNanos, now - lastSuccessNanos);
        }
        lastSuccessNanos = now;
    }

    private void inject(Failure failure) {
        failureNanos = world.scheduler().now();
        if (failure == Failure.TWO_CRASHES) {
            victim().crash(true);
            long later = chance.chance(0.5) ? 0 : chance.between(0, 3 * timeoutNanos);
            world.scheduler().after(later, () -> victim().crash(true));
        } else {
            cutLinks(failure == Failure.ASYMMETRIC_PARTITION);
        }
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
