package io.jangada.storage.log;

import io.jangada.api.StorageSpace;
import io.jangada.core.model.SpaceLevel;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.segment.SpareSegments;
import java.io.IOException;
import java.io.UncheckedIOException;

/**
 * Compares the free disk space with a reserve, so that the node rejects commands before a write fails. Thread-safe.
 *
 * <p>The reserve covers the writes of a node that accepts no commands: two segments, and a snapshot that is slightly
 * larger than the newest one, because only a snapshot makes space in the log.
 */
public final class SpaceMonitor {
    private static final long SEGMENTS = 2;
    /** A group that cannot compact its entries leaves this many times their size to the other groups. */
    private static final long ENTRY_FACTOR = 3;

    private static final long SMALL_SNAPSHOTS = 16;
    private static final long MARGINS_PER_RESERVE = 4;

    private final Disk disk;
    private final int segmentBytes;
    private final long minReserveBytes;
    private final SpareSegments spares;
    private volatile long snapshotBytes;
    private volatile SpaceLevel level = SpaceLevel.AMPLE;

    public SpaceMonitor(Disk disk, int segmentBytes, long minReserveBytes, SpareSegments spares) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.minReserveBytes = minReserveBytes;
        this.spares = spares;
    }

    /** Sets the disk space of the newest snapshot. The next one will need a similar amount. */
    public void setSnapshotBytes(long bytes) {
        snapshotBytes = bytes;
    }

    /** Returns whether there was less space than the reserve at the last {@link #check}. */
    public boolean isLow() {
        return level != SpaceLevel.AMPLE;
    }

    /** Returns the space that snapshots must leave for the log: the next segment and a little more. */
    public long reservedForLog() {
        return segmentBytes + segmentBytes / 8L;
    }

    /** Returns the free space with which a node accepts commands again. */
    public static long withMargin(long reserveBytes) {
        return reserveBytes + reserveBytes / MARGINS_PER_RESERVE;
    }

    private long reserveBytes() {
        return Math.max(minReserveBytes, SEGMENTS * segmentBytes + snapshotBytes + snapshotBytes / 8);
    }

    /** Measures and returns the current space. Spare segments count as free, because the log reuses them. */
    public StorageSpace check() {
        return check(disk.usableBytes(), reserveBytes(), 0);
    }

    private long baseReserveBytes() {
        return Math.max(minReserveBytes, SEGMENTS * segmentBytes);
    }

    /** Returns the space that a snapshot on a host may take. Only small ones may use the reserve. */
    public long bytesForSnapshot() {
        long base = baseReserveBytes();
        return Math.max(base / SMALL_SNAPSHOTS, disk.usableBytes() - base);
    }

    /** Returns the limit for a new file of a snapshot on a host. Below the reserve, only snapshots can free space. */
    public long bytesForNewFile() {
        return disk.usableBytes() < baseReserveBytes() ? Long.MAX_VALUE : bytesForSnapshot();
    }

    /** As {@link #check()} for a group on a host, whose reserve grows with its snapshot and its entries. */
    public StorageSpace checkOnHost(long freeBytes, long entryBytes) {
        long base = baseReserveBytes();
        return check(freeBytes, base, snapshotBytes + snapshotBytes / 8 + Math.min(entryBytes, base) * ENTRY_FACTOR);
    }

    private synchronized StorageSpace check(long free, long reserve, long ownBytes) {
        if (free == Long.MAX_VALUE) {
            return StorageSpace.UNLIMITED;
        }
        if (free == 0) {
            requireFolder();
        }
        long usable = free + spares.bytes();
        if (free < reserve / 2) {
            // Only the log can use these files. Snapshots and the state machine would fail on a full disk.
            spares.deleteAll();
        }
        SpaceLevel current = levelOf(usable - ownBytes, reserve, level);
        if (current != level) {
            level = current;
        }
        return new StorageSpace(disk.location(), usable, reserve + ownBytes, level);
    }

    /** A deleted folder also reports no space. Its open files would still accept writes, and lose them. */
    private void requireFolder() {
        try {
            disk.list();
        } catch (IOException e) {
            throw new UncheckedIOException("the data folder " + disk.location() + " is missing or unreadable", e);
        }
    }

    /**
     * Returns the level: scarce below the reserve, exhausted below half of it.
     *
     * <p>To leave a level, a quarter of the reserve more must be free. Otherwise a small deleted file would let the
     * node accept commands for only a moment.
     */
    private static SpaceLevel levelOf(long usable, long reserve, SpaceLevel previous) {
        long margin = reserve / MARGINS_PER_RESERVE;
        if (usable < reserve / 2 || (previous == SpaceLevel.EXHAUSTED && usable < reserve / 2 + margin)) {
            return SpaceLevel.EXHAUSTED;
        }
        boolean wasLow = previous != SpaceLevel.AMPLE;
        return usable < reserve || (wasLow && usable < reserve + margin) ? SpaceLevel.SCARCE : SpaceLevel.AMPLE;
    }
}
