package io.jangada.testkit.sim.state;

import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Records how far each wall clock has been from the true time, and derives the bounds for the time of the group. */
public final class ClockErrors {
    /** A node ignores a difference and a jump of half a second each, and accepts a round trip of five seconds. */
    private static final long TOLERANCE_MILLIS = 6_000;

    private final SimWorld world;
    private final BooleanSupplier hasOneVoter;
    private final Map<NodeId, LongSummaryStatistics> errors = new TreeMap<>();
    private boolean hadOneVoter;
    private boolean jumped;

    public ClockErrors(SimWorld world, BooleanSupplier hasOneVoter) {
        this.world = world;
        this.hasOneVoter = hasOneVoter;
    }

    /** Records a value that a node has read from its wall clock. */
    public void read(NodeId node, long epochMillis) {
        long errorMillis = epochMillis - trueMillis();
        errors.computeIfAbsent(node, any -> new LongSummaryStatistics()).accept(errorMillis);
        jumped |= Math.abs(errorMillis) > driftMillis();
        hadOneVoter = hadOneVoter || hasOneVoter.getAsBoolean();
    }

    /** Returns the latest time that the group may have now. One fast clock counts only in a group of one voter. */
    public long latestMillis() {
        hadOneVoter = hadOneVoter || hasOneVoter.getAsBoolean();
        long[] highest = errors.values().stream()
                .mapToLong(LongSummaryStatistics::getMax)
                .sorted()
                .toArray();
        // There are no values if a wrapper replaces the clocks.
        return highest.length == 0
                ? Long.MAX_VALUE
                : trueMillis() + highest[Math.max(0, highest.length - (hadOneVoter ? 1 : 2))] + marginMillis();
    }

    /** Returns the earliest time that the group may have now. A slow clock counts, because nodes in doubt follow it. */
    public long earliestMillis() {
        long lowest = errors.values().stream()
                .mapToLong(LongSummaryStatistics::getMin)
                .min()
                .orElse(0);
        return trueMillis() + lowest - marginMillis();
    }

    private long trueMillis() {
        return world.scheduler().now() / 1_000_000;
    }

    private long driftMillis() {
        return 2 + trueMillis() * world.plan().clockDriftPpm() / 1_000_000;
    }

    private long marginMillis() {
        return 2 * driftMillis() + (jumped ? TOLERANCE_MILLIS : 0);
    }
}
