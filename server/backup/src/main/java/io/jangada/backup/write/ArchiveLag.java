package io.jangada.backup.write;

import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivedChange;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Measures by how much the archive lags this member. One thread updates it, and any thread reads the status. */
final class ArchiveLag {
    /** The time that a full backup may take, in addition to its interval. */
    private static final Duration GRACE = Duration.ofHours(1);

    private final ArchiveSettings settings;
    private final RecordingStore source;
    private final FullBackups fulls;
    private final AtomicLong gaps = new AtomicLong();

    private volatile @Nullable ArchiveObject head;

    /** The archive has all changes up to this index, which can be after its end. */
    private volatile long archived;

    /** Each change that cannot be restored was applied at this time or later. */
    private volatile long safeNanos;

    ArchiveLag(ArchiveSettings settings, RecordingStore source, FullBackups fulls) {
        this.settings = settings;
        this.source = source;
        this.safeNanos = source.clock.nanoTime();
        this.fulls = fulls;
    }

    @Nullable
    ArchiveObject head() {
        return head;
    }

    void countGap() {
        gaps.incrementAndGet();
    }

    /** Records the newest segment. */
    void seen(@Nullable ArchiveObject newest) {
        if (!Objects.equals(head, newest)) {
            archived = newest == null ? 0 : newest.to().index();
            head = newest;
        }
    }

    /** Returns whether this member has changes that the archive may lack. */
    boolean hasChanges() {
        ArchiveObject newest = head;
        // A member that has got a snapshot cannot compare that segment, which can be of another history.
        return newest == null
                || source.buffer.lastChange() > archived
                || source.store.revision() > newest.to().revision();
    }

    private boolean hasBase() {
        ArchiveObject newest = head;
        return newest != null && fulls.isBaseOf(newest);
    }

    /** Returns whether a change cannot be restored yet. */
    boolean update() {
        long now = source.clock.nanoTime();

        boolean waiting = hasChanges() || !hasBase();
        if (!waiting) {
            safeNanos = now;
        }
        return waiting;
    }

    /**
     * Finds the oldest waiting change. The buffer must cover the end of the archive.
     *
     * @param sinceNanos all entries after {@code applied} are newer than this time. They can arrive during an upload.
     */
    void measure(long applied, long sinceNanos) throws IOException {
        long now = source.clock.nanoTime();
        ArchivedChange first = source.buffer.firstChange(archived, applied);
        if (first == null) {
            archived = Math.max(archived, applied);
        }
        long ageMillis = first == null ? 0 : source.clock.epochMillis() - first.timeMillis();
        if (hasBase() && ageMillis >= 0 && (first == null || first.timeMillis() != 0)) {
            safeNanos = first == null ? sinceNanos : now - (ageMillis + 1) * 1_000_000;
        }
    }

    ArchiveStatus status(String problem) {
        ArchiveObject newest = head;
        ArchiveObject full = fulls.newest();
        return new ArchiveStatus(
                newest == null ? 0 : newest.to().revision(),
                newest == null ? 0 : newest.to().timeMillis(),
                full == null ? 0 : full.to().timeMillis(),
                hasChanges() || !hasBase() ? 1 + Math.max(0, source.clock.nanoTime() - safeNanos) / 1_000_000 : 0,
                settings.interval().toMillis(),
                gaps.get() + fulls.losses() + source.buffer.times.jumps(),
                problem.isEmpty() && full != null && isOverdue(full)
                        ? "the newest full backup is overdue. Check that the leader has backup-url, and see its log"
                        : problem);
    }

    private boolean isOverdue(ArchiveObject full) {
        return full.to()
                .time()
                .plus(settings.fullInterval().multipliedBy(2))
                .plus(GRACE)
                .isBefore(Instant.ofEpochMilli(source.clock.epochMillis()));
    }
}
