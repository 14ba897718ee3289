package io.jangada.testkit.sim.driver;

import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.node.SimClients;
import io.jangada.testkit.sim.node.SimNetwork;
import io.jangada.testkit.sim.node.SimNode;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Wipes a node in the situation in which its return is most dangerous:
 *
 * <ol>
 *   <li>The node is needed for the majority that commits an entry.
 *   <li>It loses its data, and returns while the nodes that lack the entry are disconnected.
 *   <li>Then only those nodes and the wiped one are connected. Together they are a majority.
 * </ol>
 *
 * If the others accepted the wiped node under its old ID, they could elect a leader without the committed entry.
 */
final class WipeUnderPartition {
    private final SimWorld world;
    private final SimNetwork network;
    private final List<SimNode> nodes;
    private final SimClients clients;
    private final SimNode victim;
    private final Control control;
    private final List<SimNode> lagging = new ArrayList<>();
    private final List<SimNode> upToDate = new ArrayList<>();
    private final long limitNanos;

    /**
     * The decisions of the {@link FaultInjector}.
     *
     * @param isCurrent returns whether no other partition has replaced this one
     * @param loseData wipes the node, if this is still allowed; returns whether it was
     * @param reconnect heals all links
     */
    record Control(BooleanSupplier isCurrent, BooleanSupplier loseData, Runnable reconnect) {}

    WipeUnderPartition(
            SimWorld world,
            SimNetwork network,
            List<SimNode> nodes,
            SimClients clients,
            SimNode victim,
            Control control) {
        this.world = world;
        this.network = network;
        this.nodes = nodes;
        this.clients = clients;
        this.victim = victim;
        this.control = control;
        this.limitNanos = world.scheduler().now() + 2 * timeout();
    }

    /** Returns whether the cluster is suitable: another node leads, and all voters are running. */
    static boolean fits(SimWorld world, List<SimNode> nodes, SimNode victim) {
        List<NodeId> voters = world.checks().currentMembership().voters();
        return voters.size() % 2 == 1
                && voters.contains(victim.id())
                && nodes.stream().allMatch(node -> node.isRunning() || !voters.contains(node.id()))
                && !victim.leads()
                && nodes.stream().anyMatch(SimNode::leads);
    }

    private long timeout() {
        return world.plan().timing().electionTimeoutMaxNanos();
    }

    private long heartbeatInterval() {
        return world.plan().timing().heartbeatIntervalNanos();
    }

    /** Starts the sequence. Requires {@link #fits}. */
    void begin() {
        List<NodeId> voters = world.checks().currentMembership().voters();
        nodes.stream().filter(SimNode::leads).findFirst().ifPresent(upToDate::add);
        for (SimNode node : nodes) {
            if (node == victim || upToDate.contains(node) || !voters.contains(node.id())) {
                continue;
            }
            // With the victim, these nodes are a majority, and no more.
            (upToDate.size() < voters.size() / 2 ? upToDate : lagging).add(node);
        }
        world.trace()
                .world(
                        6,
                        () -> lagging.stream().map(SimNode::id).toList() + " lag before " + victim.id() + " is wiped");
        cutOff(lagging);
        await(clients.probe(upToDate.get(0)));
    }

    private void cutOff(List<SimNode> side) {
        for (SimNode in : side) {
            for (SimNode out : nodes) {
                if (!side.contains(out)) {
                    network.cut(in.id(), out.id());
                    network.cut(out.id(), in.id());
                }
            }
        }
    }

    private void await(SimClients.Request write) {
        later(heartbeatInterval(), () -> {
            if (!write.isDone() && world.scheduler().now() < limitNanos) {
                await(write);
            } else if (write.isOk() && control.loseData().getAsBoolean()) {
                victim.start();
                // Wait until the first connection attempts have failed, so that the lagging nodes do not learn the new
                // incarnation.
                later(heartbeatInterval(), this::swapSides);
            } else {
                control.reconnect().run();
            }
        });
    }

    /** Connects the lagging nodes with the wiped one, and disconnects the others. */
    private void swapSides() {
        network.heal();
        cutOff(upToDate);
        later(4 * timeout(), control.reconnect());
    }

    private void later(long nanos, Runnable next) {
        world.scheduler().after(nanos, () -> {
            if (control.isCurrent().getAsBoolean()) {
                next.run();
            }
        });
    }
}
