package io.jangada.kv.engine;

import io.jangada.api.StateFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The storage interface of a key-value store: an ordered map from bytes to bytes with atomic batches and snapshots.
 *
 * <p>After a crash, the engine has the state after some batch: all batches before it and none after it. At least the
 * batches before the last {@link #flush} survive. A caller that stores a log position in each batch can therefore
 * continue from there after a restart.
 *
 * <p>Thread-safe. An {@link EngineException} from a write or flush means that the disk cannot be trusted: do not retry.
 */
public interface Engine extends AutoCloseable {

    /** Returns where the data is, for error messages. */
    String place();

    /** Returns a snapshot of everything written so far. */
    Snapshot snapshot();

    /** Executes all changes of the batch atomically. Later snapshots contain them. */
    void write(Batch batch);

    /** Returns the size of a batch from which on it should be written in parts. */
    default long maxBatchBytes() {
        return 8L << 20;
    }

    /** Makes everything written so far durable. */
    void flush();

    /**
     * Tells the engine that most data from {@code from} to {@code to} was deleted, so that it can free the disk space.
     * This can take long.
     */
    void reclaim(byte[] from, byte[] to);

    /**
     * Frees the disk space of data that was deleted between {@code from} and {@code to}, as {@link #reclaim} does, if
     * there is enough space to write the new files first. This can take long.
     *
     * @return whether the space was freed; if not, the data is unchanged and the caller may try again later
     */
    default boolean tryReclaim(byte[] from, byte[] to) {
        reclaim(from, to);
        return true;
    }

    /** Frees the disk space of all deleted data as {@link #tryReclaim} does, whatever the cost. */
    default boolean tryReclaimAll() {
        return tryReclaim(new byte[0], new byte[] {(byte) 0xFF});
    }

    /**
     * Ensures that later snapshots do not keep the disk space of data that was deleted before this call.
     *
     * @return whether the disk had enough space for that
     */
    default boolean prepareReclaim() {
        return true;
    }

    /**
     * Frees the disk space of deleted data that {@link #tryReclaim} had to keep for snapshots.
     *
     * @return whether no such data is left; if not, call this again later
     */
    default boolean finishReclaim() {
        return true;
    }

    /** Cancels a {@link #tryReclaim} that runs on another thread. That call and all later ones return false. */
    default void endReclaiming() {}

    /** Makes writes fail that wait for disk space, also later ones and those of replacements. Thread-safe. */
    default void endWaiting() {}

    /** Returns how many bytes can still be written; {@link Long#MAX_VALUE} without a limit. */
    default long usableBytes() {
        return Long.MAX_VALUE;
    }

    /** Returns the size on disk in bytes, including deleted data whose space has not been freed. */
    long sizeBytes();

    /** Returns an estimate of the size of the data that can still be read, in bytes. */
    long sizeInUseBytes();

    /**
     * Fills a new engine and replaces this one by it in one atomic step. After a crash or a failure, either this engine
     * or the new one is there, complete and durable. An exception means that this engine was not replaced.
     *
     * <p>The old engine stays readable until it is closed, but must not be written to. Closing it deletes its data.
     *
     * @return the new engine
     */
    Engine replaceBy(Filling filling) throws IOException;

    /**
     * Replaces this engine, as {@link #replaceBy(Filling)} does, by one that consists of files that another engine of
     * the same type has captured. The given files are not changed.
     *
     * @param lastTouches makes final changes in the new engine before it replaces this one
     */
    default Engine replaceBy(List<StateFile> files, Filling lastTouches) throws IOException {
        throw new IOException(
                "the key-value store in " + place() + " does not support snapshots that consist of files");
    }

    /**
     * Marks the current state, so that its files can be collected later; empty if this engine has no files. This
     * returns quickly. Call it on the thread that writes, and close one capture before the next. Any one thread may use
     * the result.
     */
    default Optional<Capture> capture() {
        return Optional.empty();
    }

    /** The state at the time of {@link #capture}, as files. */
    interface Capture extends AutoCloseable {
        /**
         * Waits until the state is on disk and returns its files, which exist until this capture is closed. If many
         * batches were written meanwhile, the files may contain those as well.
         */
        List<StateFile> files() throws IOException;

        /** Returns the value that the files have for this key, or null. */
        byte @Nullable [] get(byte[] key) throws IOException;

        @Override
        void close();
    }

    /** Writes data into a new engine. */
    interface Filling {
        void into(Engine fresh) throws IOException;
    }

    /**
     * Releases all resources. Data that was not flushed may be lost. Close all snapshots first. Further calls have no
     * effect.
     */
    @Override
    void close();
}
