package io.jangada.testkit.sim;

import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogState;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Salvage;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.SegmentedLog;
import io.jangada.testkit.check.SafetyViolation;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Opens the disk of a starting node, after random damage, and reports its content to the checkers. */
final class SimNodeStart {
    private static final int READ_ALL_BYTES = 1 << 30;

    /** The open log and snapshots of a node. */
    record Stores(ObservedStorage log, ObservedSnapshots snapshots) {}

    private final NodeId id;
    private final NodeDisk disk;
    private final SimWorld world;

    SimNodeStart(NodeId id, NodeDisk disk, SimWorld world) {
        this.id = id;
        this.disk = disk;
        this.world = world;
    }

    /** Opens the disk. If that fails, reports a violation and returns null. */
    @Nullable
    Stores open() {
        List<DiskDamager.DamagedSector> damage = List.of();
        try {
            damage = decay();
            SegmentedLog storage = disk.open();
            SnapshotStore snapshots = disk.openSnapshots(storage);
            LogState recovered = storage.recovered();
            List<Entry> entries = recovered.lastIndex() < recovered.firstIndex()
                    ? List.of()
                    : storage.read(recovered.firstIndex(), recovered.lastIndex(), READ_ALL_BYTES);
            SnapshotMeta newest = snapshots.newest().orElse(null);
            traceRecovery(recovered, newest == null ? 0 : newest.index());
            world.checks().started(id, recovered, entries, salvaged(storage, recovered), newest);
            return new Stores(
                    new ObservedStorage(id, storage, disk, world), new ObservedSnapshots(id, snapshots, world));
        } catch (IOException e) {
            world.checks()
                    .report(new SafetyViolation(
                            "Recovery",
                            "node " + id + " cannot open its disk after a crash: " + e + "; damage: " + damage));
            return null;
        }
    }

    /** Damages the disk of the stopped node at random. */
    private List<DiskDamager.DamagedSector> decay() throws IOException {
        world.stats().harm(Harm.SPOILED_WRITE, disk.takeSpoiled());
        if (world.plan().decay().isNone()
                || !world.damagedNodes().mayDamage(id, world.checks().currentMembership())) {
            return List.of();
        }
        List<DiskDamager.DamagedSector> damage = disk.decay();
        if (!damage.isEmpty()) {
            world.damagedNodes().damaged(id);
            damage.forEach(sector -> world.stats().harm(sector.kind(), 1));
            if (damage.stream().anyMatch(DiskDamager.DamagedSector::mayHitSnapshots)) {
                world.checks().snapshotsMayHaveDecayed(id);
            }
            world.trace().on(id, damage.size(), () -> "DECAY " + damage);
        }
        return damage;
    }

    private static List<Entry> salvaged(SegmentedLog storage, LogState recovered) throws IOException {
        List<Entry> salvage = new ArrayList<>();
        for (Salvage part : recovered.salvage()) {
            salvage.addAll(storage.read(part.firstIndex(), part.lastIndex(), READ_ALL_BYTES));
        }
        return salvage;
    }

    private void traceRecovery(LogState recovered, long covered) {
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
