package io.jangada.testkit.sim.node;

import io.jangada.api.RaftNode;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.HostEvent;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.state.SimCommand;
import io.jangada.testkit.sim.state.SimStateMachine;
import io.jangada.testkit.sim.world.Counts;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.concurrent.CompletableFuture;

/** Sends commands and linearizable reads to a further group, and reports their outcomes to its checkers. */
public final class FurtherClients {
    private static final int FLOOD_COMMANDS = 8;
    private static final int FLOOD_BYTES = 6_000;

    private final SimWorld world;
    private final Counts hostStats;
    private final SimRandom chance;
    private long serials;

    /** @param world the world of the group */
    FurtherClients(SimWorld world, Counts hostStats) {
        this.world = world;
        this.hostStats = hostStats;
        this.chance = world.chance().fork("clients");
    }

    /** Proposes a command to a replica. The future fails if the replica does not run. */
    CompletableFuture<?> propose(GroupOnHost replica) {
        RaftNode<?> node = replica.node();
        if (node == null) {
            return CompletableFuture.failedFuture(new IllegalStateException("the replica does not run"));
        }
        return propose(node, chance.below(chance.chance(0.8) ? 16 : world.plan().maxPayloadBytes()));
    }

    /** Proposes so many large commands at once that a host with little memory must reject some. */
    public void flood(RaftNode<?> node) {
        for (int left = FLOOD_COMMANDS; left > 0; left--) {
            CompletableFuture<?> _ = propose(node, FLOOD_BYTES);
        }
    }

    private CompletableFuture<?> propose(RaftNode<?> node, int ballast) {
        long serial = ++serials;
        world.checks().proposed(serial);
        CompletableFuture<?> result = node.propose(new SimCommand(0, serial, ballast).encode());
        ObservedProcess.then(world, result, (index, failure) -> {
            if (index instanceof Long applied) {
                hostStats.host(HostEvent.COMMAND_ACKNOWLEDGED, 1);
                world.checks().acknowledged(serial, applied);
                world.checks().told(world.scheduler().now(), applied);
            } else if (failure != null && failure.hadNoEffect()) {
                world.checks().refused(serial);
            }
        });
        return result;
    }

    /** Reads from a replica, if it runs. */
    public void read(GroupOnHost replica) {
        RaftNode<?> node = replica.node();
        if (node == null) {
            return;
        }
        NodeId id = replica.host().id();
        SimStateMachine state = replica.stateMachine();
        long askedNanos = world.scheduler().now();
        long ledTerm = replica.ledTerm();
        long latestTerm = world.checks().latestLedTerm();
        ObservedProcess.then(world, node.read(() -> state.query(0)), (view, failure) -> {
            if (view != null) {
                hostStats.host(HostEvent.READ_ANSWERED, 1);
                if (ledTerm > 0 && replica.ledTerm() == ledTerm) {
                    world.checks().answersRead(id, ledTerm, latestTerm);
                    world.reads().confirmed(id, ledTerm, askedNanos, false);
                }
                world.checks().answered(id, askedNanos, view.lastCommand());
                world.checks().told(world.scheduler().now(), view.lastCommand());
            }
        });
    }
}
