package io.jangada.backup.store;

import static java.util.Objects.requireNonNull;

import io.jangada.api.internal.FileErrors;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.storage.device.RealDisk;
import java.io.BufferedOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileOwnerAttributeView;
import java.nio.file.attribute.UserPrincipal;
import java.time.Duration;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Objects as files. An object is written under a hidden name, and gets its own when it is durable. */
record FolderStore(Path root, DiskRoom room) implements ObjectStore {
    private static final Pattern UNFINISHED = Pattern.compile("\\.jangada-[0-9a-f-]{36}\\.part");

    /** A writer that has not touched its file for this time was killed. */
    private static final Duration ABANDONED = Duration.ofHours(1);

    /** The names in the first page of a listing. Each page reads the whole folder, so the pages grow. */
    static final int PAGE = 10_000;

    @Override
    public boolean create(String name, ObjectContent content) throws IOException {
        Path target = root.resolve(name);
        Path part = target.resolveSibling(".jangada-" + UUID.randomUUID() + ".part");
        try {
            RealDisk folder = RealDisk.open(requireNonNull(target.getParent()));
            boolean created;
            try {
                write(part, content);
                keepOwner(part);
                created = rename(part, target);
            } finally {
                Files.deleteIfExists(part);
            }
            folder.sync();
            return created;
        } catch (IOException e) {
            throw failure("write to", e);
        }
    }

    private void write(Path part, ObjectContent content) throws IOException {
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (FileChannel file = FileChannel.open(part, options, PrivateFiles.fileAttributes(part));
                InputStream in = content.ranges().open(0, content.bytes());
                OutputStream out = new BufferedOutputStream(room.in(root).limit(file), 256 << 10)) {
            in.transferTo(out);
            out.flush();
            file.force(true);
        }
    }

    /** Gives a file of root and its folders to the owner of the archive, who could not use them otherwise. */
    private void keepOwner(Path file) throws IOException {
        if (System.getProperty("user.name").equals("root")) {
            UserPrincipal owner = Files.getOwner(root);
            for (Path path = file; path != null && !path.equals(root); path = path.getParent()) {
                // The owner must not be able to get another file through a link.
                FileOwnerAttributeView view =
                        Files.getFileAttributeView(path, FileOwnerAttributeView.class, LinkOption.NOFOLLOW_LINKS);
                if (!view.getOwner().equals(owner) && view.getOwner().getName().equals("root")) {
                    try {
                        view.setOwner(owner);
                    } catch (FileSystemException e) {
                        // Root in a container can lack this right.
                        return;
                    }
                }
            }
        }
    }

    /** A link fails atomically if the name exists. Some network file systems have no links. */
    private static boolean rename(Path part, Path target) throws IOException {
        if (!PrivateFiles.tryLink(target, part)) {
            if (Files.exists(target)) {
                return false;
            }
            Files.move(part, target);
        }
        return true;
    }

    @Override
    public @Nullable InputStream read(String name) throws IOException {
        try {
            return Files.newInputStream(root.resolve(name));
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            throw failure("read", e);
        }
    }

    @Override
    public void list(String folder, String after, Visitor visitor) throws IOException {
        Path path = root.resolve(folder);
        NavigableSet<String> page = page(path, after, PAGE);
        for (long size = PAGE; !page.isEmpty(); size *= 2) {
            for (String name : page) {
                File file = path.resolve(name).toFile();
                if (!visitor.visit(file.isDirectory() ? name + "/" : name, file.length())) {
                    return;
                }
            }
            page = page.size() < size ? new TreeSet<>() : page(path, page.last(), 2 * size);
        }
    }

    private NavigableSet<String> page(Path folder, String after, long size) throws IOException {
        NavigableSet<String> names = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                String name = String.valueOf(file.getFileName());
                if (name.startsWith(".") && UNFINISHED.matcher(name).matches()) {
                    deleteIfAbandoned(file.toFile());
                } else if (name.compareTo(after) > 0 && names.add(name) && names.size() > size) {
                    names.pollLast();
                }
            }
            return names;
        } catch (NoSuchFileException e) {
            return names;
        } catch (DirectoryIteratorException e) {
            throw failure("list", e.getCause());
        } catch (IOException e) {
            throw failure("list", e);
        }
    }

    /** A reader may lack the permission, which is harmless. */
    private static void deleteIfAbandoned(File file) {
        if (System.currentTimeMillis() - file.lastModified() > ABANDONED.toMillis()) {
            boolean _ = file.delete();
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            Files.deleteIfExists(root.resolve(name));
        } catch (IOException e) {
            throw failure("delete from", e);
        }
    }

    private ArchiveException failure(String action, @Nullable IOException cause) {
        String message = "cannot " + action + " the archive file:" + root + ": "
                + requireNonNull(cause).getMessage();
        return new ArchiveException(FileErrors.explained(message, cause), cause);
    }

    @Override
    public void close() {}
}
