package io.jangada.testkit.sim.node;

import io.jangada.api.GroupId;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.api.spi.Storage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogState;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Salvage;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SharedLogView;
import io.jangada.storage.SnapshotFiles;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.Harm;
import io.jangada.testkit.sim.HostEvent;
import io.jangada.testkit.sim.store.DiskDamager;
import io.jangada.testkit.sim.store.IntactLog;
import io.jangada.testkit.sim.store.NodeDisk;
import io.jangada.testkit.sim.store.ObservedSnapshots;
import io.jangada.testkit.sim.store.ObservedStorage;
import io.jangada.testkit.sim.store.SimFolders;
import io.jangada.testkit.sim.world.Pause;
import io.jangada.testkit.sim.world.SimWorld;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens the disk of a starting node, after random damage, and reports its content to the checkers. */
final class SimNodeStart {
    private static final int READ_ALL_BYTES = 1 << 30;

    /** The open log and snapshots of a node. */
    record Stores(ObservedStorage log, ObservedSnapshots snapshots) {}

    /** Starts the host of the node, and returns the log of the checked group. */
    interface HostStart {
        SharedLogView start() throws IOException;
    }

    private final SimHost host;
    private final NodeDisk disk;
    private final SimWorld world;
    private final List<DiskDamager.DamagedSector> damage = new ArrayList<>();

    SimNodeStart(SimHost host, NodeDisk disk, SimWorld world) {
        this.host = host;
        this.disk = disk;
        this.world = world;
    }

    /** Opens the disk. If that fails, reports a violation and returns null. */
    @Nullable
    Stores open(Pause pause, HostStart hostStart) {
        NodeId id = host.id();
        try {
            decay();
            disk.prepareStart();
            if (!world.plan().has(Activity.HOSTS)) {
                SegmentedLog log = disk.open();
                IntactLog intact = new IntactLog(id, disk, world);
                return observe(
                        id, world, log, SnapshotFiles.open(log, disk.snapshotOptions()), pause, onlyCheckpoint -> {
                            disk.synced(onlyCheckpoint);
                            intact.check();
                        });
            }
            SharedLogView log = hostStart.start();
            IntactLog intact = new IntactLog(id, disk, world);
            return observe(
                    id, world, log, SnapshotFiles.open(log, disk.snapshotOptions(), 0), pause, onlyCheckpoint -> {
                        intact.check();
                        if (!onlyCheckpoint) {
                            host.writesSynced();
                        }
                    });
        } catch (IOException e) {
            world.checks()
                    .report(new SafetyViolation(
                            "Recovery",
                            "node " + id + " cannot open its disk after a crash: " + e + "; damage: " + damage));
            return null;
        }
    }

    /**
     * Reports the content of open stores to the checkers of a group, and returns stores that report their changes.
     *
     * @param afterSync gets whether a completed sync had only a checkpoint
     */
    static Stores observe(
            NodeId id,
            SimWorld world,
            Storage storage,
            SnapshotStore snapshots,
            Pause pause,
            Consumer<Boolean> afterSync)
            throws IOException {
        LogState recovered = storage.recovered();
        List<Entry> entries = recovered.lastIndex() < recovered.firstIndex()
                ? List.of()
                : storage.read(recovered.firstIndex(), recovered.lastIndex(), READ_ALL_BYTES);
        SnapshotMeta newest = snapshots.newest().orElse(null);
        traceRecovery(id, world, recovered, newest == null ? 0 : newest.index());
        world.checks().started(id, recovered, entries, salvaged(storage, recovered), newest);
        IntactLog.checkRecovery(id, recovered, world);
        return new Stores(
                new ObservedStorage(id, storage, pause, afterSync, world), new ObservedSnapshots(id, snapshots, world));
    }

    /** Damages the disk of the stopped node at random. The shared log of a host affects all its groups. */
    private void decay() throws IOException {
        world.stats().harm(Harm.SPOILED_WRITE, disk.takeSpoiled());
        if (world.plan().decay().kinds().isEmpty() || !world.damagedNodes().isOpen()) {
            return;
        }
        Map<GroupId, SimWorld> groups = new LinkedHashMap<>(Map.of(GroupId.FIRST, world));
        host.replicas().stream()
                .filter(GroupOnHost::hasData)
                .forEach(replica -> groups.put(replica.groupId(), replica.world()));
        boolean sharesLog = world.plan().has(Activity.HOSTS);
        if (sharesLog) {
            world.stats().host(HostEvent.GROUP_LIST_DAMAGED, disk.damageCatalog() ? 1 : 0);
        }
        if (sharesLog
                && groups.values().stream().allMatch(this::mayDamage)
                && !decay(SimFolders.SHARED_LOG).isEmpty()) {
            world.stats().host(HostEvent.LOG_DAMAGED, 1);
            world.stats().host(HostEvent.CROWDED_LOG_DAMAGED, host.isCrowded() ? 1 : 0);
            groups.values().forEach(group -> group.damagedNodes().damaged(host.id()));
        }
        for (Map.Entry<GroupId, SimWorld> group : groups.entrySet()) {
            boolean exists = !sharesLog || disk.folders().names().contains(group.getKey());
            if (exists && mayDamage(group.getValue())) {
                reportDamage(decay(group.getKey()), group.getValue());
            }
        }
    }

    private boolean mayDamage(SimWorld group) {
        return group.damagedNodes().mayDamage(host.id(), group.checks().currentMembership());
    }

    private List<DiskDamager.DamagedSector> decay(GroupId folder) throws IOException {
        List<DiskDamager.DamagedSector> sectors = disk.decay(folder);
        if (!sectors.isEmpty()) {
            damage.addAll(sectors);
            sectors.forEach(sector -> world.stats().harm(sector.kind(), 1));
            world.trace().on(host.id(), sectors.size(), () -> "DECAY in folder " + folder + " " + sectors);
        }
        return sectors;
    }

    private void reportDamage(List<DiskDamager.DamagedSector> sectors, SimWorld group) {
        if (!sectors.isEmpty()) {
            group.damagedNodes().damaged(host.id());
        }
        if (sectors.stream().anyMatch(DiskDamager.DamagedSector::mayHitSnapshots)) {
            group.checks().snapshotsMayHaveDecayed(host.id());
        }
    }

    private static List<Entry> salvaged(Storage storage, LogState recovered) throws IOException {
        List<Entry> salvage = new ArrayList<>();
        for (Salvage part : recovered.salvage()) {
            salvage.addAll(storage.read(part.firstIndex(), part.lastIndex(), READ_ALL_BYTES));
        }
        return salvage;
    }

    private static void traceRecovery(NodeId id, SimWorld world, LogState recovered, long covered) {
        world.trace()
                .on(
                        id,
                        recovered.lastIndex(),
                        () -> "START t" + recovered.hardState().term() + " log " + recovered.firstIndex() + ".."
                                + recovered.lastIndex());
        boolean gap = !recovered.salvage().isEmpty();
        boolean lacks = gap || !recovered.promised().isNothing();
        if (lacks) {
            world.damagedNodes().foundMissing(id);
            world.stats().harm(gap ? Harm.GAP : Harm.LOST_END, 1);
            world.trace()
                    .on(id, 7, () -> "LACKS " + recovered.promised() + ", intact after gaps " + recovered.salvage());
        }
        if (covered < recovered.firstIndex() - 1) {
            world.damagedNodes().foundMissing(id);
            world.stats().harm(Harm.LOST_BEGINNING, 1);
            world.trace().on(id, 9, () -> "LACKS entries before its log; the newest snapshot is of " + covered);
        }
    }
}
