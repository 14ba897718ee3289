package io.jangada.kv.engine;

import io.jangada.api.StateFile;
import io.jangada.kv.memory.ChunkPool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.rocksdb.RocksDBException;

/**
 * An engine on RocksDB. The database has its own subfolder in the folder of the store ({@link StoreFolder}) and locks
 * it.
 */
public final class RocksEngine implements Engine {
    private final StoreFolder home;
    private final long number;
    private final Path folder;
    private final ChunkPool pool;
    private final RocksReclaim reclaim;
    private final RocksDatabase database;
    private final BufferedWrites writes;
    private boolean replaced;
    private boolean closed;

    private RocksEngine(StoreFolder home, long number, ChunkPool pool) throws IOException {
        this.home = home;
        this.number = number;
        this.folder = home.database(number);
        this.pool = pool;
        this.reclaim = new RocksReclaim(folder);
        this.database = RocksDatabase.open(home, number);
        this.writes = new BufferedWrites(database, pool);
    }

    /** Returns how much direct memory all stores on disk use at most, in a JVM with this limit for direct memory. */
    public static long directMemoryBytes(long limitBytes) {
        return ChunkPool.sharedBytes(limitBytes);
    }

    /** Loads the native library early. If that fails, {@link #open} tries again and reports the reason. */
    public static void preload() {
        RocksLibrary.preload();
    }

    /** Opens the store in this folder and creates the folder if necessary. */
    public static RocksEngine open(Path folder) throws IOException {
        return open(folder, ChunkPool.FOR_BUFFERS);
    }

    static RocksEngine open(Path folder, ChunkPool pool) throws IOException {
        StoreFolder home = StoreFolder.open(folder);
        long newest = home.newest();
        String damage = home.damageOf(newest);
        if (damage != null) {
            throw new DamagedStoreException(RocksDatabase.damaged(home.database(newest), damage), null);
        }
        RocksLibrary.load(home);
        RocksEngine engine = new RocksEngine(home, newest, pool);
        try {
            home.removeAllBut(engine.number);
            RocksTables.removeUnfinished(engine.folder);
            return engine;
        } catch (Throwable e) {
            engine.close();
            throw e;
        }
    }

    @Override
    public String place() {
        return "the folder " + folder;
    }

    @Override
    public Snapshot snapshot() {
        return writes.snapshot();
    }

    @Override
    public void write(Batch batch) {
        writes.write(batch);
    }

    @Override
    public void flush() {
        writes.flush();
    }

    @Override
    public long flushes() {
        return writes.flushes();
    }

    @Override
    public void reclaim(byte[] from, byte[] to) {
        tryReclaim(from, to);
    }

    @Override
    public boolean prepareReclaim() {
        boolean fits = reclaim.hasSpaceFor(writes.sizeBytes());
        if (fits) {
            flush();
        }
        return fits;
    }

    @Override
    public boolean tryReclaim(byte[] from, byte[] to) {
        try {
            return prepareReclaim() && reclaim.run(database.db(), from, to);
        } catch (RocksDBException e) {
            throw database.failed("compact", e);
        }
    }

    @Override
    public boolean finishReclaim() {
        try {
            return reclaim.removeDeletions(database.db());
        } catch (RocksDBException e) {
            throw database.failed("compact", e);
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
        try (Layers.State state = writes.snapshot()) {
            return database.sizeOf(from, to) + state.bufferedBytes(from, to);
        }
    }

    /** Does not count the files that a running rewrite creates or has replaced. */
    @Override
    public long sizeBytes() {
        return unflushedBytes() + database.property("rocksdb.live-sst-files-size");
    }

    @Override
    public long sizeInUseBytes() {
        return Math.min(sizeBytes(), unflushedBytes() + database.property("rocksdb.estimate-live-data-size"));
    }

    private long unflushedBytes() {
        return database.property("rocksdb.cur-size-all-mem-tables") + writes.sizeBytes();
    }

    /** Writes the new database under a temporary name, makes it durable, and renames it. */
    @Override
    public Engine replaceBy(Filling filling) throws IOException {
        home.removeUnfinished();
        return finish(filling);
    }

    private Engine finish(Filling filling) throws IOException {
        try (RocksEngine fresh = new RocksEngine(home, StoreFolder.UNFINISHED, pool)) {
            filling.into(fresh);
            fresh.flush();
        }
        home.adopt(number + 1);
        replaced = true;
        return new RocksEngine(home, number + 1, pool);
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
        return Optional.of(new RocksCapture(database.db(), writes, home, number));
    }

    /** Closes the database. Call {@link #flush} first to be sure that the last writes are durable. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        try (database) {
            writes.close();
        }
        if (replaced) {
            home.removeIfPossible(number);
        }
    }
}
