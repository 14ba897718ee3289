package io.jangada.admin;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.HostEnvironment;
import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateMachineFactory;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Timing;
import io.jangada.core.message.Message;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.NodeId;
import io.jangada.node.BlockingCalls;
import io.jangada.node.LocalNode;
import io.jangada.node.SharedTransport;
import io.jangada.node.Worker;
import io.jangada.storage.disk.Disk;
import io.jangada.testkit.disk.DiskOperation;
import io.jangada.testkit.disk.Faults;
import io.jangada.testkit.disk.SimDisk;
import io.jangada.testkit.disk.Survival;
import io.jangada.testkit.virtual.VirtualProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A machine that runs a {@link RaftHost} with one group, on virtual time and simulated disks. */
final class SimulatedHost {
    static final GroupId GROUP = new GroupId(7);
    private static final GroupId CATALOG = new GroupId(-1);
    private static final Timing TIMING = Timing.ofMillis(200, 800, 1_600);

    final NodeId id;
    final HistoryMachine.Store store = new HistoryMachine.Store();
    /** True if a replica on this machine has ever voted or applied a command. */
    boolean hasPromised;

    /** The folder for the states that rollbacks replace. */
    @Nullable
    Path savedStates;

    private final SimulatedTime time;
    private final boolean durable;
    private final Map<GroupId, SimDisk> disks = new LinkedHashMap<>();
    private @Nullable Run run;
    private long operationsLeft = Long.MAX_VALUE;

    private SimulatedHost(NodeId id, SimulatedTime time) {
        this.id = id;
        this.time = time;
        this.durable = time.random.nextBoolean();
    }

    /** Starts hosts with the ids from 1. */
    static List<SimulatedHost> startAll(SimulatedTime time, int count) {
        List<SimulatedHost> all = IntStream.rangeClosed(1, count)
                .mapToObj(id -> new SimulatedHost(NodeId.of(id), time))
                .toList();
        time.network.observe(
                message -> all.get((int) message.from().value() - 1).sent(message));
        all.forEach(SimulatedHost::start);
        return all;
    }

    private void sent(Message message) {
        hasPromised |= store.history.contains("<") || (message instanceof VoteResponse vote && vote.granted());
    }

    /** Returns the running host, or null while the machine is down. */
    @Nullable
    RaftHost running() {
        return run == null || !run.process.isAlive() ? null : run.host;
    }

    Optional<RaftNode<?>> node() {
        return Optional.ofNullable(running()).flatMap(host -> host.node(GROUP));
    }

    private void start() {
        operationsLeft = Long.MAX_VALUE;
        Run next = new Run();
        run = next;
        try {
            next.host = RaftHost.builder()
                    .self(id, "host" + id + ":1")
                    .environment(next)
                    .transport(config -> time.network.attach(id, config.incarnation(), next.process))
                    .timing(TIMING)
                    .segmentBytes(32 << 10)
                    .stateMachines(new Machines(next))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Lets the power fail after this number of further disk operations. */
    void failAfter(long operations) {
        if (running() != null) {
            operationsLeft = operations;
        }
    }

    /** Returns whether the folder of the group records an initial state. */
    boolean hasOrigin() {
        SimDisk disk = disks.get(GROUP);
        return disk != null && disk.list().stream().anyMatch(name -> name.startsWith("ORIGIN-"));
    }

    void setCapacity(long bytes) {
        disks.values().forEach(disk -> disk.setCapacity(bytes));
    }

    /** Cuts the power, and restarts the host later. */
    void crash() {
        if (run != null) {
            time.note("host " + id + " crashes");
            run.process.kill();
            run = null;
            disks.values().forEach(disk -> disk.crash(Survival.random(time.random)));
            time.afterUpTo(2_000, this::start);
        }
    }

    private void beforeOperation(DiskOperation operation, long number, String file) throws IOException {
        if (--operationsLeft == -1) {
            Optional.ofNullable(run).ifPresent(failed -> failed.process.kill());
            time.scheduler.after(0, this::crash);
        }
        if (operationsLeft < 0) {
            Faults.powerFailureAfter(0).before(operation, number, file);
        }
    }

    /** One process on this machine. */
    private final class Run implements HostEnvironment, BlockingCalls {
        private final VirtualProcess process = new VirtualProcess(time.scheduler);
        private @Nullable RaftHost host;

        private void requireAlive() throws IOException {
            if (!process.isAlive()) {
                throw new IOException("the process has ended");
            }
        }

        @Override
        public Disk openCatalog() throws IOException {
            return open(CATALOG);
        }

        @Override
        public Disk open(GroupId group) throws IOException {
            requireAlive();
            return disks.computeIfAbsent(group, key -> {
                SimDisk disk = new SimDisk("folder " + group + " of host " + id);
                disk.setFaults(SimulatedHost.this::beforeOperation);
                return disk;
            });
        }

        @Override
        public void delete(GroupId group) throws IOException {
            requireAlive();
            beforeOperation(DiskOperation.DELETE, 1, "folder");
            disks.remove(group);
        }

        @Override
        public Clock clock() {
            return process;
        }

        @Override
        public long newSeed() {
            return time.random.nextLong();
        }

        @Override
        public long newIncarnation() {
            return newSeed() | 1;
        }

        @Override
        public SharedTransport share(NodeId self, Transport transport, Timing timing, SharedTransport.Parts parts) {
            SharedTransport shared = SharedTransport.assemble(self, transport, timing, parts, clock(), newSeed());
            shared.workers().forEach(worker -> drive(worker, () -> true));
            return shared;
        }

        @Override
        public void start(LocalNode<?> node) {
            node.workers().forEach(worker -> drive(worker, () -> node.status().health() != NodeStatus.Health.CLOSED));
        }

        private void drive(Worker worker, BooleanSupplier runs) {
            process.drive(
                    worker,
                    () -> time.random.nextLong(2_000_000),
                    now -> runs.getAsBoolean() ? worker.runOnce(now) : Long.MAX_VALUE);
        }

        @Override
        public BlockingCalls blockingCalls() {
            return this;
        }

        @Override
        public void beforeWaiting(CompletableFuture<?> future) {
            time.sleepUntil(() -> future.isDone() || !process.isAlive());
            if (!process.isAlive()) {
                throw new SimulatedTime.Killed();
            }
        }

        @Override
        public Executor reader(Executor own) {
            return time::spawn;
        }

        /** The rollback can fail while its leader saves the state. */
        @Override
        public Path temporaryFolder() {
            if (time.faultRate > 0 && time.random.nextInt(4) == 0) {
                node().ifPresent(leader -> assertThat(leader.stepDown()).isNotNull());
                time.sleepUpTo(2_000);
            }
            return requireNonNull(savedStates);
        }

        @Override
        public boolean ownsCurrentThread() {
            return false;
        }

        @Override
        public void close() {}
    }

    private final class Machines implements StateMachineFactory<String> {
        private final Run process;

        Machines(Run process) {
            this.process = process;
        }

        @Override
        public StateMachine<String> open(GroupId group) throws IOException {
            // The host has accepted the call, but does not list the replica yet.
            for (int draws = 0; draws < 10; draws++) {
                time.mayPause();
            }
            process.requireAlive();
            if (time.faultRate > 0 && time.random.nextInt(5) == 0) {
                failAfter(time.random.nextInt(50));
            }
            if (!durable) {
                store.clear();
            }
            return new HistoryMachine(store, durable);
        }

        @Override
        public void delete(GroupId group) throws IOException {
            process.requireAlive();
            store.clear();
        }
    }
}
