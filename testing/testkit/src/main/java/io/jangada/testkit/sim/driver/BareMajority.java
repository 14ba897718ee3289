package io.jangada.testkit.sim.driver;

import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.Fault;
import io.jangada.testkit.sim.Operations;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.node.SimClients;
import io.jangada.testkit.sim.node.SimNode;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The phase in which only a random majority of healthy voters runs, without a node to spare. It must elect a leader and
 * execute commands. Its nodes do not restart if they are running. With {@link Fault#CRASH_ALL_IN_WRITE}, the majority
 * then loses power during a write, and must recover without the others.
 */
final class BareMajority implements Ending.Phase {
    private static final int MAX_GOAL_ENTRIES = 70;

    private final SimWorld world;
    private final List<SimNode> nodes;
    private final SimClients clients;
    private final FurtherGroups furtherGroups;
    private final Quorums quorums;
    private final SimRandom chance;
    private Probes probes;
    private final Set<NodeId> chosen = new TreeSet<>();
    /** The commit index that the majority must reach. */
    private final long goalIndex;

    private int powerFailuresLeft;
    private boolean powerFails;

    BareMajority(SimWorld world, List<SimNode> nodes, SimClients clients, FurtherGroups furtherGroups) {
        this.world = world;
        this.nodes = nodes;
        this.clients = clients;
        this.furtherGroups = furtherGroups;
        this.quorums = new Quorums(world, nodes);
        this.chance = world.chance().fork("bare majority");
        this.probes = new Probes(world, clients);
        Operations operations = world.plan().operations();
        // So that the absent members need a snapshot, and a witness must keep entries for them.
        long compacted = operations.snapshotEntries() + operations.snapshots().trailingEntries();
        boolean compacts = operations.has(Activity.SLOW_SNAPSHOTS) || operations.has(Activity.WITNESSES);
        this.goalIndex = world.checks().committed() + (compacts && compacted <= MAX_GOAL_ENTRIES ? compacted : 1);
        this.powerFailuresLeft = world.plan().has(Fault.CRASH_ALL_IN_WRITE) ? (int) chance.between(1, 3) : 0;
    }

    @Override
    public void begin() {
        if (choose()) {
            for (SimNode node : nodes) {
                if (!chosen.contains(node.id())) {
                    node.crash(chance.chance(0.5));
                    clients.lost(node);
                }
            }
        }
    }

    /**
     * Adds random nodes to the chosen ones until they are a majority, and starts them. Returns false if the healthy
     * nodes are no majority.
     */
    private boolean choose() {
        if (!quorums.isMajority(quorums::isHealthy)) {
            return false;
        }
        List<SimNode> added = new ArrayList<>(nodes.stream()
                .filter(node -> quorums.isHealthy(node) && !chosen.contains(node.id()))
                .toList());
        added.forEach(node -> chosen.add(node.id()));
        while (!added.isEmpty()) {
            SimNode node = added.remove(chance.below(added.size()));
            chosen.remove(node.id());
            if (!isMajority()) {
                chosen.add(node.id());
            }
        }
        world.trace().world(8, () -> "BARE MAJORITY " + chosen);
        nodes.stream().filter(node -> chosen.contains(node.id())).forEach(SimNode::restart);
        return true;
    }

    private boolean isMajority() {
        return quorums.isMajority(node -> chosen.contains(node.id()));
    }

    @Override
    public String reasonToWait() {
        // A chosen node may have started a membership change, or found one in its log.
        if (!isMajority() && !choose()) {
            world.stats().deed(Deed.NO_HEALTHY_MAJORITY);
            return "";
        }
        List<SimNode> running = quorums.members().stream().filter(SimNode::isUp).toList();
        // A command would wake an idle follower that has overlooked the loss of its leader.
        if (world.plan().has(Activity.HOSTS) && nodes.stream().noneMatch(SimNode::leads)) {
            return "the healthy majority " + chosen + " elects no leader";
        }
        if (powerFails || !probes.haveExecuted(running) || world.checks().committed() < goalIndex) {
            return "the healthy majority " + chosen + " does not execute commands";
        }
        if (powerFailuresLeft > 0) {
            powerFailuresLeft--;
            losePower();
            return "the power fails";
        }
        String reason = furtherGroups.reasonToWait();
        if (reason.isEmpty()) {
            world.stats().deed(Deed.BARE_MAJORITY_SERVED);
        }
        return reason;
    }

    private void losePower() {
        powerFails = true;
        List<SimNode> running = nodes.stream().filter(SimNode::isUp).toList();
        FaultInjector.queueWrites(running, clients);
        world.scheduler().after(world.plan().timing().heartbeatIntervalNanos(), () -> {
            world.stats().fault(Fault.CRASH_ALL_IN_WRITE);
            running.forEach(SimNode::crashBeforeSync);
            running.forEach(clients::lost);
            running.forEach(SimNode::restart);
            probes = new Probes(world, clients);
            powerFails = false;
        });
    }

    @Override
    public boolean isExcused() {
        return false;
    }
}
