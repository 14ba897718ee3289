package io.jangada.kv.engine;

import io.jangada.api.StateFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.rocksdb.FlushOptions;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * An engine on RocksDB. The database has its own subfolder in the folder of the store ({@link StoreFolder}) and locks
 * it.
 *
 * <p>RocksDB's write-ahead log is disabled, because the Raft log has all commands. All data is in one column family, so
 * each batch is in one memory table, and memory tables are flushed in the order in which they were filled. After a
 * crash, the database therefore has the state after some batch (docs/kv-store.md).
 */
public final class RocksEngine implements Engine {
    private final StoreFolder home;
    private final long number;
    private final Path folder;
    private final RocksTuning tuning;
    private final RocksReclaim reclaim;
    private final RocksDB db;
    private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
    private boolean replaced;
    private boolean closed;

    private RocksEngine(StoreFolder home, long number, RocksTuning tuning, RocksDB db) {
        this.home = home;
        this.number = number;
        this.folder = home.database(number);
        this.reclaim = new RocksReclaim(folder);
        this.tuning = tuning;
        this.db = db;
    }

    /** Loads the native library early. If that fails, {@link #open} tries again and reports the reason. */
    public static void preload() {
        RocksLibrary.preload();
    }

    /** Opens the store in this folder and creates the folder if necessary. */
    public static RocksEngine open(Path folder) throws IOException {
        StoreFolder home = StoreFolder.open(folder);
        long newest = home.newest();
        String damage = home.damageOf(newest);
        if (damage != null) {
            throw new DamagedStoreException(damaged(home.database(newest), damage), null);
        }
        RocksLibrary.load(home);
        RocksEngine engine = open(home, newest);
        try {
            home.removeAllBut(engine.number);
            return engine;
        } catch (Throwable e) {
            engine.close();
            throw e;
        }
    }

    private static RocksEngine open(StoreFolder home, long number) throws IOException {
        Path folder = home.database(number);
        RocksTuning tuning = RocksTuning.create();
        try {
            return new RocksEngine(home, number, tuning, RocksDB.open(tuning.options(), folder.toString()));
        } catch (RocksDBException e) {
            tuning.close();
            throw isDamage(e)
                    ? new DamagedStoreException(damaged(folder, String.valueOf(e.getMessage())), e)
                    : new IOException(explain(folder, e), e);
        }
    }

    static boolean isDamage(RocksDBException e) {
        Status status = e.getStatus();
        return status != null && status.getCode() == Status.Code.Corruption;
    }

    private static String explain(Path folder, RocksDBException e) {
        String text = String.valueOf(e.getMessage());
        Status status = e.getStatus();
        Status.Code code = status == null ? Status.Code.Undefined : status.getCode();
        if (text.contains(folder.resolve("LOCK").toString())) {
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

    private static String damaged(Path folder, String text) {
        return "the key-value store in " + folder + " is damaged (" + text + ")";
    }

    /** Returns an exception for a failed operation. If the data is damaged, also records that for the next start. */
    EngineException failed(String what, RocksDBException e) {
        String text = String.valueOf(e.getMessage());
        if (!isDamage(e)) {
            return new EngineException("cannot " + what + " the key-value store in " + folder + ": " + text, e);
        }
        try {
            home.markDamaged(number, text);
        } catch (IOException unmarked) {
            e.addSuppressed(unmarked);
        }
        return EngineException.ofDamage(
                damaged(folder, text),
                ". Restart this node: it then rebuilds its state from its own snapshot and log, or gets it from another"
                        + " member",
                e);
    }

    @Override
    public String place() {
        return "the folder " + folder;
    }

    @Override
    public Snapshot snapshot() {
        return new RocksSnapshot(this, db);
    }

    @Override
    public void write(Batch batch) {
        try (WriteBatch changes = new WriteBatch()) {
            for (int i = 0; i < batch.size(); i++) {
                byte[] value = batch.valueAt(i);
                if (value == null) {
                    changes.delete(batch.keyAt(i));
                } else {
                    changes.put(batch.keyAt(i), value);
                }
            }
            db.write(unlogged, changes);
        } catch (RocksDBException e) {
            throw failed("write to", e);
        }
    }

    @Override
    public void flush() {
        try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
            db.flush(options);
        } catch (RocksDBException e) {
            throw failed("flush", e);
        }
    }

    @Override
    public void reclaim(byte[] from, byte[] to) {
        tryReclaim(from, to);
    }

    @Override
    public boolean tryReclaim(byte[] from, byte[] to) {
        try {
            return reclaim.run(db, from, to);
        } catch (RocksDBException e) {
            throw failed("compact", e);
        }
    }

    @Override
    public void endReclaiming() {
        reclaim.end();
    }

    @Override
    public long usableBytes() {
        return reclaim.usableBytes();
    }

    @Override
    public long sizeOf(byte[] from, byte[] to) {
        try (Slice first = new Slice(from);
                Slice last = new Slice(to)) {
            return db.getApproximateSizes(
                            List.of(new Range(first, last)),
                            SizeApproximationFlag.INCLUDE_FILES,
                            SizeApproximationFlag.INCLUDE_MEMTABLES)[0];
        }
    }

    /** Does not count the files that a running rewrite creates or has replaced. */
    @Override
    public long sizeBytes() {
        return property("rocksdb.live-sst-files-size") + property("rocksdb.cur-size-all-mem-tables");
    }

    @Override
    public long sizeInUseBytes() {
        return Math.min(
                sizeBytes(), property("rocksdb.estimate-live-data-size") + property("rocksdb.cur-size-all-mem-tables"));
    }

    private long property(String name) {
        try {
            return db.getLongProperty(name);
        } catch (RocksDBException e) {
            throw failed("read the property " + name + " of", e);
        }
    }

    /** Writes the new database under a temporary name, makes it durable, and renames it. */
    @Override
    public Engine replaceBy(Filling filling) throws IOException {
        home.removeUnfinished();
        return finish(filling);
    }

    private Engine finish(Filling filling) throws IOException {
        try (RocksEngine fresh = open(home, StoreFolder.UNFINISHED)) {
            filling.into(fresh);
            fresh.flush();
        }
        home.adopt(number + 1);
        replaced = true;
        return open(home, number + 1);
    }

    /** Links tables instead of copying them where the file system allows it: RocksDB never modifies a table. */
    @Override
    public Engine replaceBy(List<StateFile> files, Filling lastTouches) throws IOException {
        home.removeUnfinished();
        home.fill(files);
        return finish(lastTouches);
    }

    @Override
    public Optional<Capture> capture() {
        try {
            return Optional.of(new RocksCapture(db, home, number));
        } catch (RocksDBException e) {
            throw failed("flush", e);
        }
    }

    /** Closes the database without flushing it. Call {@link #flush} first to keep the last writes. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            db.closeE();
        } catch (RocksDBException e) {
            throw failed("close", e);
        } finally {
            db.close();
            unlogged.close();
            tuning.close();
        }
        if (replaced) {
            home.removeIfPossible(number);
        }
    }
}
