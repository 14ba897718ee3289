package io.jangada.backup.write;

import static java.util.Objects.requireNonNull;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.backup.store.ArchiveException;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.auth.Access;
import io.jangada.kv.model.KvResponse;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.Worker;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One simulated process: the production node, store, buffer and writer. */
final class SimulatedMember implements Transport, Clock, ArchivingMember, StateMachine<KvResponse> {
    final SimulatedCluster cluster;
    final SimulatedCluster.Host host;
    final KeyValueStore store = KeyValueStore.inMemory();
    final LocalNode<KvResponse> node;
    final ArchiveWriter writer;
    SimulatedHistory.Step step;
    boolean alive = true;
    boolean stops;

    private final ArchiveSimulation world;
    private final RecordingStore recording;
    private final long incarnation;
    private @Nullable MessageReceiver receiver;

    SimulatedMember(SimulatedCluster cluster, SimulatedCluster.Host host) throws IOException {
        this.cluster = cluster;
        this.host = host;
        this.world = cluster.world;
        if (host.flushed != null) {
            store.restore(
                    host.flushed.index(),
                    host.flushed.term(),
                    new ByteArrayInputStream(host.flushed.state().array()));
        }
        step = world.history.of(store);
        ArchiveSettings settings = world.settings(host.forgetsKey);
        recording = new RecordingStore(store, settings, host.buffer, this);
        SegmentedLog log = openLog(cluster, host);
        incarnation = log.incarnation();
        NodeId self = NodeId.of(host.number);
        RaftConfig usual = RaftConfig.of(self, cluster.founders());
        RaftConfig raft = new RaftConfig(
                self,
                cluster.founders(),
                Timing.ofMillis(200, 700, 1_400),
                usual.limits(),
                new SnapshotLimits(10, 8 << 10, 100 << 20),
                usual.options().withIncarnation(incarnation));
        NodeConfig config = new NodeConfig(
                raft, GroupId.FIRST, Duration.ofSeconds(2), 1_024, 5_000, new SnapshotPolicy(40, Long.MAX_VALUE));
        LocalNode.Ports ports = new LocalNode.Ports(log, SnapshotFiles.open(log, SnapshotOptions.DEFAULT), this, this);
        node = LocalNode.assemble(config, ports, this, world.chance.next());
        node.workers().forEach(worker -> new Turns(worker).start());
        writer = new ArchiveWriter(
                settings,
                recording,
                this,
                world.bucket.new Access(this),
                task -> world.after(world.chance.exponential(30), task::run));
        repeat(100, this::write);
        recording.buffer.times.confirm(this);
        repeat(500, () -> recording.buffer.times.confirm(this));
    }

    static SegmentedLog openLog(SimulatedCluster cluster, SimulatedCluster.Host host) throws IOException {
        LogOptions options = LogOptions.DEFAULT.withSegmentBytes(64 << 10).withWriteBufferBytes(16 << 10);
        return SegmentedLog.open(
                host.log,
                new LogIdentity(new ClusterId(cluster.id), NodeId.of(host.number)),
                options.deterministic(cluster.world.chance.next()));
    }

    private void repeat(long millis, Runnable task) {
        world.after(millis, () -> {
            if (alive) {
                task.run();
                repeat(millis, task);
            }
        });
    }

    private void write() {
        boolean last = stops;
        writer.runOnce(last);
        if (alive && !world.gapAlert && writer.status().gaps() > 0) {
            world.trace("member " + host.number + " reports a gap");
            world.gapAlert = true;
        }
        if (alive && writer.status().lagMillis() == 0) {
            world.checks.isArchived(step);
        }
        if (last && alive) {
            host.kill();
            world.after(500, host::start);
        }
    }

    @Override
    public long nanoTime() {
        return world.time.now();
    }

    @Override
    public long epochMillis() {
        return world.epochMillis() + host.clockOffsetMillis;
    }

    @Override
    public Facts facts() {
        RaftStatus raft = node.status().raft();
        if (!world.hasDeputies || raft.leader().isNone()) {
            return Facts.of(cluster.id, raft, true);
        }
        Facts own = Facts.of(cluster.id, raft, false);
        return host.number == raft.leader().value() % cluster.hosts.size() + 1 ? own.asDeputy() : own;
    }

    @Override
    public CompletableFuture<?> readBarrier() {
        return node.readBarrier();
    }

    @Override
    public CompletableFuture<Instant> groupTime() {
        return node.groupTime();
    }

    @Override
    public void awaitCurrent() throws IOException {
        CompletableFuture<?> barrier = node.readBarrier();
        while (alive && !barrier.isDone()) {
            world.pass(1);
        }
        if (!alive || barrier.isCompletedExceptionally()) {
            throw new ArchiveException("there is no majority");
        }
    }

    @Override
    public KvResponse apply(long index, long term, byte[] command) {
        KvResponse response = recording.apply(index, term, command);
        step = world.history.applied(step, KvCommands.decode(command), index, response.revision(), world.epochMillis());
        return response;
    }

    @Override
    public void batchApplied(long index, long term) {
        recording.batchApplied(index, term);
    }

    @Override
    public long lastApplied() {
        return recording.lastApplied();
    }

    @Override
    public long lastAppliedTerm() {
        return recording.lastAppliedTerm();
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        try {
            host.flushed = SimulatedCluster.Flushed.of(store);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return recording.snapshot();
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        world.trace("member " + host.number + " installs the snapshot " + index);
        recording.restore(index, term, state);
        step = world.history.of(store);
        host.flushed = SimulatedCluster.Flushed.of(store);
    }

    void connect(SimulatedMember peer) {
        if (!peer.equals(this)) {
            requireNonNull(receiver).peerConnected(NodeId.of(peer.host.number), peer.incarnation);
        }
    }

    @Override
    public void register(GroupId group, MessageReceiver value) {
        receiver = value;
    }

    @Override
    public void send(GroupId group, Message message) {
        SimulatedMember peer = cluster.hosts.get((int) message.to().value() - 1).process;
        if (peer != null && !host.isolated && !peer.host.isolated) {
            world.after(1, () -> requireNonNull(peer.receiver).receive(message));
        }
    }

    @Override
    public void members(GroupId group, Membership membership) {}

    @Override
    public void close() {}

    /** Runs a worker of the node soon after it has work, and at its deadlines. */
    private final class Turns {
        private final Worker worker;
        private long plannedNanos = Long.MAX_VALUE;

        Turns(Worker worker) {
            this.worker = worker;
        }

        void start() {
            worker.onWork(() -> plan(nanoTime() + 1 + world.chance.below(200_000)));
            plan(nanoTime() + 1);
        }

        private void plan(long atNanos) {
            if (atNanos < plannedNanos) {
                plannedNanos = atNanos;
                world.time.at(atNanos, () -> {
                    if (alive && plannedNanos == atNanos) {
                        plannedNanos = Long.MAX_VALUE;
                        plan(Math.max(nanoTime() + 1_000, worker.runOnce(nanoTime())));
                    }
                });
            }
        }
    }
}
