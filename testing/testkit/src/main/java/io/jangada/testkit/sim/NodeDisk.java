package io.jangada.testkit.sim;

import io.jangada.api.ClusterId;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.model.NodeId;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.testkit.disk.DiskOperation;
import io.jangada.testkit.disk.Faults;
import io.jangada.testkit.disk.SimDisk;
import io.jangada.testkit.disk.Survival;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** The disk of a node, with the production log and snapshots. It survives restarts. */
final class NodeDisk {
    private static final ClusterId CLUSTER = new ClusterId(0x51);
    private static final long CAPACITY_BYTES = 1L << 40;

    private final SimDisk disk;
    private final LogIdentity identity;
    private final LogOptions options;
    private final SimRandom chance;
    private final SnapshotOptions snapshotOptions;
    private final DiskDecay decay;
    private long incarnation;
    /** True if the power has failed during a write since the disk was last opened. */
    private boolean interrupted;

    private boolean endsWithCheckpoint;
    private boolean hasDamagedSnapshots;
    private long spoiled;
    private boolean filled;
    /** True if writes may have failed for lack of space since the disk was last opened. */
    private boolean overflowed;

    NodeDisk(NodeId node, SimRandom chance, FaultPlan plan) {
        this.chance = chance;
        this.decay = plan.decay();
        this.disk = new SimDisk("disk of node " + node);
        this.identity = new LogIdentity(CLUSTER, node);
        this.options = LogOptions.DEFAULT
                .withSegmentBytes((int) chance.between(16 << 10, 40 << 10))
                .withWriteBufferBytes((int) chance.between(4 << 10, 16 << 10))
                .deterministic(chance.next());
        this.snapshotOptions = SnapshotOptions.DEFAULT
                .withRetained((int) chance.between(1, 3))
                .withChunkBytes((int) chance.between(64, 1_000));
        if (plan.has(Fault.FULL_DISK)) {
            // A node measures unlimited space only once.
            disk.setCapacity(CAPACITY_BYTES);
        }
    }

    /** Returns the incarnation of the data folder; 0 before it is opened for the first time. */
    long incarnation() {
        return incarnation;
    }

    /** Damages the disk at random. Returns the damaged sectors. */
    List<DiskDamager.DamagedSector> decay() throws IOException {
        List<DiskDamager.DamagedSector> damage =
                new DiskDamager(disk, chance, decay, endsWithCheckpoint).damage(interrupted);
        hasDamagedSnapshots |= damage.stream().anyMatch(DiskDamager.DamagedSector::mayHitSnapshots);
        return damage;
    }

    /** Returns whether damage may have hit a snapshot on this disk at any time. */
    boolean hasDamagedSnapshots() {
        return hasDamagedSnapshots;
    }

    /** Returns the number of sectors corrupted by power failures since the previous call. */
    long takeSpoiled() {
        long count = spoiled;
        spoiled = 0;
        return count;
    }

    SegmentedLog open() throws IOException {
        disk.setFaults(Faults.NONE);
        interrupted = false;
        endsWithCheckpoint = false;
        if (overflowed) {
            free();
        }
        overflowed = false;
        SegmentedLog log = SegmentedLog.open(disk, identity, options);
        incarnation = log.incarnation();
        return log;
    }

    SnapshotStore openSnapshots(SegmentedLog log) throws IOException {
        return SnapshotFiles.open(log, snapshotOptions);
    }

    /**
     * Leaves only this number of bytes free. If that is less than a few segments, writes can fail. With 0, even writes
     * into existing files fail, as on a file system that copies on write.
     */
    void fill(long usableBytes) {
        disk.setCapacity(CAPACITY_BYTES);
        disk.setCapacity(CAPACITY_BYTES - disk.usableBytes() + usableBytes);
        if (usableBytes == 0) {
            disk.setFaults(NodeDisk::rejectWrite);
        }
        filled = true;
        overflowed |= usableBytes < 4L * options.segmentBytes();
    }

    private static void rejectWrite(DiskOperation operation, long number, String file) throws IOException {
        if (operation == DiskOperation.WRITE) {
            throw new IOException("cannot write " + file + ": no space left on device");
        }
    }

    /** Reverts {@link #fill}. Returns whether the disk was filled. */
    boolean free() {
        boolean before = filled;
        if (filled) {
            disk.setFaults(Faults.NONE);
            disk.setCapacity(CAPACITY_BYTES);
        }
        filled = false;
        return before;
    }

    /** Returns whether a lack of space on this disk has caused the failure of its node. */
    boolean hasCaused(@Nullable Throwable failure) {
        for (Throwable cause = failure; overflowed && cause != null; cause = cause.getCause()) {
            if (String.valueOf(cause.getMessage()).contains("no space left")) {
                return true;
            }
        }
        return false;
    }

    /** Lets all operations fail after this number of further ones, as before a power failure. */
    void failAfter(long operations) {
        disk.setFaults(Faults.powerFailureAfter(disk.operations() + operations));
    }

    /** Records a completed sync of the log, and whether it had only a checkpoint. */
    void synced(boolean onlyCheckpoint) {
        endsWithCheckpoint = onlyCheckpoint;
    }

    /** Ends the process. All written data survives. */
    void kill() {
        interrupted |= !disk.unsyncedFiles().isEmpty();
        disk.kill();
    }

    /** Simulates a power failure: a random part of the unsynced sectors is lost or torn. */
    void losePower() {
        double whole = chance.chance(0.25) ? 0 : chance.unit();
        double torn = chance.chance(0.33) ? 0 : chance.unit() * 0.3;
        boolean spoils = !decay.isNone() && chance.chance(decay.spoiledProbability());
        interrupted |= !disk.unsyncedFiles().isEmpty();
        disk.crash(new Survival() {
            @Override
            public int bytesOf(String file, long sectorOffset) {
                if (chance.chance(torn)) {
                    return (int) chance.between(0, SimDisk.SECTOR_BYTES);
                }
                return chance.chance(whole) ? SimDisk.SECTOR_BYTES : 0;
            }

            @Override
            public @Nullable Random spoils(String file, long sectorOffset) {
                if (!spoils || !chance.chance(0.3)) {
                    return null;
                }
                spoiled++;
                return new Random(chance.next());
            }

            @Override
            public boolean keepsDirectoryChange(int number) {
                return chance.chance(0.5);
            }
        });
    }
}
