package io.jangada;

import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.FolderState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Snapshots for a state machine that can save itself to a folder, such as a database.
 *
 * <pre>{@code
 * public Optional<StateSnapshot> snapshot() {
 *     return Optional.of(SnapshotFolder.write(folder -> database.backUpTo(folder)));
 * }
 *
 * public void restoreFiles(long index, long term, List<StateFile> files) throws IOException {
 *     SnapshotFolder.read(files, folder -> database.restoreFrom(folder));
 * }
 * }</pre>
 *
 * <p>A snapshot keeps the names and contents of all files and subfolders, but no permissions or times. A symbolic link
 * is stored as its target. In these two methods of a state machine, the folder is inside the node's data folder.
 */
public final class SnapshotFolder {
    /** Code that writes or reads a folder. The folder is deleted when it returns. */
    @FunctionalInterface
    public interface Action {
        void run(Path folder) throws Exception;
    }

    private SnapshotFolder() {}

    /**
     * Calls the action with an empty folder, and returns a snapshot that owns its content. The action must close its
     * files.
     *
     * @throws UncheckedIOException if the action or the disk fails
     */
    public static StateSnapshot write(Action action) {
        try {
            return FolderState.write(action::run);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /**
     * Calls the action with a copy of a folder that {@link #write} has saved. The action may change or move it.
     *
     * @param files the argument of {@link StateMachine#restoreFiles}
     * @throws IOException if the action or the disk fails, or if the files are another kind of snapshot
     */
    public static void read(List<StateFile> files, Action action) throws IOException {
        FolderState.read(files, action::run);
    }
}
