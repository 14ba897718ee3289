package io.jangada.testkit.sim;

import static java.util.Objects.requireNonNull;

import io.jangada.HostEnvironment;
import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Timing;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.node.SharedTransport;
import io.jangada.node.Worker;
import io.jangada.storage.disk.Disk;
import io.jangada.testkit.check.SafetyViolation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The environment of one run of a host. It runs the workers of the host and of its further groups in virtual time. */
final class HostProcess implements HostEnvironment {
    private static final long LOOP_DELAY_NANOS = 10_000;

    private final SimWorld world;
    private final HostDisks disks;
    private final DriftingClock clock;
    private final Pause pause;
    private final SimRandom chance;
    private final long incarnation;
    /** The runners that became due during a pause of the process. */
    private final List<Runner> paused = new ArrayList<>();

    private @Nullable SharedTransport shared;
    private boolean ended;

    HostProcess(SimWorld world, HostDisks disks, DriftingClock clock, Pause pause, SimRandom chance, long incarnation) {
        this.world = world;
        this.disks = disks;
        this.clock = clock;
        this.pause = pause;
        this.chance = chance;
        this.incarnation = incarnation;
    }

    /** Returns the transport for a node that the caller runs next to those of the host. */
    Transport transportOf(GroupId group) {
        return requireNonNull(shared, "the host has not started").forGroup(group);
    }

    boolean isPaused() {
        return pause.isProcessPaused();
    }

    @Override
    public Disk openCatalog() {
        return disks.catalog();
    }

    @Override
    public Disk open(GroupId group) {
        return disks.open(group);
    }

    @Override
    public void delete(GroupId group) throws IOException {
        disks.delete(group);
    }

    @Override
    public Clock clock() {
        return clock;
    }

    @Override
    public long newSeed() {
        return chance.next();
    }

    /** Returns the incarnation of the checked node, because all folders of a simulated host are lost together. */
    @Override
    public long newIncarnation() {
        return incarnation;
    }

    @Override
    public SharedTransport share(NodeId self, Transport transport, Timing timing) {
        SharedTransport created = SharedTransport.assemble(self, transport, timing, clock, newSeed());
        created.workers().forEach(worker -> new Runner(worker, LOOP_DELAY_NANOS, () -> true).start());
        shared = created;
        return created;
    }

    @Override
    public void start(LocalNode<?> node) {
        long delayNanos = LOOP_DELAY_NANOS;
        for (Worker worker : node.workers()) {
            new Runner(worker, delayNanos, () -> isRunning(node.status())).start();
            // The loop is the first worker. The others are as slow as the disk.
            delayNanos = world.plan().disk().meanExtraNanos();
        }
    }

    private boolean isRunning(NodeStatus status) {
        if (status.health() == NodeStatus.Health.FAILED) {
            String message = "node " + status.raft().self() + " of a further group has failed: " + status.failure();
            world.checks().report(new SafetyViolation("NoFailure", message));
        }
        return status.health() == NodeStatus.Health.RUNNING;
    }

    @Override
    public boolean ownsCurrentThread() {
        return false;
    }

    @Override
    public void close() {
        ended = true;
    }

    private void awaitEndOfPause() {
        world.scheduler().after(1 + chance.exponential(world.plan().timing().heartbeatIntervalNanos()), () -> {
            if (isPaused() && !ended) {
                awaitEndOfPause();
            } else {
                paused.forEach(Runner::wake);
                paused.clear();
            }
        });
    }

    /** Runs a worker when it has work or its deadline has come, and at no other time. */
    private final class Runner {
        private final Worker worker;
        private final long meanDelayNanos;
        private final BooleanSupplier isRunning;
        private long plannedNanos = Long.MAX_VALUE;

        Runner(Worker worker, long meanDelayNanos, BooleanSupplier isRunning) {
            this.worker = worker;
            this.meanDelayNanos = meanDelayNanos;
            this.isRunning = isRunning;
        }

        void start() {
            worker.onWork(this::wake);
            wake();
        }

        private void wake() {
            plan(world.scheduler().now() + 1_000 + chance.exponential(meanDelayNanos));
        }

        private void plan(long atNanos) {
            if (atNanos < plannedNanos) {
                plannedNanos = atNanos;
                world.scheduler().at(atNanos, () -> {
                    if (plannedNanos == atNanos && !ended) {
                        plannedNanos = Long.MAX_VALUE;
                        run();
                    }
                });
            }
        }

        private void run() {
            if (isPaused()) {
                if (paused.isEmpty()) {
                    awaitEndOfPause();
                }
                paused.add(this);
            } else if (isRunning.getAsBoolean()) {
                long deadlineNanos = worker.runOnce(clock.nanoTime());
                if (deadlineNanos != Long.MAX_VALUE) {
                    plan(Math.max(world.scheduler().now() + 1_000, clock.whenIs(deadlineNanos)));
                }
            }
        }
    }
}
