package io.jangada.server.data;

import io.jangada.api.internal.PrivateFiles;
import io.jangada.storage.disk.RealDisk;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A backup file. It gets its final name only when it is complete; until then {@code .part} is appended to the name. */
public final class BackupFile {
    private static final int BUFFER_BYTES = 1 << 20;

    private final Path file;
    private final Path part;

    public BackupFile(Path file) {
        this.file = file.toAbsolutePath();
        this.part = this.file.resolveSibling(file.getFileName() + ".part");
    }

    /** Opens the stream that contains the backup. */
    @FunctionalInterface
    public interface Source {
        InputStream open() throws IOException;
    }

    /**
     * Writes the source to the file and checks it meanwhile. The file gets its name when it is complete, valid and
     * durable.
     *
     * @param overwrite whether an existing file may be replaced
     * @throws IOException if the backup cannot be saved; the message says why, and no partial file remains
     */
    public BackupInfo save(Source source, boolean overwrite) throws IOException {
        rejectExisting(overwrite);
        try (FileChannel channel = open()) {
            try {
                lock(channel);
                // The file may remain from an interrupted backup of an old version.
                PrivateFiles.restrict(part);
                channel.truncate(0);
                BackupInfo info = copy(source, channel);
                channel.force(true);
                rejectExisting(overwrite);
                Files.move(part, file, StandardCopyOption.ATOMIC_MOVE);
                forceNames();
                return info;
            } catch (InUseException e) {
                throw e;
            } catch (IOException | RuntimeException | Error e) {
                deletePart(e);
                throw e;
            }
        }
    }

    private void rejectExisting(boolean overwrite) throws IOException {
        if (Files.isDirectory(file) || (!overwrite && Files.exists(file))) {
            throw new IOException(file + " exists already; name another file, or say --overwrite to replace it");
        }
    }

    private FileChannel open() throws IOException {
        try {
            return FileChannel.open(
                    part,
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS),
                    PrivateFiles.fileAttributes(part));
        } catch (NoSuchFileException e) {
            throw new IOException(
                    "cannot save the backup: the folder " + part.getParent() + " does not exist. Create it first", e);
        } catch (IOException e) {
            throw new IOException("cannot write " + part + ": " + e.getMessage(), e);
        }
    }

    private void lock(FileChannel channel) throws IOException {
        @Nullable FileLock lock;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            lock = null;
        }
        // If the file has been renamed, another process has finished its backup.
        if (lock == null || !Files.exists(part)) {
            throw new InUseException(
                    part + " is being written by another 'jangada snapshot save'. Choose another file name");
        }
    }

    private BackupInfo copy(Source source, FileChannel channel) throws IOException {
        OutputStream out = Channels.newOutputStream(channel);
        try (InputStream in = source.open()) {
            return BackupInfo.read(new CopyingStream(in, out), file.toString());
        }
    }

    private void forceNames() throws IOException {
        Path folder = file.getParent();
        if (folder != null) {
            RealDisk.open(folder).sync();
        }
    }

    private void deletePart(Throwable because) {
        try {
            Files.deleteIfExists(part);
        } catch (IOException e) {
            because.addSuppressed(e);
        }
    }

    /**
     * Reads the whole file and returns a description of its content.
     *
     * @throws IOException if the file is invalid; the message says where and why
     */
    public BackupInfo verify() throws IOException {
        try (InputStream in = read()) {
            return BackupInfo.read(in, file.toString());
        }
    }

    /**
     * Passes the state in the file to the target.
     *
     * @throws IOException if the file is invalid; the message says where and why
     */
    public BackupInfo restore(BackupInfo.Target target) throws IOException {
        try (InputStream in = read()) {
            return BackupInfo.restore(in, file.toString(), target);
        }
    }

    private InputStream read() throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException("there is no file " + file);
        }
        try {
            return new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES);
        } catch (IOException e) {
            throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    /** Thrown if another process writes the file. */
    private static final class InUseException extends IOException {
        private static final long serialVersionUID = 1L;

        InUseException(String message) {
            super(message);
        }
    }
}
