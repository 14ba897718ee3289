package io.jangada.testkit.sim.driver;

import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.node.SimClients;
import io.jangada.testkit.sim.node.SimNode;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.List;

/**
 * Reads by lease from leaders that have been replaced without knowing it. When a node is elected, a client reads from
 * each node that still considers itself the leader. Random reads rarely hit the short time before the old leader learns
 * of the new one.
 */
public final class DeposedLeaderReads {
    private final SimWorld world;
    private final List<SimNode> nodes;
    private final SimClients clients;

    public DeposedLeaderReads(SimWorld world, List<SimNode> nodes, SimClients clients) {
        this.world = world;
        this.nodes = nodes;
        this.clients = clients;
    }

    public void start() {
        if (world.plan().has(Activity.LEASE_READS)) {
            world.criticalMoments().addListener(id -> readAtOtherLeaders(SimNode.withId(id, nodes)));
        }
    }

    private void readAtOtherLeaders(SimNode node) {
        if (node.leads()) {
            nodes.stream().filter(other -> other != node && other.leads()).forEach(clients::readByLease);
        }
    }
}
