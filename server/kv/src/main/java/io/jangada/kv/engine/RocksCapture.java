package io.jangada.kv.engine;

import static java.util.Objects.requireNonNull;

import io.jangada.api.DamagedStateException;
import io.jangada.api.StateFile;
import io.jangada.api.internal.FolderTree;
import io.jangada.api.internal.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * The state of a database at one moment, as files: tables, which are linked and not copied, and the small files that
 * describe them.
 *
 * <p>At that moment, the memory table is only set aside, so writing continues at once. Another thread waits for its
 * flush and links the files, before a later batch can reach them.
 */
final class RocksCapture implements Engine.Capture {
    private static final String MANIFEST = "MANIFEST-";
    private static final String CURRENT = "CURRENT";
    /** RocksDB's Java API cannot wait for a flush without starting another one. */
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Counts all errors since the database was opened, also those from which it has recovered. */
    private static final String ERRORS = "rocksdb.background-errors";

    private final long earlierErrors;
    private final RocksDatabase owner;
    private final RocksDB db;
    private final Path folder;
    private final StoreFolder home;
    private final List<StateFile> files = new ArrayList<>();
    private final CompletableFuture<Void> collected;
    private @Nullable Exception failure;
    /** The names of the files with checksums that may be in no earlier snapshot. */
    private final List<String> newFiles = new ArrayList<>();

    private @Nullable Options options;
    /** The folder of the collected files; null if it could not be created. */
    private @Nullable Path links;

    private @Nullable RocksDB captured;

    /** Captures the database in this folder. Does not wait for the disk. */
    RocksCapture(RocksDatabase database, StoreFolder home, Path folder) {
        this.owner = database;
        this.db = database.db();
        this.folder = folder;
        this.home = home;
        this.earlierErrors = database.property(ERRORS);
        this.collected = database.flushAndRun(this::collect);
    }

    /** A failure ends only this capture, not the writes. */
    private void collect() {
        try {
            Path gathered = home.emptyCapture();
            links = gathered;
            awaitFlush();
            db.disableFileDeletions();
            try {
                RocksDB.LiveFiles live = db.getLiveFiles(false);
                // When RocksDB recovers from a full disk, it flushes the later batches too.
                requireNoError();
                for (String name : live.files) {
                    files.add(StateFile.at(capture(name.substring(1), live.manifestFileSize, gathered))
                            .withoutDigest());
                }
            } finally {
                db.enableFileDeletions();
            }
        } catch (RocksDBException | IOException | RuntimeException e) {
            failure = e;
        }
    }

    @Override
    public List<StateFile> files() throws IOException {
        collected.join();
        if (failure != null) {
            throw new IOException(
                    "cannot collect the files of the key-value store in " + folder + ": " + failure.getMessage(),
                    failure);
        }
        for (String name : newFiles) {
            requireIntact(name);
        }
        owner.verifiedFiles = files.stream().map(StateFile::name).collect(Collectors.toSet());
        return List.copyOf(files);
    }

    private void awaitFlush() throws RocksDBException, IOException {
        while (db.getLongProperty("rocksdb.num-immutable-mem-table") > 0) {
            requireNoError();
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private void requireNoError() throws RocksDBException, IOException {
        if (db.getLongProperty(ERRORS) > earlierErrors) {
            throw new IOException("a write to its files has failed");
        }
    }

    private Path capture(String name, long manifestBytes, Path gathered) throws IOException {
        Path source = folder.resolve(name);
        Path target = gathered.resolve(name);
        if (StoreFolder.isImmutable(name)) {
            // A link alone can be from a copy of the folder.
            if (!owner.verifiedFiles.contains(name) || PrivateFiles.links(source) <= 1) {
                newFiles.add(name);
            }
            PrivateFiles.linkOrCopy(StateFile.at(source), target, true);
        } else if (name.startsWith(MANIFEST)) {
            newFiles.add(name);
            // RocksDB appends to this file meanwhile. Only the beginning describes the captured tables.
            try (InputStream in = Files.newInputStream(source)) {
                PrivateFiles.write(target, in.readNBytes(Math.toIntExact(manifestBytes)));
            }
            PrivateFiles.write(gathered.resolve(CURRENT), (name + "\n").getBytes(StandardCharsets.US_ASCII));
        } else if (!name.equals(CURRENT)) {
            Files.copy(source, target);
        }
        // A snapshot links to this file. RocksDB has created it with the umask of the process.
        PrivateFiles.restrict(target);
        return target;
    }

    /**
     * Checks a table that is in no earlier snapshot. A snapshot has its own checksums: without this check, a table that
     * was damaged before would look intact in the snapshot and be sent to other members.
     */
    private void requireIntact(String name) throws IOException {
        Path table = folder.resolve(name);
        try {
            if (name.startsWith(MANIFEST)) {
                openCaptured();
            } else {
                verify(requireNonNull(links).resolve(name));
            }
        } catch (RocksDBException | DamagedStoreException e) {
            if (e instanceof RocksDBException rocks && !RocksDatabase.isDamage(rocks)) {
                throw new IOException(
                        "cannot read the file " + table + " of the key-value store: " + e.getMessage(), e);
            }
            home.markDamaged(folder, String.valueOf(e.getMessage()));
            throw new DamagedStateException(
                    "the file " + table + " of the key-value store is damaged (" + e.getMessage()
                            + "), so no snapshot can be taken. Restart this node: it then rebuilds its state from its"
                            + " own snapshot and log, or gets it from another member");
        }
    }

    /** Verifies a table or a file of values by its own checksums. */
    static void verify(Path file) throws RocksDBException, IOException {
        if (file.toString().endsWith(BlobFile.SUFFIX)) {
            BlobFile.read(file, key -> {});
            return;
        }
        try (Options few = new Options();
                SstFileReader reader = new SstFileReader(few)) {
            reader.open(file.toString());
            reader.verifyChecksum();
        }
    }

    private RocksDB openCaptured() throws RocksDBException {
        RocksDB database = captured;
        if (database == null) {
            Options few = new Options().setMaxOpenFiles(16);
            options = few;
            database = RocksDB.openReadOnly(few, requireNonNull(links).toString());
            captured = database;
        }
        return database;
    }

    @Override
    public byte @Nullable [] get(byte[] key) throws IOException {
        try {
            return openCaptured().get(key);
        } catch (RocksDBException e) {
            throw new IOException("cannot read the snapshot's files in " + links + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        collected.join();
        RocksDB database = captured;
        if (database != null) {
            database.close();
        }
        Options few = options;
        if (few != null) {
            few.close();
        }
        if (links != null) {
            FolderTree.deleteIfPossible(links);
        }
    }
}
