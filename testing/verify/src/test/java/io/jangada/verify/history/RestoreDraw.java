package io.jangada.verify.history;

import static java.util.Objects.requireNonNull;

import io.jangada.core.model.LogBase;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.storage.ForcedMembership;
import io.jangada.storage.NodeFolder;
import io.jangada.testkit.sim.Scheduler;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.virtual.VirtualNetwork;
import io.jangada.verify.history.DrawnServer.Backup;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a cluster that goes back several times, while its {@link RestoreClients} keep running. It is restored from
 * any earlier backup, or recovered from members that were cut off. Messages get lost, one clock of three can be wrong,
 * and members crash, above all while they start an epoch. A restore can lack a machine, which joins later.
 */
final class RestoreDraw {
    /** One of this many seeds of the {@link KvSimulation} has this draw. */
    private static final int SEEDS = 4;

    private static final long SECOND = DrawnServer.SECOND;
    private static final long DAY_MILLIS = 86_400_000;
    private static final List<NodeId> IDS =
            LongStream.rangeClosed(1, 3).mapToObj(NodeId::of).toList();

    private final DrawnServer.World world;
    private final Scheduler time;
    private final SimRandom chance;
    private final KvCluster cluster;
    private final VirtualNetwork network;
    private final Membership first;
    private final List<DrawnServer> servers = new ArrayList<>();
    /** The servers that clients call. They are stopped between a restore and the next start. */
    private List<DrawnServer> addressed = List.of();

    /** The restored server that starts only after the others have served. */
    private @Nullable DrawnServer late;

    private @Nullable Backup restored;

    private final List<Backup> backups = new ArrayList<>();

    private RestoreDraw(long seed, PlantedBug bug) {
        chance = new SimRandom(seed).fork("restores");
        SortedMap<NodeId, MemberInfo> voters = new TreeMap<>();
        IDS.forEach(id -> voters.put(id, MemberInfo.at("peers=http://localhost:" + id.value())));
        first = Membership.ofVoters(voters);
        world = DrawnServer.World.of(seed, chance, bug, first, 0);
        time = world.time();
        cluster = world.cluster();
        network = world.network();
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
        IDS.forEach(id -> servers.add(new DrawnServer(world, id, 0)));
        startAll();
        RestoreClients clients =
                new RestoreClients(cluster, () -> chance.pick(addressed).member());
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
                start(chance.pick(servers));
            }
            network.endFaults();
            awaitProgress(clients);
            if (late != null && round == 2 && chance.chance(0.7)) {
                repeatRestore(late, clients);
            } else if (late != null) {
                start(late);
                servers.add(late);
                addressed = List.of(late);
                late = null;
                awaitProgress(clients);
                addressed = List.copyOf(servers);
            }
        }
    }

    /**
     * Restores a member again that has lost its disk, while the missing one starts. The two are a majority with only
     * the backup, but they can reach the member with the later writes.
     */
    private void repeatRestore(DrawnServer missing, RestoreClients clients) throws IOException {
        DrawnServer lost = servers.remove(chance.below(2));
        long revision = lost.member().store().revision();
        lost.kill();
        DrawnServer again = new DrawnServer(world, lost.owner.node(), 0);
        again.restore(requireNonNull(restored));
        // All three start together, so the member with the writes does not always stand first.
        start(servers.getFirst());
        start(again);
        start(missing);
        servers.add(missing);
        addressed = List.of(missing);
        awaitProgress(clients);
        cluster.require(
                missing.member().store().revision() < revision + 10_000,
                "NoSecondEpoch",
                () -> "the cluster has gone back to the backup");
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
                .anyMatch(server -> !server.member().store().alarms().isEmpty());
    }

    private void saveBackup() throws IOException {
        backups.add(servers.stream()
                .max(Comparator.comparingLong(server -> server.member().store().lastApplied()))
                .orElseThrow()
                .saveBackup());
    }

    private void restore(Backup backup) throws IOException {
        servers.forEach(DrawnServer::kill);
        servers.clear();
        restored = backup;
        for (NodeId id : IDS) {
            boolean wrongClock = id.equals(IDS.get(0)) && chance.chance(0.3);
            DrawnServer server =
                    new DrawnServer(world, id, wrongClock ? chance.pick(List.of(-DAY_MILLIS, DAY_MILLIS)) : 0);
            servers.add(server);
            if (cluster.bug() == PlantedBug.KEPT_REVISION) {
                LogBase base = backup.base();
                NodeFolder.create(server.disk, server.owner, base, first, backup.content(), base.term());
            } else {
                server.restore(backup);
            }
        }
        if (cluster.bug() == PlantedBug.NONE && chance.chance(0.4)) {
            // Two members need clocks that agree.
            late = servers.remove(0);
        }
    }

    /** The survivors have right clocks, because fewer than three cannot correct one. */
    private void recover() throws IOException {
        DrawnServer lagging = servers.get(1);
        network.isolate(lagging.owner.node());
        network.runFor(chance.between(SECOND / 10, 2 * SECOND));
        servers.forEach(DrawnServer::kill);
        network.heal(lagging.owner.node());
        DrawnServer chosen = lagging;
        ForcedMembership.Survivor best = ForcedMembership.describe(lagging.disk);
        DrawnServer other = servers.get(2);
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
        ForcedMembership.append(chosen.disk, world.logOptions(), remaining, best.nextTerm());
    }

    private void startAll() throws IOException {
        for (DrawnServer server : servers) {
            start(server);
        }
        addressed = List.copyOf(servers);
    }

    private void start(DrawnServer server) throws IOException {
        server.start(chance.pick(List.of(0, 30)));
    }
}
