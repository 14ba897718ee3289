package io.jangada.kv.engine;

import io.jangada.api.StateFile;
import io.jangada.api.internal.NativeCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * An engine on RocksDB. The database has its own subfolder in the folder of the store ({@link StoreFolder}) and locks
 * it.
 */
public final class RocksEngine implements Engine {
    private final StoreFolder home;
    private final DiskWait space;
    private final long number;
    private final Path folder;
    private final RocksReclaim reclaim;
    private final RocksDatabase database;
    private boolean replaced;
    private boolean closed;

    private RocksEngine(StoreFolder home, DiskWait space, long number, Path folder) throws IOException {
        this.space = space;
        this.home = home;
        this.number = number;
        this.folder = folder;
        this.database = RocksDatabase.open(home, folder, space);
        this.reclaim = new RocksReclaim(database, folder);
    }

    /** Loads the native library early. If that fails, {@link #open} tries again and reports the reason. */
    public static void preload() {
        try {
            NativeCode.load("RocksDB", RocksEngine::loadLibrary);
        } catch (IOException e) {
            // The folder of the store may allow it.
        }
    }

    /** All steps need the lock of {@link NativeCode}: RocksDB's own wait fails after an interrupt or a timeout. */
    private static void loadLibrary(Path folder) throws IOException {
        Path installed = InstalledLibrary.find();
        if (installed != null) {
            try {
                RocksDB.loadLibrary(List.of(installed.toString()));
                return;
            } catch (UnsatisfiedLinkError e) {
                // The installation may be mounted noexec.
            }
        }
        NativeLibraryLoader.getInstance().loadLibrary(folder.toString());
        RocksDB.loadLibrary();
    }

    /** Opens the store in this folder and creates the folder if necessary. */
    public static RocksEngine open(Path folder) throws IOException {
        StoreFolder home = StoreFolder.open(folder);
        long newest = home.newest();
        String damage = home.damageOf(newest);
        if (damage != null) {
            throw new DamagedStoreException(RocksDatabase.damaged(home.database(newest), damage), null);
        }
        NativeCode.load("RocksDB", RocksEngine::loadLibrary, folder);
        RocksEngine engine = new RocksEngine(home, new DiskWait(folder), newest, home.database(newest));
        try {
            home.removeAllBut(engine.number);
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
        return database.snapshot();
    }

    @Override
    public void write(Batch batch) {
        database.write(batch);
    }

    @Override
    public void flush() {
        database.flush();
    }

    @Override
    public void reclaim(byte[] from, byte[] to) {
        tryReclaim(from, to);
    }

    @Override
    public boolean prepareReclaim() {
        boolean fits = reclaim.hasSpaceFor(unflushedBytes());
        if (fits) {
            flush();
        }
        return fits;
    }

    @Override
    public boolean tryReclaim(byte[] from, byte[] to) {
        try {
            return prepareReclaim() && reclaim.run(from, to);
        } catch (RocksDBException e) {
            throw database.failed("compact", e);
        }
    }

    @Override
    public boolean tryReclaimAll() {
        reclaim.wantAll();
        return Engine.super.tryReclaimAll();
    }

    @Override
    public boolean finishReclaim() {
        try {
            return reclaim.finish();
        } catch (RocksDBException | IOException e) {
            throw database.failed("compact", e);
        }
    }

    @Override
    public void endReclaiming() {
        reclaim.end();
    }

    @Override
    public void endWaiting() {
        space.end();
    }

    @Override
    public long usableBytes() {
        return reclaim.usableBytes();
    }

    /** Does not count the files that a running rewrite creates or has replaced. */
    @Override
    public long sizeBytes() {
        return unflushedBytes()
                + database.property("rocksdb.live-sst-files-size")
                + database.property("rocksdb.live-blob-file-size");
    }

    @Override
    public long sizeInUseBytes() {
        return Math.min(sizeBytes(), unflushedBytes() + database.property("rocksdb.estimate-live-data-size"));
    }

    private long unflushedBytes() {
        return database.property("rocksdb.cur-size-all-mem-tables");
    }

    /** Writes the new database under a temporary name, makes it durable, and renames it. */
    @Override
    public Engine replaceBy(Filling filling) throws IOException {
        return replaceBy(List.of(), filling);
    }

    private Engine finish(Path unfinished, Filling filling) throws IOException {
        try (RocksEngine fresh = new RocksEngine(home, space, number + 1, unfinished)) {
            filling.into(fresh);
            fresh.flush();
        }
        home.adopt(unfinished, number + 1);
        replaced = true;
        return new RocksEngine(home, space, number + 1, home.database(number + 1));
    }

    /** Links tables instead of copying them where the file system allows it: RocksDB never modifies a table. */
    @Override
    public Engine replaceBy(List<StateFile> files, Filling lastTouches) throws IOException {
        Path unfinished = home.createUnfinished(files);
        for (StateFile file : files) {
            try {
                if (StoreFolder.isImmutable(file.name())) {
                    RocksCapture.verify(unfinished.resolve(file.name()));
                }
            } catch (RocksDBException | DamagedStoreException e) {
                throw new IOException(
                        "cannot restore the snapshot: its file " + file.name() + " is damaged (" + e.getMessage()
                                + "). Replace this member and the one that took the snapshot",
                        e);
            }
        }
        return finish(unfinished, lastTouches);
    }

    @Override
    public Optional<Capture> capture() {
        return Optional.of(new RocksCapture(database, home, folder));
    }

    /** Closes the database. Call {@link #flush} first to be sure that the last writes are durable. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        database.close();
        if (replaced) {
            home.removeIfPossible(number);
        }
    }
}
