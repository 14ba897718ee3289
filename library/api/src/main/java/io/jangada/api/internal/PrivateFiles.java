package io.jangada.api.internal;

import io.jangada.api.StateFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;

/**
 * Creates folders with mode 700 and files with mode 600, and restricts existing ones. On file systems without POSIX
 * permissions, files get the default permissions of their folder.
 */
public final class PrivateFiles {
    private static final Set<PosixFilePermission> FOLDER = Set.copyOf(PosixFilePermissions.fromString("rwx------"));
    private static final Set<PosixFilePermission> FILE = Set.copyOf(PosixFilePermissions.fromString("rw-------"));
    private static final int STICKY_BIT = 1 << 9;

    private PrivateFiles() {}

    /** Creates a folder and its missing parents. Does not change existing folders. */
    public static Path createFolders(Path folder) throws IOException {
        return Files.createDirectories(folder, attributes(folder, FOLDER));
    }

    /** Creates a folder that must not exist. */
    public static Path createFolder(Path folder) throws IOException {
        return Files.createDirectory(folder, attributes(folder, FOLDER));
    }

    /** Returns the attributes with which to open a file that may be created. */
    public static FileAttribute<?>[] fileAttributes(Path file) {
        return attributes(file, FILE);
    }

    /** Creates a file in place of any file with this name. An interrupt does not close the stream. */
    public static OutputStream replace(Path file) throws IOException {
        Files.deleteIfExists(file);
        return Files.newOutputStream(Files.createFile(file, fileAttributes(file)), StandardOpenOption.WRITE);
    }

    /** Creates a temporary file in a folder. On Unix it has no name, so it does not outlive a killed process. */
    public static FileChannel temporary(Path folder) throws IOException {
        Path path = folder.resolve("scratch-" + UUID.randomUUID() + ".tmp");
        return FileChannel.open(
                path,
                Set.of(
                        StandardOpenOption.CREATE_NEW,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE),
                fileAttributes(path));
    }

    /** Creates a file with this content in place of any file with this name. */
    public static void write(Path file, byte[] content) throws IOException {
        try (OutputStream out = replace(file)) {
            out.write(content);
        }
    }

    /** Copies a file of a state. If it is immutable and the file system allows it, creates a hard link instead. */
    public static void linkOrCopy(StateFile file, Path target, boolean immutable) throws IOException {
        Path source = immutable ? file.path().orElse(null) : null;
        if (source == null || !tryLink(target, source)) {
            try (InputStream in = file.open();
                    OutputStream out = replace(target)) {
                in.transferTo(out);
            }
        }
    }

    /** Creates a hard link. Returns false after any failure, usually because the file systems differ. */
    public static boolean tryLink(Path link, Path existing) {
        try {
            // A link to a symbolic link would not keep the content.
            Files.createLink(link, existing.toRealPath());
            return true;
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /** Returns the number of hard links to a file; 0 if it is unknown, as on Windows. */
    public static int links(Path file) {
        try {
            return unixAttribute(file, "nlink");
        } catch (IOException e) {
            return 0;
        }
    }

    /**
     * Removes all permissions of other users from a file or folder. Does not follow a symbolic link.
     *
     * @return false if that has failed, usually because of another owner or a file system with fixed permissions
     */
    public static boolean restrict(Path path) {
        if (!has(path, "posix") || Files.isSymbolicLink(path)) {
            return true;
        }
        try {
            Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
            permissions.addAll(Files.getPosixFilePermissions(path, LinkOption.NOFOLLOW_LINKS));
            if (permissions.retainAll(FOLDER)) {
                Files.setPosixFilePermissions(path, permissions);
            }
            return true;
        } catch (NoSuchFileException e) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Restricts the caller's files and subfolders in a folder. Also restricts the folder, unless other programs may
     * need it: it has other content, or the sticky bit like {@code /tmp}. A file with several hard links keeps its
     * permissions, because they also apply to its other names.
     *
     * @param own selects the names that belong to the caller
     * @return false if one of the selected files or subfolders could not be restricted
     */
    public static boolean restrictFolder(Path folder, Predicate<String> own) {
        boolean restricted = true;
        try (DirectoryStream<Path> content = Files.newDirectoryStream(folder)) {
            boolean shared = (unixAttribute(folder, "mode") & STICKY_BIT) != 0;
            for (Path path : content) {
                String name = String.valueOf(path.getFileName());
                if (name.equals("lost+found")) {
                    continue;
                }
                if (!own.test(name)) {
                    shared = true;
                } else if (Files.isDirectory(path) || unixAttribute(path, "nlink") <= 1) {
                    restricted &= restrict(path);
                }
            }
            if (!shared) {
                // A failure is harmless: the content is restricted. Mounted volumes often belong to root.
                restrict(folder.toRealPath());
            }
            return restricted;
        } catch (IOException | DirectoryIteratorException e) {
            return false;
        }
    }

    /** Returns a number of the {@code stat} call; 0 if the platform does not have it or the file is gone. */
    private static int unixAttribute(Path path, String name) throws IOException {
        try {
            return has(path, "unix") && Files.getAttribute(path, "unix:" + name) instanceof Integer value ? value : 0;
        } catch (NoSuchFileException e) {
            return 0;
        }
    }

    private static FileAttribute<?>[] attributes(Path path, Set<PosixFilePermission> permissions) {
        return has(path, "posix")
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(permissions)}
                : new FileAttribute<?>[0];
    }

    private static boolean has(Path path, String attributeView) {
        return path.getFileSystem().supportedFileAttributeViews().contains(attributeView);
    }
}
