package io.jangada.backup.scheduled;

import static java.util.Objects.requireNonNull;

import io.jangada.api.RaftNode;
import io.jangada.api.internal.FileErrors;
import io.jangada.backup.store.ArchiveUrl;
import io.jangada.backup.store.DiskRoom;
import io.jangada.backup.store.ObjectDownloads;
import io.jangada.backup.store.ObjectStore;
import io.jangada.storage.PortableSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Writes one {@linkplain RaftNode#backup backup} of a group in each period, and deletes the oldest. Start it on each
 * member with the same arguments. The leader writes the backup, and a follower only if its folder lacks it.
 * Thread-safe.
 *
 * <p>A URL is the path of a folder, {@code file:FOLDER} or {@code s3://BUCKET/PREFIX}. Each group has its own subfolder
 * there, and deletes nothing outside it. A new, restored or recovered group gets a new subfolder.
 */
public final class ScheduledBackups implements AutoCloseable {
    /**
     * A complete backup.
     *
     * @param groupUrl the URL of the subfolder of its group
     * @param name its name in that subfolder
     * @param time the start of the period in which it was taken
     * @param bytes the size of its file
     */
    public record Stored(String groupUrl, String name, Instant time, long bytes) {}

    private final BackupSchedule schedule;

    private ScheduledBackups(BackupSchedule schedule) {
        this.schedule = schedule;
    }

    /**
     * Checks that this member can write to the URL, and starts the schedule. Later errors are logged and retried.
     *
     * @param period whole seconds, up to a year. Periods count from 1970 UTC, in the {@link RaftNode#groupTime}
     * @param keep the number of backups to keep, at least 1
     * @throws IOException if the store rejects a write or a listing. An unreachable store is only logged
     */
    public static ScheduledBackups start(RaftNode<?> node, String url, Duration period, int keep) throws IOException {
        if (requireNonNull(period, "period").toNanosPart() != 0 || !period.isPositive() || period.toDays() > 366) {
            throw new IllegalArgumentException("period is " + period + "; it must be whole seconds, up to a year");
        }
        if (keep < 1) {
            throw new IllegalArgumentException("keep is " + keep + "; it must be at least 1");
        }
        BackupSchedule schedule = new BackupSchedule(requireNonNull(node, "node"), parse(url), period, keep);
        return new ScheduledBackups(schedule.start());
    }

    /** Returns the backups of all groups at a URL, group by group, each from the oldest to the newest. */
    public static List<Stored> list(String url) throws IOException {
        ArchiveUrl place = parse(url);
        try (ObjectStore store = place.open(DiskRoom.ANY)) {
            return BackupSeries.listAll(store, place);
        }
    }

    /**
     * Downloads the newest backup at a URL, as {@link #download} does.
     *
     * @throws IOException also if several groups have backups there, because the newest could be that of an empty
     *     group. Then pass a {@link Stored#groupUrl}
     */
    public static Stored downloadLatest(String url, Path file) throws IOException {
        Map<String, Stored> newest = new LinkedHashMap<>();
        list(url).forEach(backup -> newest.put(backup.groupUrl(), backup));
        if (newest.isEmpty()) {
            throw new IOException("Cannot download a backup: " + parse(url) + " has none. Check the URL");
        }
        if (newest.size() > 1) {
            throw new IOException(newest.values().stream()
                    .map(last -> "\n" + last.groupUrl() + " (newest: " + last.time() + ", " + last.bytes() + " bytes)")
                    .collect(Collectors.joining(
                            "", "Cannot choose the latest backup: several groups have some. Pass one of:", "")));
        }
        Stored latest = newest.values().iterator().next();
        download(latest, file);
        return latest;
    }

    /**
     * Copies a backup to a verified file for {@code initialState} or {@link RaftNode#rollBack}. Only its owner can read
     * it. If the call fails, there is no file.
     *
     * @param file must not exist
     */
    public static void download(Stored backup, Path file) throws IOException {
        String failed = "Cannot download " + backup.groupUrl() + "/" + backup.name() + " to " + file + ": ";
        if (Files.exists(requireNonNull(file, "file"))) {
            throw new IOException(failed + "the file exists. Choose another name, or delete it");
        }
        ArchiveUrl place = parse(backup.groupUrl());
        try (ObjectDownloads downloads = ObjectDownloads.parallel(place.open(DiskRoom.ANY));
                InputStream in = downloads.open(backup.name())) {
            PortableSnapshot.save(in, file);
        } catch (NoSuchFileException e) {
            throw new IOException(failed + "the backup or the folder of the file does not exist. Check both", e);
        } catch (IOException e) {
            throw new IOException(FileErrors.explained(failed + e.getMessage(), e), e);
        }
    }

    private static ArchiveUrl parse(String url) {
        try {
            return ArchiveUrl.parse(ArchiveUrl.isUrl(requireNonNull(url, "url")) ? url : "file:" + url);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("Cannot use the URL of the backups: " + e.getMessage(), e);
        }
    }

    /** Returns the {@link Stored#time} of the newest backup that this member has written or found. */
    public Optional<Instant> lastSuccess() {
        return schedule.lastSuccess();
    }

    /** Returns the error of the last attempt of this member; empty if that has succeeded. */
    public Optional<Throwable> lastFailure() {
        return schedule.lastFailure();
    }

    /** Aborts a running backup, and returns when the schedule has stopped. The node continues. */
    @Override
    public void close() {
        schedule.stop();
    }
}
