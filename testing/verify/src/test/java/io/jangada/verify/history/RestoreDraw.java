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
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.kv.BackupState;
import io.jangada.kv.model.Bytes;
import io.jangada.node.Worker;
import io.jangada.server.data.BackupWriter;
import io.jangada.server.data.Restoration;
import io.jangada.storage.ForcedMembership;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.NodeFolder;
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
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a cluster that goes back several times, while its {@link RestoreClients} keep running. It is restored from
 * any earlier backup, or recovered from members that were cut off. Messages get lost, one clock of three can be wrong,
 * and members crash, above all while they start an epoch.
 */
final class RestoreDraw {
    /** One of this many seeds of the {@link KvSimulation} has this draw. */
    private static final int SEEDS = 4;

    private static final long SECOND = 1_000_000_000;
    private static final long DAY_MILLIS = 86_400_000;
    private static final Timing TIMING = Timing.ofMillis(100, 300, 600);
    private static final List<NodeId> IDS =
            LongStream.rangeClosed(1, 3).mapToObj(NodeId::of).toList();

    private final Scheduler time = new Scheduler();
    private final SimRandom chance;
    private final KvCluster cluster;
    private final VirtualNetwork network;
    private final Membership first;
    private final LogOptions logOptions;
    private final List<Server> servers = new ArrayList<>();
    /** The servers that clients call. They are stopped between a restore and the next start. */
    private List<Server> addressed = List.of();

    private final List<Backup> backups = new ArrayList<>();

    private record Backup(LogBase base, Bytes state) {}

