package io.jangada.testkit.sim.node;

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
import io.jangada.node.thread.Outbox;
import io.jangada.node.thread.Rounds;
import io.jangada.storage.SharedLog;
import io.jangada.storage.disk.Disk;
import io.jangada.testkit.sim.FaultPlan;
import io.jangada.testkit.sim.HostEvent;
import io.jangada.testkit.sim.SimProcess.Part;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.store.SimFolders;
import io.jangada.testkit.sim.world.DriftingClock;
import io.jangada.testkit.sim.world.Pause;
import io.jangada.testkit.sim.world.SimWorld;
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

    /** The runners of the further groups, then the journal of the host, to which their journals pass the writes. */
    private final Deque<Runner> runners = new ArrayDeque<>();

    private @Nullable SharedTransport shared;
    private @Nullable SharedLog log;
    /** The replica whose node the host is starting. */
    private @Nullable GroupOnHost starting;

    private boolean ended;

    /** Owns the loops of the further groups, as a thread of a pool does. */
    private final Rounds rounds;

    HostProcess(SimWorld world, SimHost host, DriftingClock clock, Pause pause, SimRandom chance) {
        this.world = world;
        this.host = host;
        this.clock = clock;
        this.pause = pause;
        this.chance = chance;
        this.rounds = new Rounds("loop", clock);
    }

    SharedLog log() {
        return requireNonNull(log, "the host has not started");
    }

    /** Runs this part of the further groups at once, whatever is scheduled. The journals include that of the host. */
    void runNow(Part part) {
        runners.stream().filter(runner -> runner.task.part() == part).forEach(Runner::runNow);
    }

    /** Returns the transport for a node that the caller runs next to those of the host. */
    Transport transportOf(GroupId group) {
        return requireNonNull(shared, "the host has not started").forGroup(group);
    }

    boolean isPaused() {
        return pause.isProcessPaused();
    }

    boolean isInTurn(GroupId group) {
        return pause.isInTurn(group);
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
                .observe(config, ports, clock.pausable(pause), pause);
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
    public SharedTransport share(NodeId self, Transport transport, Timing timing, SharedTransport.Parts parts) {
        SharedTransport created = SharedTransport.assemble(self, transport, timing, parts, clock, newSeed());
        for (Worker worker : created.workers()) {
            boolean writes = worker.roleName().equals("journal");
            LongSupplier delay = writes ? this::syncNanos : () -> chance.exponential(LOOP_DELAY_NANOS);
            Pause.Task task = new Pause.Task(SharedTransport.HOST_GROUP, writes ? Part.JOURNAL : Part.BACKGROUND);
            Runner runner = new Runner(worker, task, delay, () -> true, () -> {});
            if (writes) {
                runners.addLast(runner);
            }
            runner.start();
        }
        Pause.Task task = new Pause.Task(SharedTransport.HOST_GROUP, Part.LOOP);
        Runner loops = new Runner(rounds, task, () -> chance.exponential(LOOP_DELAY_NANOS), () -> true, () -> {});
        runners.addFirst(loops);
        loops.start();
        shared = created;
        return created;
    }

    private long syncNanos() {
        FaultPlan.DiskWeather disk = world.plan().disk();
        long nanos = disk.minSyncNanos() + chance.exponential(disk.meanExtraNanos());
        if (stalls(HostEvent.SYNC_STALLED, disk.stallProbability())) {
            nanos += chance.exponential(disk.stallNanos());
            pause.delay(nanos);
        }
        return nanos;
    }

    /** Returns the delay of a turn of a further group. */
    private long delayNanos(Part part, GroupOnHost replica) {
        FaultPlan.DiskWeather disk = world.plan().disk();
        // The first restore or replay of a new member is often slow.
        if (part == Part.APPLY
                && stalls(HostEvent.APPLY_STALLED, disk.applyStallProbability() * (replica.awaitsState() ? 30 : 1))) {
            return chance.exponential(disk.stallNanos());
        }
        boolean usesDisk = part == Part.SNAPSHOT || part == Part.BACKGROUND;
        return chance.exponential(usesDisk ? disk.meanExtraNanos() : LOOP_DELAY_NANOS);
    }

    /** Draws and counts a stall. None begins after the faults have ended. */
    private boolean stalls(HostEvent event, double probability) {
        boolean stalls = world.scheduler().now() < world.plan().chaosNanos() && chance.chance(probability);
        world.stats().host(event, stalls ? 1 : 0);
        return stalls;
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
            Runner runner = new Runner(
                    node.workers().get(List.of(Part.values()).indexOf(part)),
                    new Pause.Task(replica.groupId(), part),
                    () -> delayNanos(part, replica),
                    isRunning,
                    observation);
            if (part == Part.LOOP) {
                rounds.add(new InRounds(runner), replica.groupId(), clock, Rounds.Placement.IN_ROUNDS)
                        .start();
            } else {
                runners.addFirst(runner);
                runner.start();
            }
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
        long nanos = 1 + chance.exponential(world.plan().timing().heartbeatIntervalNanos());
        pause.delay(nanos);
        world.scheduler().after(nanos, () -> {
            paused.forEach(Runner::wake);
            paused.clear();
        });
    }

    /** The loop of a further group, with the pauses and the observation of its runner. */
    private final class InRounds implements Worker, Outbox.User {
        private final Runner runner;
        private final Worker loop;

        InRounds(Runner runner) {
            this.runner = runner;
            this.loop = ((Rounds) runner.worker).release();
        }

        @Override
        public long runOnce(long nowNanos) {
            if (ended || !runner.isRunning.getAsBoolean()) {
                return Long.MAX_VALUE;
            }
            long deadlineNanos = runner.turn(loop);
            runner.observation.run();
            return deadlineNanos;
        }

        @Override
        public void handOverTo(Outbox outbox) {
            ((Outbox.User) loop).handOverTo(outbox);
        }

        @Override
        public String roleName() {
            return loop.roleName();
        }

        @Override
        public void onWork(Runnable signal) {
            loop.onWork(signal);
        }
    }

    /** Runs a worker when it has work or its deadline has come, and at no other time. */
    private final class Runner {
        private final Worker worker;
        private final Pause.Task task;
        private final LongSupplier delayNanos;
        private final BooleanSupplier isRunning;
        /** Reports the status of the node to its checkers. */
        private final Runnable observation;

        private long plannedNanos = Long.MAX_VALUE;
        /** True if a turn is planned for new work. Further work does not shorten its delay. */
        private boolean woken;

        Runner(
                Worker worker,
                Pause.Task task,
                LongSupplier delayNanos,
                BooleanSupplier isRunning,
                Runnable observation) {
            this.worker = worker;
            this.task = task;
            this.delayNanos = delayNanos;
            this.isRunning = isRunning;
            this.observation = observation;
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
                pause.schedule(task, atNanos, chance, () -> {
                    if (plannedNanos == atNanos && !ended) {
                        plannedNanos = Long.MAX_VALUE;
                        woken = false;
                        run();
                    }
                });
            }
        }

        private void run() {
            if (!pause.mayRun(task)) {
                if (paused.isEmpty()) {
                    retryPausedLater();
                }
                paused.add(this);
            } else if (isRunning.getAsBoolean()) {
                if (pause.isInTurn(task.group())) {
                    // This part may already use the effects of the paused loop. So report them first.
                    observation.run();
                }
                turned(turn(worker));
            }
        }

        private long turn(Worker target) {
            long startNanos = world.scheduler().now();
            long deadlineNanos = pause.turn(task, clock, target::runOnce);
            world.stats().host(HostEvent.TURN_PAUSED, world.scheduler().now() > startNanos ? 1 : 0);
            return deadlineNanos;
        }

        void runNow() {
            if (isRunning.getAsBoolean()) {
                turned(worker.runOnce(clock.nanoTime()));
            }
        }

        private void turned(long deadlineNanos) {
            if (deadlineNanos != Long.MAX_VALUE) {
                plan(Math.max(world.scheduler().now() + 1_000, clock.whenIs(deadlineNanos)));
            }
        }
    }
}
