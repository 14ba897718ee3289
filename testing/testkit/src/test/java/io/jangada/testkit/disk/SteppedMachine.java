package io.jangada.testkit.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.HostBuilder;
import io.jangada.HostEnvironment;
import io.jangada.LocalNetwork;
import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Timing;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.node.SharedTransport;
import io.jangada.node.Worker;
import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** The simulated disks of a host whose workers run only in {@link #step}, in virtual time. */
final class SteppedMachine implements HostEnvironment {
    static final long STEP_NANOS = 10_000_000;

    final AtomicLong operations = new AtomicLong();
    final AtomicLong syncs = new AtomicLong();
    private final Map<Long, SimDisk> folders = new ConcurrentSkipListMap<>();
    private final Queue<Runner> runners = new ConcurrentLinkedQueue<>();
    private final Random random;
    private Faults faults = Faults.NONE;
    private long nowNanos;

    private record Runner(Worker worker, AtomicLong dueNanos, BooleanSupplier runs) {}

    SteppedMachine(long seed) {
        random = new Random(seed);
    }

    HostBuilder host(int id, LocalNetwork network) {
        return RaftHost.builder()
                .self(NodeId.of(id), "n" + id + ":1")
                .network(network)
                .environment(this);
    }

    void step() {
        nowNanos += STEP_NANOS;
        for (Runner runner : runners) {
            if (runner.dueNanos().get() <= nowNanos && runner.runs().getAsBoolean()) {
                runner.dueNanos().set(Long.MAX_VALUE);
                runner.dueNanos().accumulateAndGet(runner.worker().runOnce(nowNanos), Math::min);
            }
        }
    }

    void run(int steps) {
        for (int i = 0; i < steps; i++) {
            step();
        }
    }

    /** Runs the workers until a request ends, which it does by its timeout. */
    <T> T await(CompletableFuture<T> request) {
        for (int i = 0; i < 10_000 && !request.isDone(); i++) {
            step();
        }
        assertThat(request).isDone();
        return request.join();
    }

    /** Fails all operations after this number of further ones. */
    void failAfter(long further) {
        faults = Faults.powerFailureAfter(operations.get() + further);
    }

    /** Ends the process. Its unsynced changes stay visible until {@link #cutPower}. */
    void kill() {
        folders.values().forEach(SimDisk::kill);
        runners.clear();
        faults = Faults.NONE;
    }

    void cutPower(Survival survival) {
        kill();
        folders.values().forEach(folder -> folder.crash(survival));
    }

    @Override
    public SimDisk openCatalog() {
        return open(new GroupId(-1));
    }

    @Override
    public SimDisk openLog() {
        return open(SharedTransport.HOST_GROUP);
    }

    @Override
    public SimDisk open(GroupId group) {
        return folders.computeIfAbsent(group.value(), key -> {
            SimDisk folder = new SimDisk("folder " + group);
            folder.setFaults((operation, number, file) -> before(operation, file));
            return folder;
        });
    }

    private void before(DiskOperation operation, String file) throws IOException {
        faults.before(operation, operations.incrementAndGet(), file);
        if (operation == DiskOperation.FORCE || operation == DiskOperation.SYNC_DIRECTORY) {
            syncs.incrementAndGet();
        }
    }

    @Override
    public void delete(GroupId group) throws IOException {
        before(DiskOperation.DELETE, "folder " + group);
        folders.remove(group.value());
    }

    @Override
    public Clock clock() {
        return () -> nowNanos;
    }

    @Override
    public long newSeed() {
        return random.nextLong();
    }

    @Override
    public long newIncarnation() {
        return random.nextLong() | 1;
    }

    @Override
    public SharedTransport share(NodeId self, Transport transport, Timing timing, SharedTransport.Parts parts) {
        SharedTransport shared = SharedTransport.assemble(self, transport, timing, parts, clock(), newSeed());
        shared.workers().forEach(worker -> add(worker, () -> true));
        return shared;
    }

    @Override
    public void start(LocalNode<?> node) {
        node.workers().forEach(worker -> add(worker, () -> node.status().health() != NodeStatus.Health.CLOSED));
    }

    private void add(Worker worker, BooleanSupplier runs) {
        AtomicLong dueNanos = new AtomicLong();
        worker.onWork(() -> dueNanos.set(0));
        runners.add(new Runner(worker, dueNanos, runs));
    }

    @Override
    public boolean ownsCurrentThread() {
        return false;
    }

    @Override
    public void close() {
        runners.clear();
    }

    /** Counts its commands. */
    static final class Counter implements StateMachine<Integer> {
        private int count;

        @Override
        public Integer apply(long index, long term, byte[] command) {
            return ++count;
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(StateSnapshot.of(new byte[count]));
        }

        @Override
        public void restore(long index, long term, InputStream state) throws IOException {
            count = state.readAllBytes().length;
        }
    }
}
