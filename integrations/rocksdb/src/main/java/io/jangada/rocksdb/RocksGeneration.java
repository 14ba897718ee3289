package io.jangada.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.api.DamagedStateException;
import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.core.model.LogPosition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatchWithIndex;
import org.rocksdb.WriteOptions;

/**
 * One open database with its uncommitted changes. A restore replaces it by the next one. Only {@link #freeMemory} is
 * thread-safe.
 *
 * <p>The write-ahead log is off, because the Raft log has all commands. Data, sessions and position share one column
 * family, whose memory tables reach the disk in order. So after a crash, the database has the state of some commit.
 */
final class RocksGeneration implements AutoCloseable {
    /** The first byte of each key. */
    static final byte SESSIONS = 1;

    static final byte DATA = 2;

    /** Its value is the format (1 byte), the index and the term. */
    private static final byte[] POSITION = {0};

    private static final byte FORMAT = 1;
    private static final int POSITION_BYTES = 1 + 2 * Long.BYTES;

    /** A cleared batch keeps its buffer, so a larger one is replaced. */
    private static final int KEPT_BATCH_BYTES = 16 << 10;

    final Path folder;
    final RocksFileCheck files;
    private final RocksMemory memory;
    final RocksViews views;
    private final RocksDB db;
    private final ReadOptions reads = new ReadOptions();
    private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
    private WriteBatchWithIndex changes = new WriteBatchWithIndex(true);
    private long changedBytes;

    private RocksGeneration(Path folder, RocksDB db, RocksMemory memory) {
        this.files = new RocksFileCheck(folder);
        this.memory = memory;
        this.folder = folder;
        this.db = db;
        this.views = new RocksViews(db);
    }

    static RocksGeneration open(Path folder, Options options, RocksMemory memory) throws IOException {
        try {
            return new RocksGeneration(
                    folder,
                    RocksDB.open(options, PrivateFiles.createFolders(folder).toString()),
                    memory);
        } catch (RocksDBException e) {
            throw failure("open", folder, e);
        }
    }

    static IOException failure(String action, Path folder, RocksDBException cause) {
        String text = "Cannot " + action + " the database in " + folder + ": " + cause.getMessage();
        boolean damaged =
                cause.getStatus() != null && cause.getStatus().getCode() == org.rocksdb.Status.Code.Corruption;
        IOException failure = damaged
                ? new DamagedStateException(text
                        + ". It is damaged. If the group has an intact replica, stop this node and delete "
                        + folder.getParent() + ": the next start rebuilds it. Otherwise keep the folder, because the"
                        + " snapshots share its files, and start a new group from a backup")
                : new IOException(FileErrors.explained(text, cause));
        failure.initCause(cause);
        return failure;
    }

    static byte[] key(byte section, byte[] key) {
        return ByteBuffer.allocate(1 + key.length).put(section).put(key).array();
    }

    byte @Nullable [] get(byte[] key) {
        try {
            return changes.getFromBatchAndDB(db, reads, key);
        } catch (RocksDBException e) {
            throw new UncheckedIOException(failure("read", folder, e));
        }
    }

    /** A value of null deletes the key. */
    void set(byte[] key, byte @Nullable [] value) {
        changedBytes += key.length + (value == null ? 0 : value.length);
        try {
            if (value == null) {
                changes.delete(key);
            } else {
                changes.put(key, value);
            }
        } catch (RocksDBException e) {
            throw new UncheckedIOException(failure("change", folder, e));
        }
    }

    /** Returns entries of a section, without the first byte of their keys. */
    List<Map.Entry<byte[], byte[]>> scan(byte section, byte[] from, int limit) {
        List<Map.Entry<byte[], byte[]>> found = new ArrayList<>();
        try (RocksIterator stored = db.newIterator(reads);
                RocksIterator all = changes.newIteratorWithBase(stored)) {
            for (all.seek(key(section, from)); all.isValid() && found.size() < limit; all.next()) {
                byte[] key = all.key();
                if (key[0] != section) {
                    break;
                }
                found.add(Map.entry(Arrays.copyOfRange(key, 1, key.length), all.value()));
            }
            all.status();
        } catch (RocksDBException e) {
            throw new UncheckedIOException(failure("read", folder, e));
        }
        return found;
    }

    /** Returns the position of the last commit; index 0 in an empty database. */
    LogPosition position() throws IOException {
        byte[] stored = get(POSITION);
        if (stored == null && db.getLatestSequenceNumber() == 0) {
            return new LogPosition(0, 0);
        }
        if (stored == null || stored.length != POSITION_BYTES || stored[0] != FORMAT) {
            throw new IOException(
                    "Cannot use the database in " + folder + ": another program or a newer release has written it");
        }
        ByteBuffer fields = ByteBuffer.wrap(stored, 1, 2 * Long.BYTES);
        return new LogPosition(fields.getLong(), fields.getLong());
    }

    /** Writes the changes, the records of the sessions and the position in one atomic step. */
    void commit(long index, long term, Map<String, byte[]> written, Set<String> deleted) throws IOException {
        deleted.forEach(name -> set(key(SESSIONS, name.getBytes(UTF_8)), null));
        written.forEach((name, value) -> set(key(SESSIONS, name.getBytes(UTF_8)), value));
        set(
                POSITION,
                ByteBuffer.allocate(POSITION_BYTES)
                        .put(FORMAT)
                        .putLong(index)
                        .putLong(term)
                        .array());
        try {
            db.write(unlogged, changes);
            changes.clear();
            if (changedBytes > KEPT_BATCH_BYTES) {
                changes.close();
                changes = new WriteBatchWithIndex(true);
            }
            changedBytes = 0;
            memory.charge(this, db.getLongProperty("rocksdb.cur-size-active-mem-table"));
        } catch (RocksDBException e) {
            throw failure("write to", folder, e);
        }
    }

    Map<String, byte[]> sessions() {
        Map<String, byte[]> records = new HashMap<>();
        scan(SESSIONS, new byte[0], Integer.MAX_VALUE)
                .forEach(each -> records.put(new String(each.getKey(), UTF_8), each.getValue()));
        return records;
    }

    /** Makes all commits durable. */
    void flush() throws IOException {
        try (FlushOptions wait = new FlushOptions().setWaitForFlush(true)) {
            db.flush(wait);
        } catch (RocksDBException e) {
            throw failure("flush", folder, e);
        }
    }

    /** Starts to flush the memory table, unless the database is closed. */
    synchronized void freeMemory(boolean waits) {
        try (FlushOptions flush = new FlushOptions().setWaitForFlush(waits).setAllowWriteStall(true)) {
            if (db.isOwningHandle()) {
                db.flush(flush);
            }
        } catch (RocksDBException e) {
            return; // The caller can be another group. RocksDB fails the next write of this one.
        }
    }

    /** Flushes the commits, and links the files into a new folder. */
    void checkpoint(Path target) throws IOException {
        try (Checkpoint checkpoint = Checkpoint.create(db)) {
            checkpoint.createCheckpoint(target.toString());
        } catch (RocksDBException e) {
            throw failure("take a snapshot of", folder, e);
        }
    }

    /** Discards the changes. RocksDB flushes the commits. */
    @Override
    public synchronized void close() {
        memory.release(this);
        changes.close();
        views.closeAll();
        db.close();
        unlogged.close();
        reads.close();
    }
}
