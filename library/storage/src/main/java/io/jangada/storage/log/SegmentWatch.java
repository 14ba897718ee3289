package io.jangada.storage.log;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.SegmentHeader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices if another program deletes, truncates or replaces the current segment. The open file would still accept
 * writes, and lose them. Not thread-safe.
 */
final class SegmentWatch {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentWatch.class);

    /** A check slows the next sync on Linux. The checkpoint of an idle node comes after this time. */
    private static final long INTERVAL_NANOS = 50_000_000;

    /** Null without a file system. */
    private final @Nullable Path file;

    private final @Nullable Object fileKey;
    /** Identifies the folder: the key of an open file is not reused. */
    private final @Nullable Object lockKey;

    private final long capacity;
    private long checkedNanos = System.nanoTime();
    private boolean lost;

    SegmentWatch(Disk disk, SegmentHeader header) throws IOException {
        this.file = disk.path(FileNames.segment(header.number())).orElse(null);
        this.fileKey = file == null ? null : keyOf(file);
        this.lockKey = file == null ? null : keyOf(file.resolveSibling(FileNames.LOCK));
        this.capacity = header.capacity();
    }

    /** Returns the result of a recent check. */
    boolean wasLost() throws IOException {
        return System.nanoTime() - checkedNanos < INTERVAL_NANOS ? lost : isLost();
    }

    /** Checks the file, and warns once if it is lost. Fails if the whole folder is lost: another log may be there. */
    boolean isLost() throws IOException {
        checkedNanos = System.nanoTime();
        if (!lost && file != null && hasChanged(file)) {
            if (!Objects.equals(keyOf(file.resolveSibling(FileNames.LOCK)), lockKey)) {
                throw new IOException("the data folder " + file.getParent()
                        + " was moved, erased or replaced while it was in use."
                        + " Stop the node, and move it back if it still exists");
            }
            lost = true;
            LOG.warn(
                    inGroup("another program has deleted, truncated or replaced {}, so its entries may be lost. The log"
                            + " continues in a new file. Keep that program away from the folder. If no other member"
                            + " has the entries, stop the clients, save a backup while this node runs, and restore it"),
                    file);
        }
        return lost;
    }

    private static @Nullable Object keyOf(Path path) throws IOException {
        return Files.exists(path)
                ? Files.readAttributes(path, BasicFileAttributes.class).fileKey()
                : null;
    }

    private boolean hasChanged(Path path) {
        try {
            BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class);
            return found.size() < capacity || !Objects.equals(found.fileKey(), fileKey);
        } catch (IOException e) {
            // Other failures prove no loss.
            return e instanceof NoSuchFileException;
        }
    }
}
