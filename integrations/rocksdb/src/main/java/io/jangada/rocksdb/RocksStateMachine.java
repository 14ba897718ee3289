package io.jangada.rocksdb;

import io.jangada.api.Queryable;
import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.FolderTree;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.core.model.LogPosition;
import io.jangada.session.DurableStateMachine;
import io.jangada.storage.device.RealDisk;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;

/**
 * The durable state machine of one group, from {@link RocksStore#open(GroupId, RocksLogic)}. It stores its position and
 * its sessions atomically with the data, and its snapshots link its files. Close it after its node.
 *
 * @param <R> the result of a command
 */
public final class RocksStateMachine<R extends @Nullable Object>
        implements DurableStateMachine<R>, Queryable, Closeable {
    private final Path folder;
    private final Options options;
    private final RocksMemory memory;
    private final RocksLogic<R> logic;
    private final Runnable afterClose;

    /** The name of the current database in the folder. */
    private long generation;

    /** Null after the close. */
    private @Nullable RocksGeneration current;

    private LogPosition position;

    private interface Step {
        void run(RocksGeneration fresh) throws IOException;
    }

    RocksStateMachine(Path folder, Options options, RocksMemory memory, RocksLogic<R> logic, Runnable afterClose)
            throws IOException {
        this.folder = PrivateFiles.createFolders(folder);
        this.options = options;
        this.memory = memory;
        this.logic = logic;
        this.afterClose = afterClose;
        List<Path> content = FolderTree.list(folder);
        for (Path each : content) {
            String name = String.valueOf(each.getFileName());
            generation = Math.max(generation, name.matches("\\d{1,18}") ? Long.parseLong(name) : 0);
        }
        for (Path each : content) {
            // A crash can leave a snapshot, an incomplete restore, or the database that a restore has replaced.
            if (!each.equals(database()) && String.valueOf(each.getFileName()).matches("\\d+|.*\\.tmp")) {
                FolderTree.delete(each);
            }
        }
        RocksGeneration opened = RocksGeneration.open(database(), options, memory);
        try {
            position = opened.position();
        } catch (IOException | RuntimeException e) {
            opened.close();
            throw e;
        }
        current = opened;
    }

    private Path database() {
        return folder.resolve(Long.toString(generation));
    }

    private RocksGeneration data() {
        RocksGeneration open = current;
        if (open == null) {
            throw new IllegalStateException(
                    "Cannot use the state machine in " + folder + ": it is closed. Close its node first");
        }
        open.files.requireUndamaged();
        return open;
    }

    private synchronized <T> T with(boolean writable, Function<RocksBatch, T> action) {
        RocksBatch batch = new RocksBatch(data(), writable);
        try {
            return action.apply(batch);
        } finally {
            batch.end();
        }
    }

    @Override
    public R apply(long index, long term, byte[] command) {
        return with(true, batch -> logic.apply(command, batch));
    }

    @Override
    public byte[] query(byte[] query) {
        return read(batch -> logic.query(query, batch));
    }

    /** Reads the data. For a consistent result, call this in {@link io.jangada.api.RaftNode#read}. */
    public <T extends @Nullable Object> T read(Function<RocksBatch, T> query) {
        return with(false, query);
    }

    @Override
    public synchronized Optional<StateSnapshot> stateForDigest() {
        return Optional.of(data().views.open());
    }

    /** Returns a constant, so that members with different logic are compared. */
    @Override
    public int digestFormat() {
        return RocksViews.FORMAT;
    }

    @Override
    public int stateMachineVersion() {
        return logic.stateMachineVersion();
    }

    @Override
    public boolean sharesSnapshotFiles() {
        return true;
    }

    @Override
    public void validateProposal(byte[] command) throws Exception {
        logic.validateProposal(command);
    }

    @Override
    public boolean freesSpace(byte[] command) {
        return logic.freesSpace(command);
    }

    @Override
    public synchronized long lastApplied() {
        return position.index();
    }

    @Override
    public synchronized long lastAppliedTerm() {
        return position.term();
    }

    @Override
    public synchronized Map<String, byte[]> storedSessions() {
        return data().sessions();
    }

    @Override
    public synchronized void commit(long index, long term, Map<String, byte[]> written, Set<String> deleted)
            throws IOException {
        data().commit(index, term, written, deleted);
        position = new LogPosition(index, term);
    }

    /**
     * Commands wait until the memory table is on the disk. Damage stops the node; any other failure ends only this
     * snapshot.
     */
    @Override
    public synchronized Optional<StateSnapshot> snapshot() {
        Linked snapshot =
                new Linked(folder.resolve("snapshot-" + UUID.randomUUID() + RocksStore.TEMPORARY), data().files);
        try {
            data().checkpoint(snapshot.files);
        } catch (IOException e) {
            snapshot.failure = e;
        }
        return Optional.of(snapshot);
    }

    private static final class Linked implements StateSnapshot {
        private final Path files;
        private final RocksFileCheck check;
        private @Nullable IOException failure;

        Linked(Path files, RocksFileCheck check) {
            this.check = check;
            this.files = files;
        }

        @Override
        public boolean isFrozen() {
            return true;
        }

        @Override
        public List<StateFile> files() throws IOException {
            if (failure != null) {
                throw failure;
            }
            check.verifyCheckpoint(files);
            return FolderTree.list(files).stream()
                    .map(file -> StateFile.at(file).withoutDigest())
                    .toList();
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            throw new IOException(
                    "Cannot write a snapshot of RocksDB as a stream. Use a snapshot store that supports files");
        }

        @Override
        public void close() {
            // The next start deletes the rest.
            FolderTree.deleteIfPossible(files);
        }
    }

    @Override
    public void restore(long index, long term, InputStream state, Map<String, byte[]> sessions) throws IOException {
        replace(List.of(), fresh -> RocksStream.read(state, fresh), new LogPosition(index, term), sessions);
    }

    @Override
    public void restoreFiles(long index, long term, List<StateFile> files, Map<String, byte[]> sessions)
            throws IOException {
        Step check = fresh -> {
            if (fresh.position().index() == 0) {
                throw new IOException("Cannot restore the snapshot: its files are not from a RocksStateMachine");
            }
        };
        replace(files, check, new LogPosition(index, term), sessions);
    }

    /** Builds a database next to the current one. One rename then makes it the current one. */
    private synchronized void replace(List<StateFile> files, Step filling, LogPosition at, Map<String, byte[]> sessions)
            throws IOException {
        RocksGeneration old = data();
        Path staged = folder.resolve("restore" + RocksStore.TEMPORARY);
        try {
            FolderTree.delete(staged);
            PrivateFiles.createFolder(staged);
            for (StateFile file : files) {
                // RocksDB never modifies a table.
                PrivateFiles.linkOrCopy(
                        file, staged.resolve(file.name()), file.name().endsWith(".sst"));
                DurableFiles.syncFile(staged.resolve(file.name()));
            }
            if (!files.isEmpty()) {
                RocksFileCheck.verifyReceived(staged);
            }
            try (RocksGeneration fresh = RocksGeneration.open(staged, options, memory)) {
                filling.run(fresh);
                fresh.commit(at.index(), at.term(), sessions, fresh.sessions().keySet());
                fresh.flush();
            }
            RealDisk.syncFolder(staged);
            generation++;
            DurableFiles.rename(staged, database());
        } finally {
            FolderTree.delete(staged);
        }
        current = null;
        old.close();
        current = RocksGeneration.open(database(), options, memory);
        position = at;
        FolderTree.deleteIfPossible(old.folder);
    }

    /** Waits for a call in progress, and closes the database. Changes after the last commit are discarded. */
    @Override
    public synchronized void close() {
        if (current != null) {
            current.close();
            current = null;
        }
        afterClose.run();
    }
}
