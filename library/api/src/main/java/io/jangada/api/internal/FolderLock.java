package io.jangada.api.internal;

import static java.util.Objects.requireNonNull;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The lock of a file, which usually stands for its folder. It excludes other processes and other users in this process.
 *
 * <p>On POSIX systems, closing any handle of a locked file releases the lock of the process. So a rejected attempt must
 * not close one.
 */
public final class FolderLock implements Closeable {
    private static final Map<Path, FolderLock> HELD = new ConcurrentHashMap<>();

    /** The open handles of attempts that met a lock of another class loader, or one under another name of the file. */
    private static final Map<Path, UninterruptibleChannel> REJECTED = new ConcurrentHashMap<>();

    /** All class loaders share this monitor. It keeps a new lock from being taken while a handle is closed. */
    private static final Object PROCESS = FileLock.class;

    private final Path path;
    private @Nullable UninterruptibleChannel channel;

    /** Thrown if the lock is held already. The message names the process if it is known. */
    public static final class HeldException extends IOException {
        private static final long serialVersionUID = 1L;

        HeldException(Path path, String holder) {
            super(path + " is held by " + holder);
        }
    }

    private FolderLock(Path file) throws IOException {
        path = requireNonNull(file.toAbsolutePath().getParent()).toRealPath().resolve(file.getFileName());
    }

    /** Acquires the lock. Creates the file if necessary, and does not modify its content. */
    public static FolderLock take(Path file, LinkOption... links) throws IOException {
        List<OpenOption> options = new ArrayList<>(List.of(links));
        options.addAll(List.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE));
        return new FolderLock(file).acquire(false, options.toArray(new OpenOption[0]));
    }

    /** Acquires the lock, and writes the id of this process to the file. */
    public static FolderLock takeWithPid(Path file) throws IOException {
        FolderLock lock = take(file);
        try {
            String pid = ProcessHandle.current().pid() + "\n";
            requireNonNull(lock.channel).write(StandardCharsets.US_ASCII.encode(pid), 0);
            lock.channel.truncate(pid.length());
            return lock;
        } catch (IOException e) {
            if (FileErrors.isDiskFull(e)) {
                return lock; // Only messages need the id.
            }
            lock.close();
            throw e;
        }
    }

    /** Acquires a lock that several processes can share. The file need not exist. */
    public static FolderLock takeShared(Path file) throws IOException {
        return new FolderLock(file).acquire(true, StandardOpenOption.READ);
    }

    private FolderLock acquire(boolean shared, OpenOption... options) throws IOException {
        if (HELD.putIfAbsent(path, this) != null) {
            throw heldHere();
        }
        try {
            channel = REJECTED.remove(path);
            if (channel != null) {
                // Closing it is safe only if this process has no lock. It is not reused: the file may have been
                // replaced.
                tryLock(channel, true);
                closeChannel();
            }
            if (!shared || Files.exists(path)) {
                channel = UninterruptibleChannel.open(path, options);
                // The previous holder may have renamed or deleted the file before it released the lock.
                if (!tryLock(channel, shared) || !Files.exists(path)) {
                    throw new HeldException(path, "process " + holder(channel));
                }
            }
            return this;
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private boolean tryLock(UninterruptibleChannel open, boolean shared) throws IOException {
        synchronized (PROCESS) {
            try {
                return open.tryLock(shared) != null;
            } catch (OverlappingFileLockException e) {
                if (!DurableFiles.WINDOWS) {
                    REJECTED.put(path, open);
                    channel = null;
                }
                throw heldHere();
            }
        }
    }

    private HeldException heldHere() {
        return new HeldException(
                path, "this process (" + ProcessHandle.current().pid() + "), which already uses the folder");
    }

    private static String holder(UninterruptibleChannel channel) {
        ByteBuffer text = ByteBuffer.allocate(20);
        try {
            channel.read(text, 0);
        } catch (IOException e) {
            // On Windows, a lock of the whole file blocks the read.
        }
        String pid = StandardCharsets.US_ASCII.decode(text.flip()).toString().strip();
        return pid.matches("\\d+") ? pid : "(unknown)";
    }

    private void closeChannel() throws IOException {
        synchronized (PROCESS) {
            if (channel != null) {
                channel.close();
            }
        }
    }

    @Override
    public void close() throws IOException {
        try {
            closeChannel();
        } finally {
            HELD.remove(path, this);
        }
    }
}
