package io.jangada.rocksdb;

import io.jangada.api.DamagedStateException;
import io.jangada.api.internal.FolderTree;
import io.jangada.api.internal.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;

/**
 * Verifies the snapshots of one database by the checksums of RocksDB. A snapshot store computes its own checksums from
 * the bytes that it finds, so they would make a damaged file look intact. Thread-safe.
 */
final class RocksFileCheck {
    /** Each snapshot reads about this much of the tables that an earlier one has verified. */
    private static final long REPEATED_BYTES = 64L << 20;

    private final Path database;

    /** The verified tables, in the order of their last verification. */
    private final Set<String> verified = new LinkedHashSet<>();

    private volatile @Nullable DamagedStateException damage;

    RocksFileCheck(Path database) {
        this.database = database;
    }

    /** Verifies a checkpoint of the database. */
    synchronized void verifyCheckpoint(Path files) throws IOException {
        try {
            Set<String> tables = tablesIn(files);
            verified.retainAll(tables);
            verified.removeIf(name -> !isInSnapshot(files.resolve(name)));
            Iterator<String> oldest = verified.iterator();
            for (long bytes = 0; bytes < REPEATED_BYTES && oldest.hasNext(); oldest.remove()) {
                bytes += Files.size(files.resolve(oldest.next()));
            }
            tables.removeAll(verified);
            verify(files, tables);
            verified.addAll(tables);
        } catch (RocksDBException e) {
            IOException failure = RocksGeneration.failure("take a snapshot of", database, e);
            if (failure instanceof DamagedStateException found) {
                damage = found;
            }
            throw failure;
        }
    }

    /** Stops the node after a snapshot has found damage, so that an intact replica leads. */
    void requireUndamaged() {
        DamagedStateException found = damage;
        if (found != null) {
            throw new UncheckedIOException(found.getMessage(), found);
        }
    }

    /** Verifies all files of a restore. */
    static void verifyReceived(Path files) throws IOException {
        try {
            verify(files, tablesIn(files));
        } catch (RocksDBException e) {
            throw new IOException(
                    "Cannot restore the snapshot: its files are damaged or not from a RocksStateMachine ("
                            + e.getMessage()
                            + "). Use another backup, or replace this member and the one that took the snapshot",
                    e);
        }
    }

    /** The database and the checkpoint have one link each. A snapshot with a third one keeps its earlier checksums. */
    private static boolean isInSnapshot(Path table) {
        return PrivateFiles.links(table) > 2;
    }

    private static Set<String> tablesIn(Path files) throws IOException {
        return FolderTree.list(files).stream()
                .map(file -> String.valueOf(file.getFileName()))
                .filter(name -> name.endsWith(".sst"))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Verifies the manifest and these tables. Uses no shared cache, which could hide the content of the disk. */
    private static void verify(Path files, Set<String> tables) throws RocksDBException, IOException {
        try (Options few = new Options().setMaxOpenFiles(16).setMaxFileOpeningThreads(1);
                RocksDB db = RocksDB.openReadOnly(few, files.toString())) {
            // RocksDB takes some damage of the manifest for an interrupted write, and opens an earlier state.
            if (db.getLiveFilesMetaData().size() != tablesIn(files).size()) {
                String text = "the manifest does not list all tables";
                throw new RocksDBException(text, new Status(Status.Code.Corruption, Status.SubCode.None, text));
            }
            for (String name : tables) {
                try (SstFileReader reader = new SstFileReader(few)) {
                    reader.open(files.resolve(name).toString());
                    reader.verifyChecksum();
                }
            }
        }
    }
}
