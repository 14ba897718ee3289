package io.jangada.storage.device;

import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.FolderLock;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.api.internal.UninterruptibleChannel;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.disk.DiskLockedException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A folder in the file system. Its operations and files ignore interrupts, and keep the interrupt status. New folders
 * have mode 700 and new files mode 600, if the file system has POSIX permissions.
 */
public final class RealDisk implements Disk {
    private final Path folder;

    /** The folder of the log's segments; {@link #folder} unless {@link SegmentFolder} has moved them. */
    private final Path segments;

    private RealDisk(Path folder, Path segments) {
        this.folder = folder;
        this.segments = segments;
    }

    /** Opens this folder. Durably creates it if it does not exist. */
    public static RealDisk open(Path folder) throws IOException {
        Path real = created(folder);
        return new RealDisk(real, SegmentFolder.of(real));
    }

    /** Returns the real path of a folder. Durably creates it if it does not exist. */
    static Path created(Path folder) throws IOException {
        Path absolute = folder.toAbsolutePath().normalize();
        if (Files.exists(absolute) && !Files.isDirectory(absolute)) {
            throw new IOException(absolute + " is not a folder. Name a folder, or a path that does not exist yet");
        }
        create(absolute);
        return absolute.toRealPath();
    }

    /**
     * Creates a folder and its parents. Syncs each parent, because a new folder is durable only if its name there is.
     */
    private static void create(Path folder) throws IOException {
        if (Files.isDirectory(folder)) {
            return;
        }
        Path parent = folder.getParent();
        if (parent != null) {
            create(parent);
        }
        try {
            PrivateFiles.createFolders(folder);
        } catch (IOException e) {
            throw failure("create folder", folder, e);
        }
        if (parent != null) {
            syncFolder(parent);
        }
    }

    @Override
    public String location() {
        return folder.toString();
    }

    @Override
    public List<String> list() throws IOException {
        Stream<String> names = namesIn(folder).stream().filter(name -> !SegmentFolder.isRecord(name));
        if (isSplit()) {
            names = Stream.concat(
                    names.filter(name -> !SegmentFolder.contains(name)),
                    namesIn(segments).stream().filter(SegmentFolder::contains));
        }
        return names.sorted().toList();
    }

    private boolean isSplit() {
        return !segments.equals(folder);
    }

    static List<String> namesIn(Path folder) throws IOException {
        try (Stream<Path> paths = Files.list(folder)) {
            return paths.map(path -> String.valueOf(path.getFileName())).toList();
        } catch (IOException e) {
            throw failure("list", folder, e);
        }
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return open(name, StandardOpenOption.WRITE);
    }

    @Override
    public DiskFile openForBlocks(String name) throws IOException {
        Path path = located(name);
        UninterruptibleChannel channel = channel(path, StandardOpenOption.WRITE);
        return new RealFile(path, channel, BlockChannel.open(path, this));
    }

    @Override
    public DiskFile create(String name) throws IOException {
        return open(name, StandardOpenOption.CREATE_NEW);
    }

    private DiskFile open(String name, StandardOpenOption how) throws IOException {
        Path path = located(name);
        return new RealFile(path, channel(path, how), null);
    }

    private static UninterruptibleChannel channel(Path path, StandardOpenOption how) throws IOException {
        try {
            return UninterruptibleChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE, how);
        } catch (IOException e) {
            throw failure(how == StandardOpenOption.CREATE_NEW ? "create" : "open", path, e);
        }
    }

    /**
     * {@inheritDoc} Returns false after any failure. The caller then copies the file, and reports a failure of that.
     */
    @Override
    public boolean link(Path source, String name) {
        return PrivateFiles.tryLink(located(name), source);
    }

    @Override
    public boolean isLink(Path source, String name) throws IOException {
        Path path = located(name);
        try {
            return Files.exists(path) && Files.isSameFile(source, path);
        } catch (IOException e) {
            throw failure("compare with " + source, path, e);
        }
    }

    @Override
    public boolean isShared(String name) {
        return PrivateFiles.links(located(name)) > 1;
    }

    @Override
    public Optional<Path> path(String name) {
        return Optional.of(located(name));
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            Files.delete(located(name));
        } catch (IOException e) {
            throw failure("delete", located(name), e);
        }
    }

    @Override
    public void rename(String from, String to) throws IOException {
        try {
            Files.move(located(from), located(to), StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            throw failure("rename to " + to, located(from), e);
        }
    }

    @Override
    public void sync() throws IOException {
        syncFolder(folder);
        if (isSplit()) {
            syncFolder(segments);
        }
    }

    /** Makes the names in an existing folder durable. */
    public static void syncFolder(Path folder) throws IOException {
        DurableFiles.syncFolder(folder);
    }

    @Override
    public Closeable lock(String name) throws IOException {
        Closeable own = lock(located(name), false);
        if (!isSplit()) {
            return own;
        }
        // A copy of this folder names the same segments.
        try {
            Closeable other = lock(segments.resolve(name), false);
            return () -> {
                try (own) {
                    other.close();
                }
            };
        } catch (IOException e) {
            own.close();
            throw e;
        }
    }

    static Closeable lock(Path file, boolean shared) throws IOException {
        try {
            return shared ? FolderLock.takeShared(file) : FolderLock.takeWithPid(file);
        } catch (FolderLock.HeldException e) {
            throw new DiskLockedException(String.valueOf(e.getMessage()));
        } catch (IOException e) {
            throw failure("lock", file, e);
        }
    }

    @Override
    public Closeable lockUnchanged(String name) throws IOException {
        return lock(located(name), true);
    }

    /** {@inheritDoc} Does not use the table of mounts, because some containers cannot read it. */
    @Override
    public long usableBytes() {
        long usable = folder.toFile().getUsableSpace();
        return isSplit() ? Math.min(usable, segments.toFile().getUsableSpace()) : usable;
    }

    @Override
    public ByteBuffer allocate(int bytes) {
        if (bytes < BLOCK_BYTES || bytes > Integer.MAX_VALUE - 2 * BLOCK_BYTES) {
            return ByteBuffer.allocateDirect(bytes);
        }
        return ByteBuffer.allocateDirect(bytes + 2 * BLOCK_BYTES)
                .alignedSlice(BLOCK_BYTES)
                .slice(0, bytes);
    }

    private Path located(String name) {
        Path path = folder.resolve(name);
        if (!folder.equals(path.getParent())) {
            throw new IllegalArgumentException("'" + name + "' is not a file name without separators");
        }
        return isSplit() && SegmentFolder.contains(name) ? segments.resolve(name) : path;
    }

    /** Returns an exception whose message contains the path, which the platform often omits, and a remedy. */
    static IOException failure(String what, Path path, IOException cause) {
        return new IOException(FileErrors.explained("cannot " + what + " " + path + ": " + cause, cause), cause);
    }
}
