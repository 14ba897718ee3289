package io.jangada.kv.engine;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

/**
 * Rewrites the tables of RocksDB without deleted data while the disk has enough space for the new tables.
 *
 * <p>RocksDB deletes the old tables of a step only after it has written the new ones, and it does not check the free
 * space first. If it fills the disk, the log cannot be written either. Therefore a thread monitors the free space
 * during the work and cancels it in time. RocksDB then deletes the unfinished tables.
 */
final class RocksReclaim {
    /** Space that the log and the store may need during the work. */
    private static final long LEAST_FREE_BYTES = 32L << 20;
    /** In this time, a disk with 1 GB/s writes less than a fifth of {@link #LEAST_FREE_BYTES}. */
    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Path folder;
    private @Nullable CompactRangeOptions running;
    private volatile boolean ended;

    RocksReclaim(Path folder) {
        this.folder = folder;
    }

    long usableBytes() {
        return folder.toFile().getUsableSpace();
    }

    /** Returns whether the work can start if this much data must be written first. */
    boolean hasSpaceFor(long bytes) {
        return !ended && usableBytes() >= Math.max(LEAST_FREE_BYTES, bytes + LEAST_FREE_BYTES / 2);
    }

    /**
     * Repeats the work as long as each attempt frees space for the next one.
     *
     * @return whether all tables were rewritten; if not, the disk has too little space or {@link #end} was called
     */
    boolean run(RocksDB db, byte[] from, byte[] to) throws RocksDBException {
        long before = Long.MAX_VALUE;
        long size = sizeOf(db);
        while (!ended && size < before && usableBytes() >= LEAST_FREE_BYTES) {
            if (attempt(db, from, to, BottommostLevelCompaction.kSkip)) {
                return true;
            }
            before = size;
            size = sizeOf(db);
        }
        return false;
    }

    /**
     * Rewrites the tables of the last level that contain deletions, unless a snapshot still needs the deleted data.
     *
     * @return whether all such tables were rewritten
     */
    boolean removeDeletions(RocksDB db) throws RocksDBException {
        long oldestSnapshot = db.getLongProperty("rocksdb.oldest-snapshot-sequence");
        int lastLevel = db.numberLevels() - 1;
        boolean all = true;
        for (LiveFileMetaData table : db.getLiveFilesMetaData()) {
            if (table.level() == lastLevel && hasDeletions(table)) {
                all &= table.largestSeqno() <= oldestSnapshot
                        && hasSpaceFor(table.size())
                        && attempt(
                                db, table.smallestKey(), table.largestKey(), BottommostLevelCompaction.kForceOptimized);
            }
        }
        return all;
    }

    /** RocksDB loads the numbers of only some tables. A table without sequence numbers has no deletions. */
    private static boolean hasDeletions(LiveFileMetaData table) throws RocksDBException {
        if (table.numEntries() > 0 || table.largestSeqno() == 0) {
            return table.numDeletions() > 0;
        }
        try (Options few = new Options();
                SstFileReader reader = new SstFileReader(few)) {
            reader.open(table.path() + table.fileName());
            return reader.getTableProperties().getNumDeletions() > 0;
        } catch (RocksDBException e) {
            if (Files.exists(Path.of(table.path() + table.fileName()))) {
                throw e;
            }
            return false; // RocksDB has replaced the table meanwhile.
        }
    }

    private static long sizeOf(RocksDB db) throws RocksDBException {
        return db.getLongProperty("rocksdb.total-sst-files-size");
    }

    private boolean attempt(RocksDB db, byte[] from, byte[] to, BottommostLevelCompaction lastLevel)
            throws RocksDBException {
        // RocksDB detects a later change of this option only if it was set before the start.
        try (CompactRangeOptions options = new CompactRangeOptions()
                .setBottommostLevelCompaction(lastLevel)
                .setCanceled(false)) {
            setRunning(options);
            Thread watch = new Thread(this::watch, "jangada-kv-space");
            watch.setDaemon(true);
            watch.start();
            try {
                db.compactRange(db.getDefaultColumnFamily(), from, to, options);
                return true;
            } catch (RocksDBException e) {
                if (isForLackOfSpace(e)) {
                    return false;
                }
                throw e;
            } finally {
                setRunning(null);
            }
        }
    }

    private static boolean isForLackOfSpace(RocksDBException e) {
        Status status = e.getStatus();
        return status != null
                && (status.getCode() == Status.Code.Incomplete || status.getSubCode() == Status.SubCode.NoSpace);
    }

    private void watch() {
        while (isRunning()) {
            if (usableBytes() < LEAST_FREE_BYTES) {
                cancel();
            }
            LockSupport.parkNanos(LOOK_NANOS);
        }
    }

    private synchronized boolean isRunning() {
        return running != null;
    }

    private synchronized void setRunning(@Nullable CompactRangeOptions options) {
        running = options;
    }

    /** Cancels the current work and rejects new work. */
    void end() {
        ended = true;
        cancel();
    }

    private synchronized void cancel() {
        CompactRangeOptions options = running;
        if (options != null) {
            options.setCanceled(true);
        }
    }
}
