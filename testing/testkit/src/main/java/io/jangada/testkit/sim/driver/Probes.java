package io.jangada.testkit.sim.driver;

import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.SimProcess;
import io.jangada.testkit.sim.node.SimClients;
import io.jangada.testkit.sim.node.SimNode;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Checks that nodes execute new commands. Each phase at the end of a simulation has its own instance. */
final class Probes {
    /** A command, and the run of the node that got it. */
    private record Probe(
            SimClients.Request request, @Nullable SimProcess process) {}

    private final SimWorld world;
    private final SimClients clients;
    private final long committedBefore;
    private final Map<NodeId, Probe> probes = new HashMap<>();

    Probes(SimWorld world, SimClients clients) {
        this.world = world;
        this.clients = clients;
        this.committedBefore = world.checks().committed();
    }

    /**
     * Returns whether each of these running nodes, except witnesses, has executed a new command. Proposes one at each
     * node that has not, if the node accepts commands.
     */
    boolean haveExecuted(List<SimNode> nodes) {
        boolean all = true;
        for (SimNode node : nodes) {
            all &= node.isWitness() || hasExecuted(node);
        }
        return all;
    }

    private boolean hasExecuted(SimNode node) {
        if (world.plan().has(Activity.NO_FORWARDING) && !node.leads()) {
            return node.stateMachine().lastIndex() > committedBefore;
        }
        Probe probe = probes.get(node.id());
        // A sync that failed before the healing can still stop a host, and its open commands never end.
        boolean over = probe != null && (probe.request().isDone() || probe.process() != node.process());
        if (probe == null || (over && !probe.request().isOk())) {
            probe = new Probe(clients.probe(node), node.process());
            probes.put(node.id(), probe);
        }
        return probe.request().isOk();
    }
}
