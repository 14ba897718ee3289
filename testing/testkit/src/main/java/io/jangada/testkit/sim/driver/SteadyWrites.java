package io.jangada.testkit.sim.driver;

import io.jangada.testkit.sim.FaultPlan;
import io.jangada.testkit.sim.node.SimClients;
import io.jangada.testkit.sim.node.SimNode;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client that writes at the leader after the faults have ended, more slowly than a follower can catch up. */
final class SteadyWrites {
    private final SimWorld world;
    private final List<SimNode> nodes;
    private final SimClients clients;
    private final long pauseNanos;
    private SimClients.@Nullable Request open;
    private boolean stopped;

    SteadyWrites(SimWorld world, List<SimNode> nodes, SimClients clients) {
        this.world = world;
        this.nodes = nodes;
        this.clients = clients;
        FaultPlan plan = world.plan();
        // With the smallest limits, a follower receives one entry per round trip.
        long roundTripNanos =
                2 * (plan.network().minDelayNanos() + plan.network().meanExtraNanos())
                        + plan.disk().minSyncNanos()
                        + plan.disk().meanExtraNanos();
        this.pauseNanos = Math.max(plan.timing().heartbeatIntervalNanos() / 2, 6 * roundTripNanos);
    }

    /** Proposes a command unless the previous one is open, and repeats this until {@link #stop}. */
    void write() {
        if (stopped) {
            return;
        }
        if (open == null || open.isDone()) {
            open = nodes.stream()
                    .filter(node -> node.leads() && !node.isWitness())
                    .findFirst()
                    .map(clients::probe)
                    .orElse(null);
        }
        world.scheduler().after(pauseNanos, this::write);
    }

    void stop() {
        stopped = true;
    }
}
