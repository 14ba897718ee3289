package io.jangada.rig;

import io.jangada.api.RaftNode;
import io.jangada.core.config.Timing;
import java.util.Collection;
import java.util.concurrent.TimeUnit;

/** Keeps the leader of a group with real clocks in office, however busy the machine is. */
public final class StableLeader {
    public static final Timing QUICK = Timing.ofMillis(50, 200, 400);
    public static final Timing PATIENT = Timing.ofMillis(50, 30_000, 45_000);

    private StableLeader() {}

    /** Lets these nodes elect a leader among them, which then stays. */
    public static <N extends RaftNode<?>> N elect(Collection<N> nodes) {
        nodes.forEach(node -> node.reconfigure(settings -> settings.withTiming(QUICK)));
        return await(nodes);
    }

    /** Waits for a leader, raises the election timeouts, and returns the leader. */
    public static <N extends RaftNode<?>> N await(Collection<N> nodes) {
        nodes.forEach(node -> node.readBarrier().join());
        nodes.forEach(node -> node.reconfigure(settings -> settings.withTiming(PATIENT)));
        // An election may have ended the term meanwhile. The next one needs short timeouts.
        boolean served = nodes.stream()
                .allMatch(node -> node.readBarrier()
                        .thenApply(index -> true)
                        .completeOnTimeout(false, 5, TimeUnit.SECONDS)
                        .join());
        return nodes.stream()
                .filter(node -> served && node.status().raft().leads())
                .findAny()
                .orElseGet(() -> elect(nodes));
    }
}
