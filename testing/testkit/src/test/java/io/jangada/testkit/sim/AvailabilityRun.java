package io.jangada.testkit.sim;

import io.jangada.api.NodeStatus;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.node.SimNode;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long no command succeeds when one failure hits a {@link CalmGroup}.
 *
 * <p>Unlike the faults of a {@link Simulation}, the failure does not heal. The group must still reach the goals of that
 * failure, and come to rest with one leader that answers its own client.
 */
final class AvailabilityRun {
    /** The time for the goals of a failure, in longest election timeouts. */
    private static final int GOAL_TIMEOUTS = 60;

    private final LastingFailure failure;
    private final CalmGroup group;
    private final SimWorld world;

    private AvailabilityRun(long seed, LastingFailure failure, boolean keepTrace) {
        this.failure = failure;
        this.group = new CalmGroup(seed, failure, keepTrace);
        this.world = group.world();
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

    static Outcome of(long seed, LastingFailure failure, boolean keepTrace) {
        AvailabilityRun run = new AvailabilityRun(seed, failure, keepTrace);
        double gap = run.run();
        return new Outcome(
                gap, run.world.checks().violation(), run.world.trace().lines());
    }

    private double run() {
        Runnable start = failure.prepare(group);
        group.start();
        long begin = group.nanos(4) + group.chance().between(0, group.nanos(1));
        world.scheduler().at(begin, () -> {
            group.clients().measure();
            start.run();
            if (world.chance().fork("other traffic").chance(0.5)) {
                sendOtherBytes();
            }
        });
        runUntil(begin + group.nanos(6), () -> false);
        runUntil(begin + group.nanos(GOAL_TIMEOUTS), group.goals()::isEmpty);
        group.require(group.goals().isEmpty(), "Liveness", "these goals are not reached: " + group.goals());

        long rest = world.scheduler().now();
        long term = world.checks().latestLedTerm();
        runUntil(rest + group.nanos(2), () -> false);
        double gap = (double) group.clients().longestGapNanos() / group.nanos(1);
        group.require(gap <= failure.maxGap(), "Liveness", "no command succeeded for " + gap + " election timeouts");
        group.require(term == world.checks().latestLedTerm(), "StableLeader", "elections continue after term " + term);
        group.require(group.haveOperationsEnded(), "Liveness", "an operation has not ended");
        if (failure != LastingFailure.ERASED_MAJORITY) {
            group.nodes().forEach(node -> checkAtRest(node, rest));
        }

        group.clients().stop();
        runUntil(rest + group.nanos(7), () -> group.openRequests().isEmpty());
        group.openRequests().forEach(request -> group.require(false, "Liveness", request));
        return gap;
    }

    /** Keeps the links between the followers busy. Their bytes are no sign of a leader, so they must delay nothing. */
    private void sendOtherBytes() {
        for (SimNode from : group.nodes()) {
            for (SimNode to : group.nodes()) {
                if (from != to
                        && from.isRunning()
                        && !from.leads()
                        && CalmGroup.reports(
                                to,
                                status -> !status.raft().leads()
                                        && !status.raft().leader().equals(from.id()))) {
                    group.network().bytesArrive(from.id(), to.id());
                }
            }
        }
        world.scheduler().after(world.plan().timing().electionTimeoutMinNanos() / 2, this::sendOtherBytes);
    }

    private void runUntil(long endNanos, BooleanSupplier done) {
        boolean running = true;
        while (running && world.scheduler().now() < endNanos && !done.getAsBoolean()) {
            running = world.checks().violation() == null && world.scheduler().runNext();
        }
    }

    private void checkAtRest(SimNode node, long sinceNanos) {
        NodeStatus status = node.status();
        if (status == null) {
            return;
        }
        if (group.clients().isStopped()) {
            boolean current = status.raft().term() == world.checks().latestLedTerm()
                    && status.appliedIndex() == world.checks().committed();
            group.require(current, "Liveness", node.id() + " has not caught up");
        } else if (node.leads()) {
            boolean served = group.clients().isServed(node, sinceNanos);
            group.require(served, "Liveness", "node " + node.id() + " leads, but answers no command");
        }
    }
}
