package io.jangada.api.spi;

import io.jangada.api.StorageSpace;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogState;
import io.jangada.core.step.WriteBatch;
import java.io.IOException;
import java.util.List;

/**
 * The durable log of a node: its term, vote and entries, written in one order.
 *
 * <p>One thread at a time calls {@link #write}, {@link #writeCheckpoint} and {@link #sync}. Any other thread may call
 * {@link #read} at the same time.
 *
 * <p>If {@code write} or {@code sync} throws an exception, the storage rejects every further call except
 * {@link #close}. After a failed fsync, the operating system can report success for data that never reached the disk.
 * So only a restart, which reads the disk, shows what is durable.
 *
 * <p>The only exception is a {@link DiskFullException} of {@code write} or {@code writeCheckpoint}. The node then syncs
 * the earlier batches, and repeats the call later.
 */
public interface Storage extends AutoCloseable {

    /** Returns the durable state that was on the disk when this storage was opened. */
    LogState recovered();

    /**
     * Returns the incarnation: a random number other than 0 that is stored durably when the log is created. If a member
     * returns with another incarnation, it has lost its votes and entries, and its group rejects it.
     *
     * <p>The default, 0, means that the storage has none. The builder {@code Jangada} rejects such a storage.
     */
    default long incarnation() {
        return 0;
    }

    /**
     * Appends a batch. It is durable only after the next {@link #sync}.
     *
     * <p>If the batch has a base, {@link #read} no longer returns the entries up to the base. Their disk space is freed
     * some time after the base is durable.
     */
    void write(WriteBatch batch) throws IOException;

    /** Makes all written batches durable, with one fsync. */
    void sync() throws IOException;

    /**
     * Returns whether this storage is a view of a log that the groups of a host share, so that one {@link #sync} makes
     * the writes of all views durable. The host then uses one thread for these groups: it writes the batches of all of
     * them before it syncs each one. Storage that wraps another forwards the call.
     */
    default boolean sharesSync() {
        return false;
    }

    /**
     * Appends a checkpoint. It is durable only after the next {@link #sync}, and records two things:
     *
     * <ul>
     *   <li>All earlier syncs were completed. If those batches are damaged later, recovery can tell that from an
     *       unfinished write, and reports them as {@linkplain io.jangada.core.model.Promised#certain certain}.
     *   <li>The log is committed up to this index, for {@link #recoveredCommitIndex}.
     * </ul>
     *
     * <p>The node calls this shortly after its last write, and regularly between writes. Storage that wraps another
     * forwards the call.
     *
     * @return whether anything was appended; the default stores no checkpoints and returns false
     */
    default boolean writeCheckpoint(long commitIndex) throws IOException {
        return false;
    }

    /**
     * Returns an entry of the {@link #recovered} log that a checkpoint has recorded as committed; 0 if there is none.
     * The node applies the entries up to it at its start, without a leader.
     */
    default long recoveredCommitIndex() {
        return 0;
    }

    /**
     * Returns consecutive entries from {@code fromIndex} up to and including {@code toIndex}: as many as have a total
     * {@linkplain Entry#weight weight} of at most {@code maxBytes}, but at least one. The list is empty if the log does
     * not have {@code fromIndex}.
     *
     * <p>The result includes written entries that are not yet durable, and intact entries after a log gap
     * ({@link io.jangada.core.model.Salvage}). It ends before the next gap.
     */
    List<Entry> read(long fromIndex, long toIndex, int maxBytes) throws IOException;

    /**
     * Returns the free space. The node rejects commands below the reserve, before a write fails because the disk is
     * full.
     *
     * <p>Called regularly by the thread that writes, so it must be fast and must not throw an exception. The limit for
     * leaving a {@linkplain StorageSpace#level level} should differ from the limit for entering it, so that the level
     * does not change all the time. Storage with unlimited space uses this default; storage that wraps another forwards
     * the call.
     */
    default StorageSpace space() {
        return StorageSpace.UNLIMITED;
    }

    /** Closes the files and releases the lock on the folder. */
    @Override
    void close() throws IOException;
}
