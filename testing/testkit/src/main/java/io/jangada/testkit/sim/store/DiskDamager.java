package io.jangada.testkit.sim.store;

import io.jangada.testkit.disk.Decay;
import io.jangada.testkit.disk.Sector;
import io.jangada.testkit.disk.SimDisk;
import io.jangada.testkit.sim.DiskDecay;
import io.jangada.testkit.sim.Harm;
import io.jangada.testkit.sim.SimRandom;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/**
 * Damages the disk of a stopped node: all snapshots, and the log within the limits that recovery can tolerate.
 *
 * <p>The log format keeps two copies of the important data in separate blocks, and one of them must survive: the two
 * copies of a file header, and for the latest write its end mark or its records. This class draws which one survives
 * and may damage everything else. After a power failure during a write, the whole latest acknowledged write survives,
 * because the end mark after it may have been overwritten. So does a write that no checkpoint has proven durable yet:
 * damage to it is the stated limit of recovery.
 *
 * <p>In a shared log with so many groups that its latest table is not complete, so do one complete table and tables
 * that connect the two.
 */
public final class DiskDamager {
    /** The kinds that hit single sectors, in a fixed order, which keeps runs reproducible. */
    public static final List<Harm> AT_REST =
            List.of(Harm.BIT, Harm.NOISE, Harm.ZEROS, Harm.LOST_WRITE, Harm.LATENT_ERROR, Harm.MISDIRECTED_WRITE);

    private static final int BLOCK_SECTORS = (4 << 10) / SimDisk.SECTOR_BYTES;

    /** A damaged sector. */
    public record DamagedSector(Harm kind, Sector where) {
        /** Returns whether snapshots may be affected. A misdirected write can overwrite any file. */
        public boolean mayHitSnapshots() {
            return kind == Harm.MISDIRECTED_WRITE || isOfSnapshots(where.file());
        }

        @Override
        public String toString() {
            return kind + " in " + where.file() + " at " + where.offset();
        }
    }

    private final SimDisk disk;
    private final SimRandom chance;
    private final DiskDecay plan;
    private final boolean endsWithCheckpoint;

    /** @param endsWithCheckpoint whether the latest write has only a checkpoint */
    public DiskDamager(SimDisk disk, SimRandom chance, DiskDecay plan, boolean endsWithCheckpoint) {
        this.endsWithCheckpoint = endsWithCheckpoint;
        this.disk = disk;
        this.chance = chance;
        this.plan = plan;
    }

    /**
     * Damages the disk at random.
     *
     * @param interrupted whether the power has failed during a write
     */
    public List<DamagedSector> damage(boolean interrupted) throws IOException {
        List<DamagedSector> damaged = new ArrayList<>();
        if (plan.kinds().contains(Harm.RUINED_SNAPSHOT) && chance.chance(0.7)) {
            ruinSnapshots(damaged);
        }
        if (!chance.chance(plan.restartProbability())) {
            return damaged;
        }
        List<Sector> open = damageableSectors(interrupted);
        List<Harm> kinds = AT_REST.stream().filter(plan.kinds()::contains).toList();
        boolean hasMisdirected = false;
        for (Sector sector : open) {
            if (!chance.chance(plan.sectorProbability())) {
                continue;
            }
            Harm kind = chance.pick(kinds);
            if (kind == Harm.MISDIRECTED_WRITE && hasMisdirected) {
                continue; // A disk can have only one misdirected write at a time.
            }
            hasMisdirected |= kind == Harm.MISDIRECTED_WRITE;
            if (damageSector(kind, sector, open)) {
                damaged.add(new DamagedSector(kind, sector));
            }
        }
        return damaged;
    }

    /** Overwrites the newest snapshot, or all snapshots, with random bytes. */
    private void ruinSnapshots(List<DamagedSector> damaged) throws IOException {
        List<String> files =
                disk.list().stream().filter(name -> name.endsWith(".snapshot")).toList();
        int first = chance.chance(0.7) ? 0 : Math.max(0, files.size() - 1);
        for (String file : files.subList(first, files.size())) {
            Random noise = new Random(chance.next());
            for (Sector sector : disk.sectors(file)) {
                disk.decay().corrupt(sector, noise);
            }
            damaged.add(new DamagedSector(Harm.RUINED_SNAPSHOT, new Sector(file, 0)));
        }
    }

    private boolean damageSector(Harm kind, Sector sector, List<Sector> open) throws IOException {
        Decay decay = disk.decay();
        return switch (kind) {
            case BIT ->
                decay.flipBit(sector.file(), sector.offset() + chance.below(SimDisk.SECTOR_BYTES), chance.below(8));
            case NOISE -> decay.corrupt(sector, new Random(chance.next()));
            case ZEROS -> decay.zero(sector);
            case LOST_WRITE -> decay.stale(sector);
            case LATENT_ERROR -> decay.unreadable(sector);
            case MISDIRECTED_WRITE -> decay.misdirect(sector, chance.pick(open));
            default -> throw new IllegalArgumentException(kind + " does not happen to a stopped disk");
        };
    }

    /** Returns the sectors that may be damaged together. */
    private List<Sector> damageableSectors(boolean interrupted) throws IOException {
        List<String> files = disk.list().stream()
                .filter(name -> name.endsWith(".log") || name.equals("IDENTITY"))
                .toList();
        List<Sector> open = new ArrayList<>();
        for (String file : files) {
            int spared = chance.below(2);
            for (Sector sector : disk.sectors(file)) {
                if (block(sector) != spared) {
                    open.add(sector);
                }
            }
        }
        String last = files.stream()
                .filter(name -> name.endsWith(".log"))
                .reduce((earlier, later) -> later)
                .orElse("");
        Set<Integer> spared = last.isEmpty() ? Set.of() : sparedOfLatestWrite(last, interrupted);
        open.removeIf(sector -> sector.file().equals(last) && spared.contains(block(sector)));
        SharedLogTables.continuedByLatest(disk, chance).forEach(table -> open.removeIf(table::contains));
        for (String file : disk.list()) {
            if (isOfSnapshots(file)) {
                open.addAll(disk.sectors(file));
            }
        }
        return open;
    }

    /**
     * Returns whether this is a snapshot or a file of a snapshot. All of them may be damaged, because other nodes have
     * them or the entries that they cover.
     */
    static boolean isOfSnapshots(String file) {
        return file.endsWith(".snapshot") || file.endsWith(".part");
    }

    /** Returns the blocks of the last segment that must survive. */
    private Set<Integer> sparedOfLatestWrite(String segment, boolean interrupted) throws IOException {
        Set<Integer> blocks = new TreeSet<>();
        disk.lastForced(segment).forEach(sector -> blocks.add(block(sector)));
        if (interrupted || blocks.isEmpty() || !endsWithCheckpoint) {
            return blocks;
        }
        // The write may also have filled the rest of a sparse segment, after its mark.
        byte[] content = disk.contents(segment);
        int blockBytes = BLOCK_SECTORS * SimDisk.SECTOR_BYTES;
        int end = Math.min(content.length, (Collections.max(blocks) + 1) * blockBytes) - 1;
        while (end > 0 && content[end] == 0) {
            end--;
        }
        int mark = end / blockBytes;
        if (chance.chance(0.5)) {
            return Set.of(mark);
        }
        blocks.remove(mark);
        return blocks;
    }

    private static int block(Sector sector) {
        return (int) (sector.offset() / SimDisk.SECTOR_BYTES) / BLOCK_SECTORS;
    }
}
