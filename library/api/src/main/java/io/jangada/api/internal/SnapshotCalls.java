package io.jangada.api.internal;

import static java.util.Objects.requireNonNull;

import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.spi.DiskFullException;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.core.model.SnapshotMeta;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The calls that pass snapshots between a state machine and a store.
 *
 * <p>The thread holds this object during a call. {@code SnapshotFolder.write} is static, has no argument from the node,
 * and must run its action at once in the node's data folder, so {@link FolderState} has no other way to find it.
 *
 * @param home the parent of temporary folders
 * @param shares see {@link StateMachine#sharesSnapshotFiles}
 */
public record SnapshotCalls(Path home, boolean shares) {
    private static final String PREFIX = "jangada-state-";
    private static final SnapshotCalls OUTSIDE =
            new SnapshotCalls(Path.of(System.getProperty("java.io.tmpdir")), false);
    private static final ThreadLocal<SnapshotCalls> CURRENT = ThreadLocal.withInitial(() -> OUTSIDE);

    static SnapshotCalls current() {
        return CURRENT.get();
    }

    private static SnapshotCalls enter(StateMachine<?> machine, SnapshotStore store) {
        CURRENT.set(new SnapshotCalls(store.workFolder().orElse(OUTSIDE.home), machine.sharesSnapshotFiles()));
        return current();
    }

    Path newFolder() throws IOException {
        return PrivateFiles.createFolder(home.resolve(PREFIX + UUID.randomUUID() + ".tmp"))
                .toRealPath();
    }

    /** Returns whether a temporary folder can have this name. */
    public static boolean isWorkFolder(String name) {
        return name.startsWith(PREFIX) && name.matches(PREFIX + "[0-9a-f-]{36}[.]tmp");
    }

    /** Calls {@link StateMachine#snapshot}. */
    public static Optional<StateSnapshot> snapshot(StateMachine<?> machine, SnapshotStore store) {
        enter(machine, store);
        try {
            return requireNonNull(machine.snapshot(), "The result is null. Return an Optional");
        } finally {
            CURRENT.remove();
        }
    }

    /** Calls {@link StateSnapshot#isFrozen}. An exception counts as false, which is safe for every snapshot. */
    public static boolean isFrozen(StateSnapshot state) {
        try {
            return state.isFrozen();
        } catch (Throwable e) {
            return false;
        }
    }

    /** Passes a snapshot of the store to the state machine. Returns the first four bytes of a stream, or else 0. */
    public static int restore(StateMachine<?> machine, SnapshotStore store, SnapshotMeta at) throws IOException {
        if (at.inFiles()) {
            try (SnapshotStore.HeldFiles state = store.openFiles(at)) {
                restoreFiles(machine, store, at.index(), at.term(), state.files());
                return 0;
            }
        }
        try (InputStream opened = store.open(at)) {
            InputStream state = opened.markSupported() ? opened : new BufferedInputStream(opened);
            state.mark(Integer.BYTES);
            byte[] magic = state.readNBytes(Integer.BYTES);
            state.reset();
            machine.restore(at.index(), at.term(), state);
            return magic.length < Integer.BYTES ? 0 : ByteBuffer.wrap(magic).getInt();
        }
    }

    /** Calls {@link StateMachine#restoreFiles}. Unless it shares files, the state machine sees no path in the store. */
    public static void restoreFiles(
            StateMachine<?> machine, SnapshotStore store, long index, long term, List<StateFile> files)
            throws IOException {
        SnapshotCalls call = enter(machine, store);
        Path copies = null;
        try {
            List<StateFile> given = new ArrayList<>();
            for (StateFile file : files) {
                if (call.shares || file.path().isEmpty()) {
                    given.add(file);
                } else {
                    copies = copies == null ? SpaceWait.repeat(call::newFolder, full -> true) : copies;
                    given.add(new CopyOnDemand(file, copies.resolve(Integer.toString(given.size()))));
                }
            }
            machine.restoreFiles(index, term, given);
        } finally {
            CURRENT.remove();
            if (copies != null) {
                FolderTree.deleteIfPossible(copies);
            }
        }
    }

    private record CopyOnDemand(StateFile file, Path copy) implements StateFile {
        @Override
        public String name() {
            return file.name();
        }

        @Override
        public long sizeBytes() throws IOException {
            return file.sizeBytes();
        }

        @Override
        public InputStream open() throws IOException {
            return file.open();
        }

        @Override
        public synchronized Optional<Path> path() {
            try {
                return Optional.of(Files.exists(copy) ? copy : SpaceWait.repeat(this::newCopy, full -> true));
            } catch (IOException e) {
                throw new UncheckedIOException(FileErrors.explained("Cannot copy " + name() + " to " + copy, e), e);
            }
        }

        private Path newCopy() throws IOException {
            // An attempt that must fail would take the last space from the log.
            long usable = FileErrors.nearestExisting(copy).toFile().getUsableSpace();
            if (usable > 0 && usable < sizeBytes()) {
                throw new DiskFullException("only " + usable + " bytes are free");
            }
            try {
                PrivateFiles.linkOrCopy(file, copy, false);
                DurableFiles.syncFile(copy);
                return copy;
            } catch (IOException e) {
                FolderTree.deleteIfPossible(copy);
                throw e;
            }
        }
    }
}
