package io.jangada.session;

import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A state machine with durable storage of its own, which also stores the session table of a
 * {@link SessionStateMachine}. Data and table then survive a crash together, so each command takes effect exactly once.
 *
 * <p>The table consists of <em>records</em>. A record has a key of at most 40 ASCII letters, digits and hyphens, and a
 * value. Store them apart from your data, for example in a table or column family of their own.
 *
 * <ul>
 *   <li>Changes of {@link #apply} must become durable only with the next {@link #commit}.
 *   <li>A commit must be atomic, but it need not be synced. After a crash, the storage may have the state of any
 *       earlier commit, and the node applies the entries after it again.
 *   <li>{@link #snapshot} needs only your data. The wrapper adds the table.
 *   <li>The arrays of the values are shared: do not modify them.
 * </ul>
 *
 * @param <R> the result of a command
 */
public interface DurableStateMachine<R extends @Nullable Object> extends StateMachine<R> {

    /** Returns the index of the last commit or restore in the storage; 0 if the storage is empty. */
    @Override
    long lastApplied();

    /** Returns all records in the storage. Called once, by the constructor of the {@link SessionStateMachine}. */
    Map<String, byte[]> storedSessions() throws IOException;

    /**
     * Stores atomically the changes of all entries since the previous commit, the index and the term, and the changes
     * of the records. Called instead of {@link #batchApplied(long, long)}. An exception stops the node.
     *
     * @param written the records to add or replace. Their number depends on the batch, not on the size of the table
     * @param deleted the keys of the records to delete, if they exist. None of them is in {@code written}
     */
    void commit(long index, long term, Map<String, byte[]> written, Set<String> deleted) throws IOException;

    /**
     * Replaces atomically the data, the index and the term, and all records. Called instead of {@link #restore(long,
     * long, InputStream)}, and with the same rules.
     */
    void restore(long index, long term, InputStream state, Map<String, byte[]> sessions) throws IOException;

    /**
     * Replaces atomically the data, the index and the term, and all records. Called instead of
     * {@link #restoreFiles(long, long, List)}, and with the same rules. Implement it if your snapshots have files.
     */
    default void restoreFiles(long index, long term, List<StateFile> files, Map<String, byte[]> sessions)
            throws IOException {
        throw new UnsupportedOperationException("Cannot restore the snapshot at index " + index + ": "
                + getClass().getName() + " does not implement restoreFiles() with sessions. Implement it together"
                + " with StateSnapshot.files()");
    }

    /** Commits without records. The node calls this method only if the state machine runs without sessions. */
    @Override
    default void batchApplied(long index, long term) {
        try {
            commit(index, term, Map.of(), Set.of());
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot commit the state at index " + index, e);
        }
    }

    /** Restores without records. The node calls this method only if the state machine runs without sessions. */
    @Override
    default void restore(long index, long term, InputStream state) throws IOException {
        restore(index, term, state, Map.of());
    }

    /** Restores without records. The node calls this method only if the state machine runs without sessions. */
    @Override
    default void restoreFiles(long index, long term, List<StateFile> files) throws IOException {
        restoreFiles(index, term, files, Map.of());
    }
}
