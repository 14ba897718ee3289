package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.ReadLevel;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerFeature;
import io.jangada.node.LocalNode;
import io.jangada.node.NodeConfig;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.Worker;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionReply;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.testkit.disk.SimDisk;
import java.io.IOException;
import java.util.EnumSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One process of a member in virtual time, with the production node and a simulated disk. */
final class SimulatedMember<S extends Releases.Ledger> implements Transport, Clock, SessionClock {
    private static final long MILLI = 1_000_000;

    final NodeId id;
    final ObjectMember<S> object;
    boolean alive = true;
    boolean isolated;
    private final UpgradeRun run;
    private final long incarnation;
    private @Nullable MessageReceiver receiver;

    SimulatedMember(UpgradeRun run, NodeId id, SimDisk disk, ObjectModel<S> model) throws IOException {
        this.run = run;
        this.id = id;
        SegmentedLog log = SegmentedLog.open(
                disk,
                new LogIdentity(new ClusterId(1), id),
                new LogOptions(64 << 10, 4 << 10, 0, run.random::next, Runnable::run, 0));
        incarnation = log.incarnation();
        RaftConfig raft = new RaftConfig(
                id,
                UpgradeRun.MEMBERS,
                Timing.DEFAULT,
                Limits.DEFAULT,
                SnapshotLimits.DEFAULT.withTrailingEntries(2),
                Options.DEFAULT.withIncarnation(incarnation));
        NodeConfig config =
                NodeConfig.of(raft).withSnapshots(new SnapshotPolicy(run.random.between(10, 200), Long.MAX_VALUE));
        ObjectMachine<S> machine = new ObjectMachine<>(model);
        LocalNode.Ports ports =
                new LocalNode.Ports(log, SnapshotFiles.open(log, new SnapshotOptions(2, 4 << 10)), this, this);
        LocalNode<SessionReply<byte[]>> node = LocalNode.assemble(config, ports, machine.sessions, run.random.next());
        object = new ObjectMember<>(
                node,
                machine,
                ObjectMember.OPTIONS,
                this,
                (eventId, event) -> run.delivered(node, eventId, (Releases.Announced) event),
                task -> after(run.random.exponential(20 * MILLI), task));
        for (Worker worker : node.workers()) {
            long[] planned = {Long.MAX_VALUE};
            worker.onWork(() -> plan(worker, planned, nanoTime() + run.random.exponential(MILLI)));
            plan(worker, planned, nanoTime());
        }
        object.start();
    }

    private void plan(Worker worker, long[] planned, long atNanos) {
        if (atNanos < planned[0]) {
            planned[0] = atNanos;
            after(atNanos - nanoTime(), () -> {
                if (planned[0] == atNanos) {
                    planned[0] = Long.MAX_VALUE;
                    plan(worker, planned, Math.max(nanoTime() + MILLI / 10, worker.runOnce(nanoTime())));
                }
            });
        }
    }

    CompletableFuture<?> execute(Command<?, ?> command) {
        return object.execute((Command<S, ?>) command, task -> after(0, task));
    }

    <R> CompletableFuture<R> read(Query<Releases.Ledger, R> query) {
        return object.read(ReadLevel.LINEARIZABLE, query, Runnable::run);
    }

    @Override
    public long nanoTime() {
        return run.time.now();
    }

    @Override
    public long epochMillis() {
        return 1_800_000_000_000L + nanoTime() / MILLI + 100 * id.value();
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        run.time.after(delayNanos, () -> {
            if (alive) {
                task.run();
            }
        });
    }

    @Override
    public void register(GroupId group, MessageReceiver own) {
        receiver = own;
        for (SimulatedMember<?> peer : run.members.values()) {
            if (peer.alive) {
                requireNonNull(peer.receiver).peerConnected(id, incarnation, EnumSet.allOf(PeerFeature.class));
                own.peerConnected(peer.id, peer.incarnation, EnumSet.allOf(PeerFeature.class));
            }
        }
    }

    @Override
    public void send(GroupId group, Message message) {
        if (message instanceof AppendRequest append) {
            append.entries().forEach(run::appended);
        }
        SimulatedMember<?> peer = run.members.get(message.to());
        if (peer != null && !isolated && !peer.isolated) {
            peer.after(run.random.exponential(5 * MILLI), () -> requireNonNull(peer.receiver)
                    .receive(message));
        }
    }

    @Override
    public void members(GroupId group, Membership membership) {}

    @Override
    public void close() {
        alive = false;
    }
}
