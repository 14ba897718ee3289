package io.jangada.kv.engine;

import io.jangada.api.internal.PrivateFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * An open database of RocksDB, whose errors name the folder and the remedy.
 *
 * <p>RocksDB's write-ahead log is disabled, because the Raft log has all commands. All data is in one column family, so
 * each batch is in one memory table, and memory tables are flushed in the order in which they were filled. After a
 * crash, the database therefore has the state after some batch (docs/internals/store.md).
 */
final class RocksDatabase implements AutoCloseable {
    /** The memory that a change needs in a memory table, in addition to its key and value. */
    private static final int CHANGE_BYTES = 48;

    private final StoreFolder home;
    private final Path folder;
    private final DiskWait space;
    private final RocksTuning tuning;
    private final RocksDB db;
    private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);

    /** The action of the last {@link #flushAndRun}, and the approximate memory of the changes since that call. */
    private volatile CompletableFuture<Void> afterFlush = CompletableFuture.completedFuture(null);

    private long bytesSinceFlush;

    /** The files of the last capture, which were all verified since the database was opened. */
    volatile Set<String> verifiedFiles = Set.of();

    private RocksDatabase(StoreFolder home, Path folder, DiskWait space, RocksTuning tuning, RocksDB db) {
        this.space = space;
        this.home = home;
        this.folder = folder;
        this.tuning = tuning;
        this.db = db;
    }

    static RocksDatabase open(StoreFolder home, Path folder, DiskWait space) throws IOException {
        PrivateFiles.createFolders(folder);
        RocksTuning tuning = new RocksTuning();
        try {
            RocksDB db = RocksDB.open(tuning.options(), folder.toString());
            try {
                requireValues(db, folder);
            } catch (RocksDBException e) {
                db.close();
                throw e;
            }
            home.restrictFiles(folder);
            return new RocksDatabase(home, folder, space, tuning, db);
        } catch (RocksDBException e) {
            tuning.close();
            throw isDamage(e)
                    ? new DamagedStoreException(damaged(folder, String.valueOf(e.getMessage())), e)
                    : new IOException(explain(folder, e), e);
        }
    }

    /** RocksDB checks at its start that its tables exist, but not its files of values. */
    private static void requireValues(RocksDB db, Path folder) throws RocksDBException {
        db.disableFileDeletions();
        try {
            for (BlobFile file : BlobFile.in(db, folder)) {
                if (file.path().toFile().length() < file.totalBytes()) {
                    String text = "the file " + file.path().getFileName() + " is missing or too short";
                    throw new RocksDBException(text, new Status(Status.Code.Corruption, Status.SubCode.None, text));
                }
            }
        } finally {
            db.enableFileDeletions();
        }
    }

    static boolean isDamage(RocksDBException e) {
        return has(e, Status.Code.Corruption);
    }

    private static boolean has(RocksDBException e, Status.Code code) {
        Status status = e.getStatus();
        return status != null && status.getCode() == code;
    }

    private static String explain(Path folder, RocksDBException e) {
        String text = String.valueOf(e.getMessage());
        Status status = e.getStatus();
        Status.Code code = status == null ? Status.Code.Undefined : status.getCode();
        if (text.contains(folder + "/LOCK")) {
            return "the key-value store in " + folder
                    + " is in use by another process or by this one. Stop that node, or choose another folder (" + text
                    + ")";
        }
        if (code == Status.Code.InvalidArgument || code == Status.Code.NotSupported) {
            return "this version cannot read the database in the folder " + folder
                    + ". Another program or a newer version may have written it. Choose another folder (" + text + ")";
        }
        return "cannot open the key-value store in " + folder + ": " + text;
    }

    static String damaged(Path folder, String text) {
        return "the key-value store in " + folder + " is damaged (" + text + ")";
    }

    /** Returns an exception for a failed operation. If the data is damaged, also records that for the next start. */
    EngineException failed(String what, Exception e) {
        String text = String.valueOf(e.getMessage());
        if (!(e instanceof RocksDBException rocks ? isDamage(rocks) : e instanceof DamagedStoreException)) {
            return new EngineException("cannot " + what + " the key-value store in " + folder + ": " + text, e);
        }
        try {
            home.markDamaged(folder, text);
        } catch (IOException unmarked) {
            e.addSuppressed(unmarked);
        }
        return EngineException.ofDamage(
                damaged(folder, text),
                ". Restart this node: it then rebuilds its state from its own snapshot and log, or gets it from another"
                        + " member",
                e);
    }

    RocksDB db() {
        return db;
    }

    Snapshot snapshot() {
        return new RocksSnapshot(this, db);
    }

    /** Writes the current value of a key again, so that its old file is not needed. */
    synchronized void rewrite(byte[] key) {
        try {
            byte[] value = db.get(key);
            if (value != null) {
                makeRoom(key, value);
                space.repeat(() -> db.put(unlogged, key, value));
            }
        } catch (RocksDBException e) {
            throw failed("write to", e);
        }
    }

    /** Adds the batch to the memory table. */
    synchronized void write(Batch batch) {
        try (WriteBatch changes = new WriteBatch()) {
            for (int i = 0; i < batch.size(); i++) {
                byte[] value = batch.valueAt(i);
                makeRoom(batch.keyAt(i), value);
                if (value == null) {
                    changes.delete(batch.keyAt(i));
                } else {
                    changes.put(batch.keyAt(i), value);
                }
            }
            space.repeat(() -> db.write(unlogged, changes));
        } catch (RocksDBException e) {
            throw failed("write to", e);
        }
    }

    /** Keeps the memory table from becoming full, and so from being flushed, before the pending action has run. */
    private void makeRoom(byte[] key, byte @Nullable [] value) {
        bytesSinceFlush += CHANGE_BYTES + key.length + (value == null ? 0 : value.length);
        if (bytesSinceFlush > RocksTuning.MEMORY_TABLE_BYTES / 4 * 3) {
            afterFlush.join();
        }
    }

    /**
     * Starts to flush the memory table, and runs an action on another thread. Later batches reach no file until the
     * action has ended. The action must not throw an exception.
     */
    synchronized CompletableFuture<Void> flushAndRun(Runnable action) {
        afterFlush.join();
        try (FlushOptions aside = new FlushOptions().setWaitForFlush(false).setAllowWriteStall(true)) {
            db.flush(aside);
        } catch (RocksDBException e) {
            if (!has(e, Status.Code.TryAgain)) {
                throw failed("flush", e);
            }
            // While RocksDB stops all writes, it accepts only a flush that waits. The next batch would wait anyway.
            flush();
        }
        bytesSinceFlush = 0;
        afterFlush = CompletableFuture.runAsync(action, task -> new Thread(task, "jangada-kv-capture").start());
        return afterFlush;
    }

    /** Makes the memory table durable. Waits first if RocksDB lags behind with merging its tables. */
    void flush() {
        afterFlush.join();
        try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
            space.repeat(() -> db.flush(options));
        } catch (RocksDBException e) {
            throw failed("flush", e);
        }
    }

    long property(String name) {
        try {
            return db.getLongProperty(name);
        } catch (RocksDBException e) {
            throw failed("read the property " + name + " of", e);
        }
    }

    @Override
    public void close() {
        afterFlush.join();
        try {
            db.closeE();
        } catch (RocksDBException e) {
            throw failed("close", e);
        } finally {
            db.close();
            unlogged.close();
            tuning.close();
            home.restrictFiles(folder);
        }
    }
}
