package io.jangada.testkit.sim.store;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.core.model.NodeId;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotOptions;
import io.jangada.testkit.disk.FailedForce;
import io.jangada.testkit.disk.Sector;
import io.jangada.testkit.disk.SimDisk;
import io.jangada.testkit.disk.Survival;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.DiskDecay;
import io.jangada.testkit.sim.Fault;
import io.jangada.testkit.sim.FaultPlan;
import io.jangada.testkit.sim.SimRandom;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** The disk of a node or of its host, with the production log and snapshots. It survives restarts. */
public final class NodeDisk {
    private static final ClusterId CLUSTER = new ClusterId(0x51);

    private final SimFolders folders;
    /** The folder with the log of the checked group. */
    private final GroupId logFolder;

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
    /** True if a sync may have failed since the disk was last opened. */
    private boolean unreliable;
    /** True if writes may have failed for lack of space since the disk was last opened. */
    private boolean overflowed;

    public NodeDisk(NodeId node, SimRandom chance, FaultPlan plan) {
        this.chance = chance;
        this.decay = plan.decay();
        this.folders = new SimFolders(node, plan.has(Fault.FULL_DISK));
        this.logFolder = plan.has(Activity.HOSTS) ? SimFolders.SHARED_LOG : GroupId.FIRST;
        this.identity = new LogIdentity(CLUSTER, node);
        this.options = LogOptions.DEFAULT
                .withSegmentBytes((int) chance.between(16 << 10, 40 << 10))
                .withWriteBufferBytes((int) chance.between(4 << 10, 16 << 10))
                .deterministic(chance.next());
        this.snapshotOptions = SnapshotOptions.DEFAULT
                .withRetained((int) chance.between(1, 3))
                .withChunkBytes((int) chance.between(64, 1_000));
    }

    public SimFolders folders() {
        return folders;
    }

    SimDisk logFolder() {
        return folders.open(logFolder);
    }

    /** Returns the incarnation of the data folder; 0 before it is opened for the first time. */
    public long incarnation() {
        return incarnation;
    }

    /** Records the incarnation of the host on this disk. */
    public void setIncarnation(long value) {
        incarnation = value;
    }

    /** Damages a folder at random. Returns the damaged sectors. */
    public List<DiskDamager.DamagedSector> decay(GroupId folder) throws IOException {
        // In a shared log, the latest write proves the earlier ones of all groups durable.
        boolean provenByItself = endsWithCheckpoint && !folder.equals(SimFolders.SHARED_LOG);
        List<DiskDamager.DamagedSector> damage =
                new DiskDamager(folders.open(folder), chance, decay, provenByItself).damage(interrupted);
        hasDamagedSnapshots |=
                folder.equals(GroupId.FIRST) && damage.stream().anyMatch(DiskDamager.DamagedSector::mayHitSnapshots);
        return damage;
    }

    /** Sometimes overwrites one sector of the list of groups of a host. Returns whether it has. */
    public boolean damageCatalog() throws IOException {
        SimDisk catalog = folders.open(SimFolders.CATALOG);
        List<String> files =
                catalog.list().stream().filter(name -> name.endsWith(".log")).toList();
        // After an interrupted change, its only copy may exist, and its loss looks like that of both copies.
        if (!folders.hasPower() || mayFail() || !catalog.list().contains("IDENTITY") || chance.chance(0.5)) {
            return false;
        }
        List<Sector> sectors = catalog.sectors(chance.pick(files));
        return !sectors.isEmpty() && catalog.decay().corrupt(chance.pick(sectors), new Random(chance.next()));
    }

    /** Returns whether damage may have hit a snapshot on this disk at any time. */
    public boolean hasDamagedSnapshots() {
        return hasDamagedSnapshots;
    }

    /** Returns the number of sectors corrupted by power failures since the previous call. */
    public long takeSpoiled() {
        long count = spoiled;
        spoiled = 0;
        return count;
    }

    /** Ends the failures of the previous run. Call this before each start. */
    public void prepareStart() {
        folders.endFailures();
        interrupted = false;
        endsWithCheckpoint = false;
        if (overflowed) {
            free();
        }
        overflowed = false;
        unreliable = false;
    }

    /** Opens the log of a single node. */
    public SegmentedLog open() throws IOException {
        SegmentedLog log = SegmentedLog.open(folders.open(GroupId.FIRST), identity, options);
        incarnation = log.incarnation();
        return log;
    }

    public SnapshotOptions snapshotOptions() {
        return snapshotOptions;
    }

    /** Leaves only this number of bytes free. If that is less than a few segments, writes can fail. */
    public void fill(long usableBytes) {
        folders.fill(usableBytes);
        overflowed |= usableBytes < 4L * options.segmentBytes();
    }

    /** Reverts {@link #fill}. Returns whether the disk was filled. */
    public boolean free() {
        return folders.free();
    }

    /** Lets the next sync of the log fail. */
    public void failNextSync() {
        folders.failNextSync(logFolder, chance.pick(List.of(FailedForce.values())));
        unreliable = true;
    }

    /** Returns whether an operation may fail, or may have failed since the start. */
    public boolean mayFail() {
        return overflowed || unreliable;
    }

    /** Returns whether a lack of space or a failed sync on this disk has caused a failure. */
    public boolean hasCaused(@Nullable Throwable failure) {
        return (overflowed && mentions(failure, SimFolders.NO_SPACE)) || hasFailedSync(failure);
    }

    /** Returns whether a failed sync on this disk has caused a failure. Unlike a full disk, it may stop a node. */
    public boolean hasFailedSync(@Nullable Throwable failure) {
        return unreliable && mentions(failure, SimFolders.FAILED_SYNC);
    }

    /** Returns whether the message of a failure or of one of its causes has this text. */
    public static boolean mentions(@Nullable Throwable failure, String text) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (String.valueOf(cause.getMessage()).contains(text)) {
                return true;
            }
        }
        return false;
    }

    /** Records a completed sync of the log, and whether it had only a checkpoint. */
    public void synced(boolean onlyCheckpoint) {
        endsWithCheckpoint = onlyCheckpoint;
    }

    /** Ends the process. All written data survives. */
    public void kill() {
        interrupted |= folders.hasUnsynced(logFolder);
        folders.all().forEach(SimDisk::kill);
    }

    /** Simulates a power failure: a random part of the unsynced sectors is lost or torn. */
    public void losePower() {
        double whole = chance.chance(0.25) ? 0 : chance.unit();
        double torn = chance.chance(0.33) ? 0 : chance.unit() * 0.3;
        boolean spoils = !decay.kinds().isEmpty() && chance.chance(decay.spoiledProbability());
        interrupted |= folders.hasUnsynced(logFolder);
        Survival survival = new Survival() {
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
        };
        folders.all().forEach(folder -> folder.crash(survival));
    }
}
