package io.jangada.api;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;

/**
 * The state of a {@link StateMachine} at one log index.
 *
 * <p>There are two kinds:
 *
 * <ul>
 *   <li>A <em>stream</em>, which {@link #writeTo} writes. This is simple and right for small states.
 *   <li><em>Files</em>, which {@link #files} returns. This is for large states on disk: the node sends a follower only
 *       the files that it lacks. {@code io.jangada.SnapshotFolder} creates them from a folder.
 * </ul>
 *
 * <p>The node reads and closes a snapshot on the thread of the state machine, before the next command or query. So
 * these methods may use the live state. To let commands continue meanwhile, see {@link #isFrozen}.
 *
 * <p>If a method throws an exception, the node logs it, continues without this snapshot, and takes another one later.
 */
public interface StateSnapshot extends AutoCloseable {
    /** Returns a snapshot that writes a copy of these bytes. {@link StateMachine#restore} gets them as a stream. */
    static StateSnapshot of(byte[] state) {
        byte[] copy = requireNonNull(state, "state").clone();
        return new StateSnapshot() {
            @Override
            public boolean isFrozen() {
                return true;
            }

            @Override
            public void writeTo(OutputStream out) throws IOException {
                out.write(copy);
            }

            @Override
            public void close() {}
        };
    }

    /**
     * Returns whether this snapshot is independent of all later calls of the state machine, including {@code restore}.
     * A copy, an immutable structure and a snapshot of a storage engine are. The node then reads and closes it on
     * another thread, while commands continue. A wrapper returns the result of the snapshot that it wraps.
     *
     * <p>If this returns true for a snapshot that reads the live state, commands take effect twice after a restore.
     */
    default boolean isFrozen() {
        return false;
    }

    /**
     * Returns the whole state as files, or an empty list to write a stream instead. Called at most once. The files must
     * exist until {@link #close} and must not change. The node follows symbolic links.
     */
    default List<StateFile> files() throws IOException {
        return List.of();
    }

    /**
     * Writes the whole state as a stream. Called at most once, and only if {@link #files} has returned an empty list.
     *
     * <p>Equal states should write equal bytes on all nodes. A new leader can then continue an interrupted transfer.
     */
    void writeTo(OutputStream out) throws IOException;

    /** Releases the resources of this snapshot. Called once, even if the snapshot was not written. */
    @Override
    void close();
}
