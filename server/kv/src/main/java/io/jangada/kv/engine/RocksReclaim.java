package io.jangada.kv.engine;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.TreeSet;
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

    /**
     * A file of values is replaced if at least this fraction of it is deleted. So each pass frees half of what it
     * writes.
     */
    private static final int USUAL_FRACTION = 3;
    /** The same fraction if all space is wanted. */
    private static final int SMALL_FRACTION = 50;

    /** The values that one pass moves, at most. The old files stay until the next pass. */
    private static final long MOVED_BYTES = 256L << 20;

    private final RocksDatabase database;
    private final RocksDB db;
    private final Path folder;
    private int fraction = USUAL_FRACTION;
    private @Nullable CompactRangeOptions running;
    private volatile boolean ended;
    /** The first and the last key whose value was moved, while tables still have the old addresses. */
    private final TreeSet<byte[]> moved = new TreeSet<>(Arrays::compareUnsigned);
    /** The sequence number of RocksDB after the last move. Older snapshots keep the old addresses. */
    private long movedAt;

    RocksReclaim(RocksDatabase database, Path folder) {
        this.database = database;
        this.db = database.db();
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
    boolean run(byte[] from, byte[] to) throws RocksDBException {
        long before = Long.MAX_VALUE;
        long size = size();
        while (!ended && size < before && usableBytes() >= LEAST_FREE_BYTES) {
            if (attempt(from, to, BottommostLevelCompaction.kSkip)) {
                return true;
            }
            before = size;
            size = size();
        }
        return false;
    }

    /** Makes {@link #finish} also replace files with few deleted values, until it has succeeded. */
    void wantAll() {
        fraction = SMALL_FRACTION;
    }

    /** Frees the space that {@link #run} has left. Returns false if readers or the free space have prevented that. */
    boolean finish() throws RocksDBException, IOException {
        boolean done = removeOldAddresses() && removeDeletions() && moveRemainingValues();
        fraction = done ? USUAL_FRACTION : fraction;
        return done;
    }

    /**
     * Writes the remaining values of mostly deleted files again. RocksDB deletes such a file when no table refers to
     * it. Its own collection would also copy all older files, however few of their values are deleted.
     */
    private boolean moveRemainingValues() throws RocksDBException, IOException {
        boolean all = true;
        long bytes = 0;
        for (BlobFile file : BlobFile.in(db, folder)) {
            if (file.garbageBytes() > 0 && file.garbageBytes() >= file.totalBytes() / fraction) {
                all = false;
                long remaining = file.totalBytes() - file.garbageBytes();
                if (bytes < MOVED_BYTES && hasSpaceFor(2 * (bytes + remaining))) {
                    bytes += remaining;
                    move(file);
                }
            }
        }
        movedAt = db.getLatestSequenceNumber();
        return all;
    }

    private void move(BlobFile file) throws IOException {
        try {
            BlobFile.read(file.path(), key -> {
                database.rewrite(key);
                moved.add(key);
                if (moved.size() > 2) {
                    moved.remove(moved.higher(moved.first()));
                }
            });
        } catch (NoSuchFileException e) {
            return; // RocksDB has deleted the file meanwhile.
        }
    }

    /** Returns whether no table refers to the old file of a moved value. */
    private boolean removeOldAddresses() throws RocksDBException {
        if (!moved.isEmpty()
                && oldestSnapshot() >= movedAt
                && hasSpaceFor(db.getLongProperty("rocksdb.cur-size-all-mem-tables"))) {
            database.flush();
            if (run(moved.first(), moved.last())) {
                moved.clear();
            }
        }
        return moved.isEmpty();
    }

    private long oldestSnapshot() throws RocksDBException {
        boolean none = db.getLongProperty("rocksdb.num-snapshots") == 0;
        return none ? Long.MAX_VALUE : db.getLongProperty("rocksdb.oldest-snapshot-sequence");
    }

    /**
     * Rewrites the tables of the last level that contain deletions, unless a snapshot still needs the deleted data.
     *
     * @return whether all such tables were rewritten
     */
    private boolean removeDeletions() throws RocksDBException {
        long oldestSnapshot = oldestSnapshot();
        int lastLevel = db.numberLevels() - 1;
        boolean all = true;
        for (LiveFileMetaData table : db.getLiveFilesMetaData()) {
            if (table.level() == lastLevel && hasDeletions(table)) {
                all &= table.largestSeqno() <= oldestSnapshot
                        && hasSpaceFor(table.size())
                        && attempt(table.smallestKey(), table.largestKey(), BottommostLevelCompaction.kForceOptimized);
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

    private long size() throws RocksDBException {
        return db.getLongProperty("rocksdb.total-sst-files-size") + db.getLongProperty("rocksdb.total-blob-file-size");
    }

    private boolean attempt(byte[] from, byte[] to, BottommostLevelCompaction lastLevel) throws RocksDBException {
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
