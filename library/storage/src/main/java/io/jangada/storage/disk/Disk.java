package io.jangada.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A folder of files. The storage code accesses disks only through this interface.
 *
 * <ul>
 *   <li>File names have no separators, and there are no subfolders.
 *   <li>A created, renamed or deleted file name is durable after {@link #sync}. The content of a file is durable after
 *       {@link DiskFile#force}.
 *   <li>The message of each {@link IOException} contains the name of the file. Callers must not repeat a failed write
 *       or sync, because the content of the disk is then unknown.
 *   <li>Implementations are thread-safe.
 * </ul>
 */
public interface Disk {
    /**
     * The block size in bytes: the size that a disk writes at once, or a multiple of it. See {@link #openForBlocks}.
     */
    int BLOCK_BYTES = 4 << 10;

    /** Returns the location of the folder for messages. */
    String location();

    /** Returns the names of all files in the folder, sorted. */
    List<String> list() throws IOException;

    /** Opens an existing file for reading and writing. */
    DiskFile open(String name) throws IOException;

    /**
     * Opens an existing file whose data is transferred mostly in whole {@linkplain #BLOCK_BYTES blocks} and not read
     * again soon. If the file system supports it, whole blocks in memory from {@link #allocate} bypass the file cache.
     */
    default DiskFile openForBlocks(String name) throws IOException {
        return open(name);
    }

    /** Creates a new file, and opens it for reading and writing. */
    DiskFile create(String name) throws IOException;

    /**
     * Creates a hard link with this new name to a file outside this folder. Returns false if that is impossible, for
     * example because the file is in another file system. Do not modify the file afterwards: both names refer to it.
     */
    default boolean link(Path source, String name) throws IOException {
        return false;
    }

    /** Returns whether the file with this name is a hard link to the source. */
    default boolean isLink(Path source, String name) throws IOException {
        return false;
    }

    /**
     * Returns whether the file with this name is known to have another hard link, so that it needs no own disk space.
     */
    default boolean isShared(String name) {
        return false;
    }

    /** Returns the path of this file, so that others can create hard links to it. Empty without a file system. */
    default Optional<Path> path(String name) {
        return Optional.empty();
    }

    /** Deletes an existing file. */
    void delete(String name) throws IOException;

    /** Atomically renames a file, and replaces an existing file with the new name. */
    void rename(String from, String to) throws IOException;

    /** Makes all file names durable, but not the contents of the files. */
    void sync() throws IOException;

    /**
     * Acquires the lock with this name, and creates its file if necessary. Close the result to release the lock. The
     * end of the process releases it too.
     *
     * @throws DiskLockedException if this process or another one holds it
     */
    Closeable lock(String name) throws IOException;

    /**
     * Acquires the lock with this name as {@link #lock} does, but does not create or modify its file. Several processes
     * can hold the lock in this way at the same time.
     *
     * @throws DiskLockedException if this process holds it, or another one through {@link #lock}
     */
    Closeable lockUnchanged(String name) throws IOException;

    /**
     * Returns the free space of the file system in bytes, {@link Long#MAX_VALUE} if there is no limit, 0 if it is
     * unknown.
     */
    long usableBytes();

    /**
     * Returns a big-endian buffer filled with zeros. This disk transfers data between files and the buffer without
     * another copy. The buffer is aligned for the transfer of whole blocks.
     */
    ByteBuffer allocate(int bytes);
}