    private RestoreDraw(long seed, PlantedBug bug) {
        chance = new SimRandom(seed).fork("restores");
        FaultPlan usual = FaultPlan.of(seed);
        FaultPlan plan = new FaultPlan(
                IDS.size(),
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
        cluster = new KvCluster(bug, plan, chance);
        cluster.useTime(time);
        network = new VirtualNetwork(time, chance, 1_000_000);
        logOptions = new LogOptions(64 << 10, 4 << 10, 0, chance::next, Runnable::run, 0);
        SortedMap<NodeId, MemberInfo> voters = new TreeMap<>();
        IDS.forEach(id -> voters.put(id, MemberInfo.at("peers=http://localhost:" + id.value())));
        first = Membership.ofVoters(voters);
    }

    /** Adds the checks and violations of this draw to those of a simulation, if its seed has one. */
    static void addTo(KvCluster simulated, long seed) {
        if (seed % SEEDS == 1 && simulated.bug() == PlantedBug.NONE) {
            KvCluster restored = run(seed, PlantedBug.NONE);
            simulated.violations().addAll(restored.violations());
            restored.checks().forEach((checker, count) -> simulated.checks().merge(checker, count, Long::sum));
        }
    }

    /** Returns the cluster after the run, with its checks and violations. */
    static KvCluster run(long seed, PlantedBug bug) {
        RestoreDraw draw = new RestoreDraw(seed, bug);
        try {
            draw.simulate();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return draw.cluster;
    }

    private void simulate() throws IOException {
        IDS.forEach(id -> servers.add(new Server(id, 0)));
        startAll();
        RestoreClients clients = new RestoreClients(cluster, () -> requireNonNull(chance.pick(addressed).member));
        clients.start();
        awaitProgress(clients);
        // A backup from before the first lease cannot show how long leases last.
        boolean backupsKnowLeases = clients.haveProgressSince(0);
        for (int round = 0; round < 3; round++) {
            network.startFaults();
            saveBackup();
            if (servers.size() == IDS.size() && cluster.bug() == PlantedBug.NONE && chance.chance(0.4)) {
                recover();
            } else {
                network.runFor(chance.between(SECOND / 10, SECOND));
                restore(chance.pick(backups));
            }
            if (backupsKnowLeases) {
                clients.clusterWentBack();
            }
            cluster.neededIndexes().clear();
            network.runFor(chance.between(1, SECOND / 5));
            startAll();
            for (int crash = chance.below(3); crash > 0; crash--) {
                network.runFor(chance.exponential(SECOND / 2));
                chance.pick(servers).start();
            }
            network.endFaults();
            awaitProgress(clients);
        }
    }

    /** Runs until the clients have written and got the lock. A quota can prevent that. */
    private void awaitProgress(RestoreClients clients) {
        long since = time.now();
        while (!clients.haveProgressSince(since) && !hasAlarm() && time.now() - since < 60 * SECOND) {
            network.runFor(SECOND / 2);
        }
        boolean serves = clients.haveProgressSince(since) || hasAlarm();
        cluster.require(serves, "ServiceAfterRestore", () -> "the clients make no progress");
    }

    private boolean hasAlarm() {
        return servers.stream()
                .anyMatch(server ->
                        !requireNonNull(server.member).store().alarms().isEmpty());
    }

    private void saveBackup() throws IOException {
        KvMember newest = servers.stream()
                .map(server -> requireNonNull(server.member))
                .max(Comparator.comparingLong(member -> member.store().lastApplied()))
                .orElseThrow();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        // KvStateMachine begins with the length of the other state.
        bytes.write(new byte[Integer.BYTES]);
        try (BackupState state = newest.store().backup()) {
            state.writeTo(bytes);
            LogBase base = new LogBase(state.appliedIndex(), state.appliedTerm(), true);
            backups.add(new Backup(base, Bytes.wrap(bytes.toByteArray())));
        }
    }

    private void restore(Backup backup) throws IOException {
        servers.forEach(Server::kill);
        servers.clear();
        BackupWriter.Content state = out -> out.write(backup.state().array());
        for (NodeId id : IDS) {
            boolean wrongClock = id.equals(IDS.get(0)) && chance.chance(0.3);
            Server server = new Server(id, wrongClock ? chance.pick(List.of(-DAY_MILLIS, DAY_MILLIS)) : 0);
            servers.add(server);
            if (cluster.bug() == PlantedBug.KEPT_REVISION) {
                LogBase base = backup.base();
                NodeFolder.create(server.disk, server.owner, base, first, state, base.term());
            } else {
                Restoration.createForEpoch(server.disk, server.owner, backup.base(), first, state);
            }
        }
    }

    /** The survivors have right clocks, because fewer than three cannot correct one. */
    private void recover() throws IOException {
        Server lagging = servers.get(1);
        network.isolate(lagging.owner.node());
        network.runFor(chance.between(SECOND / 10, 2 * SECOND));
        servers.forEach(Server::kill);
        network.heal(lagging.owner.node());
        Server chosen = lagging;
        ForcedMembership.Survivor best = ForcedMembership.describe(lagging.disk);
        Server other = servers.get(2);
        servers.retainAll(chance.chance(0.6) ? List.of(lagging) : List.of(lagging, other));
        ForcedMembership.Survivor second = ForcedMembership.describe(other.disk);
        Comparator<ForcedMembership.Survivor> byLog = Comparator.comparingLong(ForcedMembership.Survivor::lastTerm)
                .thenComparingLong(ForcedMembership.Survivor::lastIndex);
        if (servers.contains(other) && byLog.compare(second, best) > 0) {
            chosen = other;
            best = second;
        }
        List<NodeId> voters =
                servers.stream().map(server -> server.owner.node()).toList();
        Membership remaining =
                ForcedMembership.only(requireNonNull(best.membership()).membership(), voters);
        ForcedMembership.append(chosen.disk, logOptions, remaining, best.nextTerm());
    }

    private void startAll() throws IOException {
        for (Server server : servers) {
            server.start();
        }
        addressed = List.copyOf(servers);
    }

    /** A disk with its latest process. */
    private final class Server {
        private final SimDisk disk = new SimDisk("disk");
        private final LogIdentity owner;
        private final long clockErrorMillis;
        private VirtualProcess process = new VirtualProcess(time);
        private @Nullable KvMember member;

        Server(NodeId id, long clockErrorMillis) {
            this.owner = new LogIdentity(new ClusterId(1), id);
            this.clockErrorMillis = clockErrorMillis;
        }

        void kill() {
            process.kill();
            disk.crash(Survival.NOTHING);
        }

        void start() throws IOException {
            kill();
            process = new VirtualProcess(time);
            process.shiftWallClock(clockErrorMillis);
            SegmentedLog log = SegmentedLog.open(disk, owner, logOptions);
            Options options = Options.DEFAULT.withIncarnation(log.incarnation());
            SimProcess started = cluster.start(new Machine(
                    new RaftConfig(owner.node(), first, TIMING, Limits.DEFAULT, options),
                    log,
                    SnapshotFiles.open(log, new SnapshotOptions(2, 4 << 10)),
                    network.attach(owner.node(), log.incarnation(), process),
                    new NoState(),
                    process,
                    chance.pick(List.of(0, 30)),
                    chance.next()));
            member = (KvMember) started;
            for (SimProcess.Part part : SimProcess.Part.values()) {
                Worker worker = new PartWorker(started, part);
                process.drive(worker, () -> chance.exponential(1_000_000), worker::runOnce);
            }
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
