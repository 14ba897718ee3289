package io.jangada.storage.segment;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.FileNames;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Files of removed segments that are kept for reuse. Overwriting them needs no new disk space and no zeros.
 * Thread-safe.
 *
 * <p>The files keep their old records. Their checksums are bound to the id of the old segment, so they are invalid in a
 * new one.
 */
public final class SpareSegments {
    private static final Logger LOG = LoggerFactory.getLogger(SpareSegments.class);

    private final Disk disk;
    private final int segmentBytes;
    private final int limit;
    private final ArrayDeque<String> names = new ArrayDeque<>();
    private final Set<Long> excluded = new HashSet<>();
    /** The number of spare segments, including those that are being renamed. */
    private int count;

    private boolean nextIsPrepared;

    /**
     * Creates an empty collection.
     *
     * @param segmentBytes the only size of files that are kept
     * @param limit the maximum number of files
     */
    public SpareSegments(Disk disk, int segmentBytes, int limit) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.limit = limit;
    }

    /** Adds the spare segments that exist in the folder, and deletes those of another size or beyond the limit. */
    public void load() throws IOException {
        for (String name : FileNames.sparesIn(disk.list())) {
            if (reserve(name)) {
                add(name);
            } else {
                disk.delete(name);
            }
        }
    }

    /**
     * Renames this segment to a spare one, or deletes it. Returns the name of the spare segment, or null. It is not
     * reused before {@link #add}.
     */
    @Nullable
    String retire(long number) throws IOException {
        String name = FileNames.segment(number);
        try {
            if (isExcluded(number) || !reserve(name)) {
                disk.delete(name);
                return null;
            }
        } catch (IOException e) {
            if (disk.list().contains(name)) {
                throw e;
            }
            return null; // Another program has deleted the file.
        }
        String spare = FileNames.spare(number);
        disk.rename(name, spare);
        return spare;
    }

    /** Sets whether the file of the next segment exists. It takes the place of a spare one, except the only one. */
    synchronized void setNextPrepared(boolean prepared) {
        nextIsPrepared = prepared;
    }

    /** Excludes these segments from reuse. */
    synchronized void neverReuse(Set<Long> numbers) {
        excluded.addAll(numbers);
    }

    private synchronized boolean isExcluded(long number) {
        return excluded.contains(number);
    }

    /** Reserves a place for this file. Returns false if it has another size or the limit is reached. */
    private boolean reserve(String name) throws IOException {
        try (DiskFile file = disk.open(name)) {
            if (file.size() != segmentBytes) {
                return false;
            }
        }
        synchronized (this) {
            if (count >= (nextIsPrepared && limit > 1 ? limit - 1 : limit)) {
                return false;
            }
            count++;
            return true;
        }
    }

    /** Releases this spare segment for reuse. Its new name must be durable. */
    synchronized void add(String spare) {
        names.add(spare);
    }

    synchronized boolean isEmpty() {
        return names.isEmpty();
    }

    /** Returns the disk space of all spare segments in bytes. */
    public synchronized long bytes() {
        return (long) names.size() * segmentBytes;
    }

    /** Deletes all spare segments. A file that cannot be deleted stays until the next start. */
    public void deleteAll() {
        for (String name = take(); name != null; name = take()) {
            try {
                disk.delete(name);
            } catch (IOException e) {
                LOG.warn(inGroup("cannot delete the spare segment {} in {}"), name, disk.location(), e);
            }
        }
    }

    /** Removes and returns the name of a spare segment, or returns null if there is none. */
    synchronized @Nullable String take() {
        String name = names.poll();
        if (name != null) {
            count--;
        }
        return name;
    }
}
