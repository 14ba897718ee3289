package io.jangada.backup.write;

import static java.util.Objects.requireNonNull;

import io.jangada.backup.format.ArchiveKeys;
import io.jangada.backup.store.ArchiveUrl;
import io.jangada.backup.store.DiskRoom;
import java.nio.file.Path;
import java.time.Duration;

/**
 * The settings of a member for its archive.
 *
 * @param interval the time within which a change is in the archive
 * @param retention the time for which moments stay restorable; zero keeps all
 * @param folder the member's folder for changes that wait, and for temporary files
 * @param bufferBytes the limit for the changes that wait
 * @param reserveBytes the free disk space below which the member rejects writes
 */
public record ArchiveSettings(
        ArchiveUrl url,
        ArchiveKeys keys,
        Duration interval,
        Duration fullInterval,
        Duration retention,
        Path folder,
        long bufferBytes,
        long reserveBytes) {
    private static final long MARGIN_BYTES = 64 << 20;

    DiskRoom room() {
        return new DiskRoom(requireNonNull(folder.toAbsolutePath().getParent()), reserveBytes + MARGIN_BYTES);
    }

    /** Returns a multiple of the interval in nanoseconds. */
    long intervals(double count) {
        return (long) (count * (double) interval.toNanos());
    }
}
