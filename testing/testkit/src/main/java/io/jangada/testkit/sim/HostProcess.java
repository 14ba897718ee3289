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
import io.jangada.node.NodeConfig;
import io.jangada.node.SharedTransport;
import io.jangada.node.Worker;
import io.jangada.storage.SharedLog;
import io.jangada.storage.disk.Disk;
import io.jangada.testkit.sim.SimProcess.Part;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The environment of one run of a host. It runs the workers of the host and of its further groups in virtual time. */
final class HostProcess implements HostEnvironment {
    private static final long LOOP_DELAY_NANOS = 10_000;

    private final SimWorld world;
    private final SimHost host;
    private final DriftingClock clock;
    private final Pause pause;
    private final SimRandom chance;
    /** The runners that became due while they could not run. */
    private final List<Runner> paused = new ArrayList<>();

    private final List<Runner> loops = new ArrayList<>();
    /** The journals of the groups, which pass their writes to the last one: the journal of the host. */
    private final Deque<Runner> journals = new ArrayDeque<>();

    private @Nullable SharedTransport shared;
    private @Nullable SharedLog log;
    /** The replica whose node the host is starting. */
    private @Nullable GroupOnHost starting;

    private boolean ended;

    HostProcess(SimWorld world, SimHost host, DriftingClock clock, Pause pause, SimRandom chance) {
        this.world = world;
        this.host = host;
        this.clock = clock;
        this.pause = pause;
        this.chance = chance;
    }

    SharedLog log() {
        return requireNonNull(log, "the host has not started");
    }

    /** Runs the loops of the further groups at once, whatever is scheduled. */
    void runLoopsNow() {
        loops.forEach(Runner::runNow);
    }

    /** Runs the journals at once. */
    void runJournalsNow() {
        journals.forEach(Runner::runNow);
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
        return host.folders().open(SimFolders.CATALOG);
    }

    @Override
    public Disk open(GroupId group) {
        return host.folders().open(group);
    }

    @Override
    public void delete(GroupId group) throws IOException {
        host.folders().delete(group);
    }

    @Override
    public void opened(SharedLog value) {
        log = value;
    }

    @Override
    public LocalNode.Ports portsOf(NodeConfig config, LocalNode.Ports ports) throws IOException {
        starting = host.replicaOf(config.group());
        return requireNonNull(starting, "the simulation has not placed this group")
                .observe(config, ports);
    }

    @Override
    public Clock clock() {
        return clock;
    }

    @Override
    public long newSeed() {
        return chance.next();
    }

    @Override
    public long newIncarnation() {
        return chance.next() | 1;
    }

    @Override
    public SharedTransport share(NodeId self, Transport transport, Timing timing) {
        SharedTransport created = SharedTransport.assemble(self, transport, timing, clock, newSeed());
        for (Worker worker : created.workers()) {
            boolean writes = worker.roleName().equals("journal");
            LongSupplier delay = writes ? this::syncNanos : () -> chance.exponential(LOOP_DELAY_NANOS);
            Runner runner = new Runner(worker, writes ? Part.JOURNAL : Part.BACKGROUND, delay, () -> true, () -> {});
            if (writes) {
                journals.addLast(runner);
            }
            runner.start();
        }
        shared = created;
        return created;
    }

    private long syncNanos() {
        FaultPlan.DiskWeather disk = world.plan().disk();
        long nanos = disk.minSyncNanos() + chance.exponential(disk.meanExtraNanos());
        if (world.scheduler().now() < world.plan().chaosNanos() && chance.chance(disk.stallProbability())) {
            world.stats().host(HostEvent.SYNC_STALLED, 1);
            nanos += chance.exponential(disk.stallNanos());
        }
        return nanos;
    }

    @Override
    public void start(LocalNode<?> node) {
        GroupOnHost replica = requireNonNull(starting);
        BooleanSupplier isRunning = () -> isRunning(replica, node.status());
        Runnable observation = () -> {
            if (isRunning.getAsBoolean()) {
                replica.loopTurned(node.status());
            }
        };
        for (Part part : Part.values()) {
            long meanNanos = part == Part.SNAPSHOT || part == Part.BACKGROUND
                    ? world.plan().disk().meanExtraNanos()
                    : LOOP_DELAY_NANOS;
            Runner runner = new Runner(
                    node.workers().get(List.of(Part.values()).indexOf(part)),
                    part,
                    () -> chance.exponential(meanNanos),
                    isRunning,
                    part == Part.LOOP ? observation : () -> {});
            if (part == Part.LOOP) {
                loops.add(runner);
            } else if (part == Part.JOURNAL) {
                journals.addFirst(runner);
            }
            runner.start();
        }
    }

    private static boolean isRunning(GroupOnHost replica, NodeStatus status) {
        if (status.health() == NodeStatus.Health.FAILED) {
            replica.failed(status);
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

    private void retryPausedLater() {
        world.scheduler().after(1 + chance.exponential(world.plan().timing().heartbeatIntervalNanos()), () -> {
            paused.forEach(Runner::wake);
            paused.clear();
        });
    }

    /** Runs a worker when it has work or its deadline has come, and at no other time. */
    private final class Runner {
        private final Worker worker;
        private final Part part;
        private final LongSupplier delayNanos;
        private final BooleanSupplier isRunning;
        private final Runnable afterTurn;
        private long plannedNanos = Long.MAX_VALUE;
        /** True if a turn is planned for new work. Further work does not shorten its delay. */
        private boolean woken;

        Runner(Worker worker, Part part, LongSupplier delayNanos, BooleanSupplier isRunning, Runnable afterTurn) {
            this.worker = worker;
            this.part = part;
            this.delayNanos = delayNanos;
            this.isRunning = isRunning;
            this.afterTurn = afterTurn;
        }

        void start() {
            worker.onWork(this::wake);
            wake();
        }

        private void wake() {
            if (!woken) {
                woken = true;
                plan(world.scheduler().now() + 1_000 + delayNanos.getAsLong());
            }
        }

        private void plan(long atNanos) {
            if (atNanos < plannedNanos) {
                plannedNanos = atNanos;
                world.scheduler().at(atNanos, () -> {
                    if (plannedNanos == atNanos && !ended) {
                        plannedNanos = Long.MAX_VALUE;
                        woken = false;
                        run();
                    }
                });
            }
        }

        private void run() {
            if (isPaused() || (part == Part.JOURNAL && !pause.mayRun(part))) {
                if (paused.isEmpty()) {
                    retryPausedLater();
                }
                paused.add(this);
            } else {
                runNow();
            }
        }

        void runNow() {
            if (isRunning.getAsBoolean()) {
                long deadlineNanos = worker.runOnce(clock.nanoTime());
                afterTurn.run();
                if (deadlineNanos != Long.MAX_VALUE) {
                    plan(Math.max(world.scheduler().now() + 1_000, clock.whenIs(deadlineNanos)));
                }
            }
        }
    }
}
