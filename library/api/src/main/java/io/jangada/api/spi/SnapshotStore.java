package io.jangada.api.spi;

import io.jangada.api.DamagedStateException;
import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The snapshots of one node. Each is durable, complete and protected by checksums.
 *
 * <p>The <em>content</em> of a snapshot is the output of {@link StateSnapshot#writeTo}. For a snapshot of files, it is
 * a manifest of {@link SnapshotMeta#manifestBytes} bytes, followed by the files. {@link SnapshotMeta} has the length
 * and the fingerprint of the content.
 *
 * <ul>
 *   <li><strong>Threads</strong>: one thread at a time calls {@link #take}. Other threads may call {@link #read},
 *       {@link #stage} and {@link #open} at the same time.
 *   <li><strong>Memory</strong>: an implementation never holds a whole snapshot in memory.
 *   <li><strong>Errors</strong>: if {@link #take} or {@link #stage} throws an {@link IOException}, the previous
 *       snapshots are unchanged.
 *   <li><strong>Deletion</strong>: a snapshot is not deleted while it is being read.
 * </ul>
 */
public interface SnapshotStore extends AutoCloseable {
    /** Returns the newest intact snapshot, or empty. It was verified when the store was opened. Thread-safe. */
    Optional<SnapshotMeta> newest();

    /**
     * Returns the index, term and membership of a damaged snapshot, if the log starts after all intact snapshots and
     * these fields are readable. Otherwise returns empty. Length and fingerprint in the result have no meaning.
     */
    default Optional<SnapshotMeta> damaged() {
        return Optional.empty();
    }

    /** Returns the index of the newest snapshot that is known to be damaged; 0 if there is none. */
    default long newestDamagedIndex() {
        return damaged().map(SnapshotMeta::index).orElse(0L);
    }

    /** Returns whether the store has damaged files that the state machine may still use through hard links. */
    default boolean hasDamagedFiles() {
        return false;
    }

    /**
     * Checks that a state shares no damaged files with this store.
     *
     * @throws DamagedStateException if it shares at least one
     */
    default void requireUndamaged(StateSnapshot state) throws IOException {}

    /**
     * Writes a snapshot of this node's state and makes it durable: writes a temporary file, syncs and renames it, and
     * syncs the folder. Then deletes the oldest snapshots, except for the number to keep. The caller closes the state.
     *
     * @return the new snapshot with its length and fingerprint, or the existing one with the same index and term
     * @throws IOException if the state or the disk fails. It is safe to retry with the same state
     */
    SnapshotMeta take(long index, long term, MembershipAt membership, StateSnapshot state) throws IOException;

    /**
     * Returns at most {@code maxBytes} of the content, to send them to a follower. The result is empty at the end of
     * the content, or if the store does not have the snapshot.
     *
     * <p>If the snapshot cannot be read, the store discards it. {@link #take} can then write a new one, even with the
     * same index.
     */
    byte[] read(SnapshotMeta snapshot, long offset, int maxBytes) throws IOException;

    /**
     * The result of {@link #stage}.
     *
     * @param nextOffset the offset in the content from which the sender continues
     */
    record Staged(SnapshotOutcome outcome, long nextOffset) {}

    /**
     * Stores a piece of a snapshot that another node sends.
     *
     * <ul>
     *   <li>Only a piece that follows the stored ones is stored. The result always has the next offset, so repeated
     *       pieces do no harm.
     *   <li>The next offset skips files that the store already has from other snapshots.
     *   <li>A piece of another snapshot discards the pieces of the previous one.
     *   <li>After the last piece, the content is verified. If it matches the fingerprint, it becomes durable, as with
     *       {@link #take}, and the outcome is {@code INSTALLED}. Otherwise it is discarded, and the outcome is
     *       {@code REJECTED}.
     *   <li>If the store already has the snapshot, the outcome is {@code INSTALLED}.
     * </ul>
     *
     * @throws IOException if the disk fails. All pieces are discarded, and the sender may start again
     */
    Staged stage(SnapshotRequest piece) throws IOException;

    /**
     * Returns the output of {@link StateSnapshot#writeTo}, to restore a state from it. The content is verified while it
     * is read. The caller closes the stream.
     */
    InputStream open(SnapshotMeta snapshot) throws IOException;

    /**
     * Returns the files of a snapshot with {@link SnapshotMeta#inFiles}, to restore a state from them. They are
     * verified, and exist until the caller closes the result.
     */
    default HeldFiles openFiles(SnapshotMeta snapshot) throws IOException {
        throw new IOException("Cannot open the snapshot at index " + snapshot.index()
                + ": this store does not support snapshots of files");
    }

    /**
     * Returns the folder in which the node creates temporary folders for its state machine. A crash can leave them,
     * with names of the form {@code jangada-state-*.tmp}. If the result is empty, the node uses {@code java.io.tmpdir}.
     */
    default Optional<Path> workFolder() {
        return Optional.empty();
    }

    /** The files of a snapshot. They are not deleted before this object is closed. */
    interface HeldFiles extends AutoCloseable {
        List<StateFile> files();

        @Override
        void close();
    }

    @Override
    void close() throws IOException;
}
