package io.jangada.testkit.sim;

import io.jangada.api.ReadLevel;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.node.ObservedProcess;
import io.jangada.testkit.sim.node.SimNode;
import io.jangada.testkit.sim.state.SimCommand;
import io.jangada.testkit.sim.state.SimStateMachine;
import io.jangada.testkit.sim.world.Plans;
import io.jangada.testkit.sim.world.SimWorld;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The clients of a {@link CalmGroup}: one for each full member, which sends commands all the time. Each request must
 * end by its timeout, unless the failure pauses nodes.
 */
final class SteadyClients {
    private final SimWorld world;
    private final Function<NodeId, @Nullable ObservedProcess> processes;
    private final int payloadBytes;
    private final Duration requestTimeout;
    private final Map<NodeId, Long> servedAtNanos = new HashMap<>();
    private final Set<NodeId> failedAt = new TreeSet<>();
    private boolean stopped;
    private boolean measuring;
    private long lastSuccessNanos;
    private long longestGapNanos;
    private long nextSerial = 1;

    /** @param processes returns the latest process of a node, or null if it has never started */
    SteadyClients(SimWorld world, Function<NodeId, @Nullable ObservedProcess> processes, int payloadBytes) {
        this.world = world;
        this.processes = processes;
        this.payloadBytes = payloadBytes;
        this.requestTimeout = Plans.requestTimeout(world.plan().timing());
    }

    void start(SimNode node, SimRandom pauses) {
        long intervalNanos = world.plan().timing().heartbeatIntervalNanos();
        world.scheduler().after(pauses.between(intervalNanos, 4 * intervalNanos), () -> {
            if (!stopped) {
                ObservedProcess process = processes.apply(node.id());
                if (process != null && process.isAlive() && !node.isWitness()) {
                    propose(process);
                }
                start(node, pauses);
            }
        });
    }

    /** Ends the commands, and with them the measurement. */
    void stop() {
        stopped = true;
    }

    boolean isStopped() {
        return stopped;
    }

    void propose(ObservedProcess process) {
        long serial = nextSerial++;
        world.proposed(process.id(), serial);
        CompletableFuture<Long> result = process.client().propose(new SimCommand(0, serial, payloadBytes).encode());
        process.expectEnd("command " + serial, result, requestTimeout);
        process.then(result, (index, failure) -> {
            if (index != null) {
                world.checks().told(world.scheduler().now(), index);
                servedAtNanos.put(process.id(), world.scheduler().now());
                endGap();
            } else if (measuring) {
                failedAt.add(process.id());
            }
        });
    }

    /** Sends a read, and checks that its result is as new as its level requires. */
    CompletableFuture<?> read(ObservedProcess process, ReadLevel level) {
        long lagNanos =
                level instanceof ReadLevel.BoundedStale stale ? stale.maxLag().toNanos() : 0;
        long sinceNanos = level == ReadLevel.LOCAL ? 0 : world.scheduler().now() - lagNanos;
        CompletableFuture<SimStateMachine.View> result =
                process.client().read(level, () -> process.state().query(0));
        process.expectEnd("a read of the level " + level, result, requestTimeout);
        process.then(result, (view, failure) -> {
            if (view != null) {
                world.checks().answered(process.id(), sinceNanos, view.lastCommand());
            }
        });
        return result;
    }

    /** Returns whether a command at this node has succeeded after this time. */
    boolean isServed(SimNode node, long sinceNanos) {
        return servedAtNanos.getOrDefault(node.id(), 0L) > sinceNanos;
    }

    /** Returns whether a command at this node has failed during the measurement. */
    boolean hasFailed(SimNode node) {
        return failedAt.contains(node.id());
    }

    /** Starts to measure the times without a successful command. */
    void measure() {
        measuring = true;
    }

    /** Returns the longest time without a successful command, including the current one. */
    long longestGapNanos() {
        endGap();
        return longestGapNanos;
    }

    private void endGap() {
        long now = world.scheduler().now();
        if (measuring && !stopped) {
            longestGapNanos = Math.max(longestGapNanos, now - lastSuccessNanos);
        }
        lastSuccessNanos = now;
    }
}
