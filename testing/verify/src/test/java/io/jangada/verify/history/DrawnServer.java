package io.jangada.verify.history;

import static java.util.Objects.requireNonNull;

import io.jangada.api.ClusterId;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.Timing;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.kv.BackupState;
import io.jangada.kv.model.Bytes;
import io.jangada.node.Worker;
import io.jangada.server.data.BackupWriter;
import io.jangada.server.data.Restoration;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.testkit.disk.SimDisk;
import io.jangada.testkit.disk.Survival;
import io.jangada.testkit.sim.FaultPlan;
import io.jangada.testkit.sim.Machine;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimProcess;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.virtual.VirtualNetwork;
import io.jangada.testkit.virtual.VirtualProcess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A simulated disk with its latest server, for the draws that choose their own faults. */
final class DrawnServer {
    static final Timing TIMING = Timing.ofMillis(100, 300, 600);
    static final long SECOND = 1_000_000_000;

    final SimDisk disk = new SimDisk("disk");
    final LogIdentity owner;
    private final World world;
    private final long clockErrorMillis;
    private VirtualProcess process;
    private @Nullable KvMember member;

    /** The parts that all servers of a draw share. */
    record World(Scheduler time, KvCluster cluster, VirtualNetwork network, Membership first, LogOptions logOptions) {
        static World of(long seed, SimRandom chance, PlantedBug bug, Membership first, long reserveBytes) {
            FaultPlan usual = FaultPlan.of(seed);
            FaultPlan plan = new FaultPlan(
                    first.voters().size(),
                    TIMING,
                    usual.limits(),
                    usual.faults(),
                    usual.network(),
                    usual.disk(),
                    usual.faultIntervalNanos(),
                    usual.chaosNanos(),
                    0,
                    usual.clients(),
                    usual.keys(),
                    usual.thinkNanos(),
                    usual.maxPayloadBytes(),
                    usual.operations(),
                    usual.decay());
            Scheduler time = new Scheduler();
            KvCluster cluster = new KvCluster(bug, plan, chance);
            cluster.useTime(time);
            return new World(
                    time,
                    cluster,
                    new VirtualNetwork(time, chance, 1_000_000),
                    first,
                    new LogOptions(64 << 10, 4 << 10, 0, chance::next, Runnable::run, reserveBytes));
        }
    }

    record Backup(LogBase base, Bytes state) {
        BackupWriter.Content content() {
            return out -> out.write(state.array());
        }
    }

    DrawnServer(World world, NodeId id, long clockErrorMillis) {
        this.world = world;
        this.owner = new LogIdentity(new ClusterId(1), id);
        this.clockErrorMillis = clockErrorMillis;
        this.process = new VirtualProcess(world.time());
    }

    /** Returns the latest process, which may have stopped. */
    KvMember member() {
        return requireNonNull(member);
    }

    Backup saveBackup() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        // KvStateMachine begins with the length of the other state.
        bytes.write(new byte[Integer.BYTES]);
        try (BackupState state = member().store().backup()) {
            state.writeTo(bytes);
            return new Backup(
                    new LogBase(state.appliedIndex(), state.appliedTerm(), true), Bytes.wrap(bytes.toByteArray()));
        }
    }

    /** Fills the empty disk for a cluster that starts an epoch. */
    void restore(Backup backup) throws IOException {
        Restoration.createForEpoch(disk, owner, backup.base(), world.first(), backup.content());
    }

    void kill() {
        process.kill();
        disk.crash(Survival.NOTHING);
    }

    /** Starts another process, which takes a snapshot after this many entries, or never with 0. */
    void start(int snapshotEntries) throws IOException {
        kill();
        SimRandom chance = world.cluster().chance();
        process = new VirtualProcess(world.time());
        process.shiftWallClock(clockErrorMillis);
        SegmentedLog log = SegmentedLog.open(disk, owner, world.logOptions());
        Options options = Options.DEFAULT.withIncarnation(log.incarnation());
        SimProcess started = world.cluster()
                .start(new Machine(
                        new RaftConfig(owner.node(), world.first(), TIMING, Limits.DEFAULT, options),
                        log,
                        SnapshotFiles.open(log, new SnapshotOptions(2, 4 << 10)),
                        world.network().attach(owner.node(), log.incarnation(), process),
                        new NoState(),
                        process,
                        snapshotEntries,
                        chance.next()));
        member = (KvMember) started;
        for (SimProcess.Part part : SimProcess.Part.values()) {
            Worker worker = new PartWorker(started, part);
            process.drive(worker, () -> chance.exponential(1_000_000), worker::runOnce);
        }
    }

    private record PartWorker(SimProcess process, SimProcess.Part part) implements Worker {
        @Override
        public long runOnce(long nowNanos) {
            return process.run(part, nowNanos);
        }

        @Override
        public String roleName() {
            return part.name();
        }

        @Override
        public void onWork(Runnable signal) {
            process.onWork(part, signal);
        }
    }

    /** Takes the place of the simulator's own state machine. */
    private static final class NoState implements StateMachine<Long> {
        @Override
        public Long apply(long index, long term, byte[] command) {
            return index;
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(StateSnapshot.of(new byte[0]));
        }

        @Override
        public void restore(long index, long term, InputStream state) {}
    }
}
