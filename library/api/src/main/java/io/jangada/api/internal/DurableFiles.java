package io.jangada.api.internal;

import static java.util.Objects.requireNonNull;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** The file operations whose result survives a crash. They ignore interrupts, and keep the interrupt status. */
public final class DurableFiles {
    public static final boolean WINDOWS = File.separatorChar == '\\';

    private DurableFiles() {}

    /** Makes the content of a file durable. */
    public static void syncFile(Path file) throws IOException {
        // Windows syncs only a handle that can write.
        sync(file, StandardOpenOption.WRITE);
    }

    /** Makes the names in a folder durable. */
    public static void syncFolder(Path folder) throws IOException {
        // Windows cannot open a folder, and its file system keeps the order of name changes.
        if (!WINDOWS) {
            sync(folder, StandardOpenOption.READ);
        }
    }

    private static void sync(Path path, OpenOption access) throws IOException {
        try (UninterruptibleChannel channel = UninterruptibleChannel.open(path, access)) {
            channel.force(true);
        } catch (IOException e) {
            throw new IOException(FileErrors.explained("cannot sync " + path + ": " + e, e), e);
        }
    }

    /**
     * Atomically renames a file or folder whose content is durable, in place of any file with the new name. On Windows,
     * neither a replaced file nor a file in a renamed folder may be open.
     */
    public static void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        syncFolder(requireNonNull(to.toAbsolutePath().getParent()));
    }

    /** Atomically creates or replaces a private file. A crash can leave a file with {@code .tmp} after this name. */
    public static void replace(Path file, byte[] content) throws IOException {
        Path staged = file.resolveSibling(file.getFileName() + ".tmp");
        PrivateFiles.write(staged, content);
        syncFile(staged);
        rename(staged, file);
    }
}
