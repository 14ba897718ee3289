package io.jangada.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The lock of a folder. A file lock excludes other processes, and a set of paths excludes other users in this process.
 *
 * <p>If the set contains the path, the file must not be opened: on POSIX systems, closing any handle of a locked file
 * releases the lock of the process.
 */
final class FolderLock implements Closeable {
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path path;
    private final @Nullable UninterruptibleChannel channel;

    private FolderLock(Path path, @Nullable UninterruptibleChannel channel) {
        this.path = path;
        this.channel = channel;
    }

    /** Acquires the lock. The path must not contain symbolic links. */
    static FolderLock take(Path path) throws IOException {
        if (!HELD.add(path)) {
            throw new DiskLockedException(
                    path + " is held by this process (" + pid() + "), which already uses the folder");
        }
        UninterruptibleChannel channel = null;
        try {
            channel = UninterruptibleChannel.open(
                    path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
            if (tryLock(channel, false) == null) {
                throw new DiskLockedException(path + " is held by process " + holder(channel));
            }
            ByteBuffer pid = ByteBuffer.wrap((pid() + "\n").getBytes(StandardCharsets.US_ASCII));
            channel.truncate(0);
            channel.write(pid, 0);
            return new FolderLock(path, channel);
        } catch (IOException e) {
            abandon(path, channel);
            throw e instanceof DiskLockedException ? e : RealDisk.failure("lock", path, e);
        }
    }

    /** Acquires a lock that several processes can share. Does not modify the file, which need not exist. */
    static FolderLock takeUnchanged(Path path) throws IOException {
        if (!HELD.add(path)) {
            throw new DiskLockedException(
                    path + " is held by this process (" + pid() + "), which already uses the folder");
        }
        UninterruptibleChannel channel = null;
        try {
            if (Files.exists(path)) {
                channel = UninterruptibleChannel.open(path, StandardOpenOption.READ);
                if (tryLock(channel, true) == null) {
                    throw new DiskLockedException(path + " is held by process " + holder(channel));
                }
            }
            return new FolderLock(path, channel);
        } catch (IOException e) {
            abandon(path, channel);
            throw e instanceof DiskLockedException ? e : RealDisk.failure("lock", path, e);
        }
    }

    private static @Nullable FileLock tryLock(UninterruptibleChannel channel, boolean shared) throws IOException {
        try {
            return channel.tryLock(shared);
        } catch (OverlappingFileLockException e) {
            return null; // another class loader in this process holds it
        }
    }

    private static void abandon(Path path, @Nullable UninterruptibleChannel channel) throws IOException {
        HELD.remove(path);
        if (channel != null) {
            channel.close();
        }
    }

    private static String holder(UninterruptibleChannel channel) throws IOException {
        ByteBuffer text = ByteBuffer.allocate(20);
        channel.read(text, 0);
        String pid = new String(text.array(), 0, text.position(), StandardCharsets.US_ASCII).strip();
        return pid.isEmpty() ? "(unknown)" : pid;
    }

    private static long pid() {
        return ProcessHandle.current().pid();
    }

    @Override
    public void close() throws IOException {
        try {
            if (channel != null) {
                channel.close();
            }
        } finally {
            HELD.remove(path);
        }
    }
}
