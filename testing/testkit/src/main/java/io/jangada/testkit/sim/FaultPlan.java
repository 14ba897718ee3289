package io.jangada.testkit.sim;

import io.jangada.core.config.Limits;
import io.jangada.core.config.Timing;
import io.jangada.testkit.sim.world.Plans;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The configuration of one simulation, drawn from its seed: cluster size, timing, limits and faults. Each seed leaves
 * out some kinds of faults, because one fault can hide the effect of another (swarm testing).
 *
 * @param nodes the number of initial nodes, from 1 to 5
 * @param faults the kinds of faults
 * @param faultIntervalNanos the mean time between two faults such as crashes, partitions and pauses
 * @param chaosNanos the duration of faults and client requests before everything is healed
 * @param clockDriftPpm the maximum drift of a clock, in millionths
 * @param clients the number of concurrent clients
 * @param keys the number of registers
 * @param thinkNanos the mean pause of a client between two operations
 * @param maxPayloadBytes the maximum padding of a command
 * @param operations the operations of administrators
 * @param decay the damage to disks
 */
public record FaultPlan(
        int nodes,
        Timing timing,
        Limits limits,
        Set<Fault> faults,
        NetworkWeather network,
        DiskWeather disk,
        long faultIntervalNanos,
        long chaosNanos,
        long clockDriftPpm,
        int clients,
        int keys,
        long thinkNanos,
        int maxPayloadBytes,
        Operations operations,
        DiskDecay decay) {

    private static final long MILLI = 1_000_000;

    /**
     * The behaviour of the network. A message takes at least {@code minDelayNanos} and on average
     * {@code meanExtraNanos} more. With {@link Fault#REORDER}, a few take {@code stragglerNanos} more on average. With
     * {@link Fault#STRAY}, copies of a few arrive up to {@code strayNanos} after they were sent.
     */
    public record NetworkWeather(
            long minDelayNanos,
            long meanExtraNanos,
            double dropProbability,
            double duplicateProbability,
            double stragglerProbability,
            long stragglerNanos,
            double strayProbability,
            long strayNanos) {

        /** Creates a network without {@link Fault#STRAY}. */
        public NetworkWeather(
                long minDelayNanos,
                long meanExtraNanos,
                double dropProbability,
                double duplicateProbability,
                double stragglerProbability,
                long stragglerNanos) {
            this(
                    minDelayNanos,
                    meanExtraNanos,
                    dropProbability,
                    duplicateProbability,
                    stragglerProbability,
                    stragglerNanos,
                    0,
                    1);
        }
    }

    /** The delays of the log's disk and of the state machine. A stall is a rare, long delay. */
    public record DiskWeather(
            long minSyncNanos,
            long meanExtraNanos,
            double stallProbability,
            long stallNanos,
            double applyStallProbability) {}

    public FaultPlan {
        faults = Set.copyOf(faults);
    }

    public boolean has(Activity activity) {
        return operations.has(activity);
    }

    public boolean has(Fault fault) {
        return faults.contains(fault);
    }

    /** Returns the plan that {@link Simulation#run} uses for this seed. */
    public static FaultPlan of(long seed) {
        return draw(new SimRandom(seed).fork("plan"));
    }

    /** Draws a plan. */
    public static FaultPlan draw(SimRandom chance) {
        int nodes = chance.pick(List.of(1, 2, 2, 3, 3, 3, 3, 4, 5, 5));
        return draw(chance, nodes, drawTiming(chance));
    }

    private static FaultPlan draw(SimRandom chance, int nodes, Timing timing) {
        Set<Fault> faults = drawFaults(chance, nodes);
        long timeout = timing.electionTimeoutMaxNanos();
        long chaos = timeout * chance.between(12, 45);
        int clients = (int) chance.between(1, 6);
        int operations = (int) chance.between(150, 950);
        long drift = faults.contains(Fault.CLOCK_DRIFT) ? chance.between(100, 20_000) : 0;
        return new FaultPlan(
                nodes,
                timing,
                drawLimits(chance),
                faults,
                drawNetwork(chance, faults, timing),
                drawDisk(chance, faults, timing),
                timeout * chance.between(1, 4),
                chaos,
                drift,
                clients,
                (int) chance.between(1, 4),
                chaos * clients / operations,
                chance.chance(0.2) ? 4_000 : 120,
                Plans.fitting(faults, Operations.draw(chance.fork("operations"), timeout, drift)),
                DiskDecay.NONE);
    }

    /**
     * Returns the plan of a seed whose disks are damaged. It starts with at least three members, and no node loses all
     * its data.
     */
    public static FaultPlan decaying(long seed) {
        return decaying(of(seed), new SimRandom(seed).fork("decay"));
    }

    private static FaultPlan decaying(FaultPlan plan, SimRandom chance) {
        Set<Fault> faults = EnumSet.of(Fault.CRASH);
        faults.addAll(plan.faults());
        faults.remove(Fault.WIPE);
        return new FaultPlan(
                Math.max(3, plan.nodes()),
                plan.timing(),
                plan.limits(),
                faults,
                plan.network(),
                plan.disk(),
                plan.faultIntervalNanos(),
                plan.chaosNanos(),
                plan.clockDriftPpm(),
                plan.clients(),
                plan.keys(),
                plan.thinkNanos(),
                plan.maxPayloadBytes(),
                plan.operations(),
                DiskDecay.draw(chance, plan.has(Activity.SNAPSHOTS)));
    }

    /**
     * Returns the plan of a seed that runs on hosts. A third of the seeds damage disks. The further groups add to the
     * work, so the run is shorter than usual, with fewer nodes, fewer requests and fewer heartbeats in a timeout.
     */
    public static FaultPlan onHosts(long seed) {
        SimRandom chance = new SimRandom(seed).fork("hosts");
        long heartbeat = chance.between(40, 100);
        Timing timing = Timing.ofMillis(heartbeat, 5 * heartbeat, 8 * heartbeat);
        FaultPlan drawn = draw(chance, chance.pick(List.of(2, 3, 3, 3, 3, 3, 3, 4)), timing);
        FaultPlan plan = chance.chance(1 / 3.0) ? decaying(drawn, chance) : drawn;
        return Plans.with(plan, plan.operations.onHosts(), plan.chaosNanos * 2 / 5, plan.thinkNanos * 4);
    }

    private static Timing drawTiming(SimRandom chance) {
        long heartbeat = chance.between(20, 100);
        long shortest = heartbeat * chance.between(5, 10);
        return Timing.ofMillis(heartbeat, shortest, shortest * chance.between(16, 30) / 10);
    }

    private static Limits drawLimits(SimRandom chance) {
        if (chance.chance(0.3)) {
            return Limits.DEFAULT;
        }
        int command = 8 << 10;
        // Often so small that a follower needs several messages to catch up.
        int append = (int) chance.between(64, 64L << chance.below(7));
        return new Limits(
                command,
                append,
                (int) chance.between(1, 16),
                chance.between(append, 10L * append),
                chance.between(command, 4L * command),
                chance.chance(0.5) ? 0 : chance.between(0, 64 << 10),
                (int) chance.between(4, 1_000));
    }

    private static Set<Fault> drawFaults(SimRandom chance, int nodes) {
        Set<Fault> faults = EnumSet.noneOf(Fault.class);
        if (chance.chance(0.16)) {
            // These two faults take several timeouts, in which most other faults would hide their effect.
            return chance.chance(0.75) ? Set.of(chance.pick(List.of(Fault.SLOW_LINK, Fault.ABSENCE))) : faults;
        }
        // With few kinds of faults, the same ones coincide more often.
        double share = 0.1 + 0.4 * chance.unit();
        for (Fault fault : Fault.values()) {
            if (chance.chance(share)) {
                faults.add(fault);
            }
        }
        if (nodes == 1) {
            faults.removeAll(EnumSet.of(
                    Fault.PARTITION,
                    Fault.ONE_WAY_PARTITION,
                    Fault.PARTIAL_PARTITION,
                    Fault.ISOLATION,
                    Fault.RECONNECT));
        }
        return faults;
    }

    private static NetworkWeather drawNetwork(SimRandom chance, Set<Fault> faults, Timing timing) {
        long shortest = timing.electionTimeoutMinNanos();
        return new NetworkWeather(
                magnitude(chance, MILLI / 50, 2 * MILLI),
                magnitude(chance, MILLI / 50, shortest / 20),
                faults.contains(Fault.DROP) ? 0.01 + 0.2 * chance.unit() : 0,
                faults.contains(Fault.DUPLICATE) ? 0.01 + 0.2 * chance.unit() : 0,
                faults.contains(Fault.REORDER) ? 0.002 + 0.05 * chance.unit() : 0,
                shortest * chance.between(1, 4),
                faults.contains(Fault.STRAY) ? 0.002 + 0.05 * chance.unit() : 0,
                shortest * chance.between(2, 20));
    }

    /**
     * Returns a duration with a random order of magnitude in this range. So most networks and disks are fast, compared
     * with the timeouts.
     */
    private static long magnitude(SimRandom chance, long least, long most) {
        return (long) (least * StrictMath.pow((double) most / least, chance.unit()));
    }

    private static DiskWeather drawDisk(SimRandom chance, Set<Fault> faults, Timing timing) {
        return new DiskWeather(
                magnitude(chance, MILLI / 50, MILLI),
                magnitude(chance, MILLI / 50, timing.heartbeatIntervalNanos() / 4),
                faults.contains(Fault.SLOW_DISK) ? 0.002 + 0.03 * chance.unit() : 0,
                timing.electionTimeoutMinNanos() * chance.between(1, 3),
                faults.contains(Fault.SLOW_APPLY) ? 0.002 + 0.03 * chance.unit() : 0);
    }

    /** Returns a summary in one line for reports. */
    public String summary() {
        return nodes + " nodes, " + clients + " clients on " + keys + " keys, heartbeat "
                + timing.heartbeatIntervalNanos() / MILLI + " ms, election " + timing.electionTimeoutMinNanos() / MILLI
                + ".." + timing.electionTimeoutMaxNanos() / MILLI + " ms, chaos for " + chaosNanos / MILLI
                + " ms, faults " + new TreeSet<>(faults) + ", "
                + operations.spares() + " spares, snapshots after " + operations.snapshotEntries()
                + " entries, activities "
                + new TreeSet<>(operations.activities()) + (decay.kinds().isEmpty() ? "" : ", " + decay);
    }
}
