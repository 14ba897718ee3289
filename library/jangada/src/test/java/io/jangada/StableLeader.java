package io.jangada;

import io.jangada.api.RaftNode;
import io.jangada.core.config.Timing;
import java.time.Duration;
import java.util.Collection;

/** Keeps the leader of a group with real clocks in office, however busy the machine is. */
public final class StableLeader {
    private static final Timing PATIENT = Timing.ofMillis(50, 30_000, 45_000);

    private StableLeader() {}

    /** Waits until all nodes follow a leader, and then raises their election timeouts. */
    public static void await(Collection<? extends RaftNode<?>> nodes) {
        for (RaftNode<?> node : nodes) {
            node.reconfigure(settings -> settings.withRequestTimeout(Duration.ofMinutes(1)));
            node.readBarrier().join();
        }
        nodes.forEach(node -> node.reconfigure(settings -> settings.withTiming(PATIENT)));
        // An election may have begun meanwhile.
        nodes.forEach(node -> node.readBarrier().join());
    }
}
