package io.jangada.testkit.sim.driver;

import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.node.SimClients;
import io.jangada.testkit.sim.node.SimNode;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.List;
import java.util.function.Supplier;

/**
 * Checks {@code Liveness} after all faults have ended: first with a {@link BareMajority} if the plan has one, then with
 * all nodes ({@link Rest}).
 */
public final class Ending {
    /**
     * The limit of each phase, in longest election timeouts. It covers the last long delays, the timeouts of open
     * requests, a few elections, and the rounds in which a new voter catches up.
     */
    private static final int TIMEOUTS = 60;

    /** A goal that the cluster must reach within the limit. */
    interface Phase {
        /** Starts and stops nodes. */
        void begin();

        /** Returns why the goal is not reached; empty if it is. Called once per heartbeat interval. */
        String reasonToWait();

        /** Returns whether a documented limit of the protocol explains why the goal is not reached. */
        boolean isExcused();
    }

    private final SimWorld world;
    private final List<SimNode> nodes;
    private final SimClients clients;
    private final SimOperator operator;
    private final FurtherGroups furtherGroups;
    /** Returns why the additional loads are not at rest; empty if they are. */
    private final Supplier<String> load;

    private final SteadyWrites writes;
    private boolean over;

    public Ending(
            SimWorld world,
            List<SimNode> nodes,
            SimClients clients,
            SimOperator operator,
            FurtherGroups furtherGroups,
            Supplier<String> load) {
        this.world = world;
        this.nodes = nodes;
        this.clients = clients;
        this.operator = operator;
        this.furtherGroups = furtherGroups;
        this.load = load;
        this.writes = new SteadyWrites(world, nodes, clients);
    }

    /** Starts the first phase. No node may be paused within a turn. */
    public void begin() {
        // A majority is not enough to found a group.
        if (world.plan().has(Activity.BARE_MAJORITY) && world.checks().committed() > 0) {
            run(new BareMajority(world, nodes, clients, furtherGroups), this::rest);
        } else {
            rest();
        }
        writes.write();
    }

    /** Returns whether the last phase has ended without a violation. */
    public boolean isOver() {
        return over;
    }

    private void rest() {
        long beginNanos = world.scheduler().now();
        run(new Rest(world, nodes, clients, operator, writes, load), () -> {
            over = true;
            world.stats().rest((double) (world.scheduler().now() - beginNanos) / timeoutNanos());
        });
    }

    private long timeoutNanos() {
        return world.plan().timing().electionTimeoutMaxNanos();
    }

    private void run(Phase phase, Runnable next) {
        phase.begin();
        await(phase, world.scheduler().now() + TIMEOUTS * timeoutNanos(), next);
    }

    private void await(Phase phase, long limitNanos, Runnable next) {
        if (world.checks().violation() != null) {
            return;
        }
        String reason = phase.reasonToWait();
        if (reason.isEmpty()) {
            next.run();
        } else if (world.scheduler().now() <= limitNanos) {
            world.scheduler()
                    .after(world.plan().timing().heartbeatIntervalNanos(), () -> await(phase, limitNanos, next));
        } else if (phase.isExcused()) {
            over = true;
            world.stats().deed(Deed.GROUP_LOST);
        } else {
            world.checks().report(new SafetyViolation("Liveness", "long after all faults, " + reason + statuses()));
        }
    }

    private String statuses() {
        StringBuilder text = new StringBuilder();
        for (SimNode node : nodes) {
            text.append("\n  node ").append(node.id()).append(": ").append(node.status());
            text.append(", last command ").append(node.stateMachine().lastIndex());
        }
        return text + furtherGroups.statuses();
    }
}
