package io.jangada.backup.read;

import io.jangada.backup.format.ArchivePoint;
import java.time.Instant;

/** The moment to restore. At most one of its three limits is set. */
public record RestoreGoal(long index, long revision, long timeMillis) {
    private static final long NONE = Long.MAX_VALUE;

    public static final RestoreGoal LATEST = new RestoreGoal(NONE, NONE, NONE);

    /** Returns the moment right after the change that has created this revision. */
    public static RestoreGoal ofRevision(long revision) {
        return new RestoreGoal(NONE, revision, NONE);
    }

    /** Returns the moment with all changes up to this time. */
    public static RestoreGoal ofTime(Instant time) {
        return new RestoreGoal(NONE, NONE, time.toEpochMilli());
    }

    boolean hasRevision() {
        return revision != NONE;
    }

    boolean hasTime() {
        return timeMillis != NONE;
    }

    /** Returns the moment with all log entries up to this one. */
    public static RestoreGoal ofIndex(long index) {
        return new RestoreGoal(index, NONE, NONE);
    }

    /** Returns whether the moment is before this point. */
    boolean isBefore(ArchivePoint point) {
        return point.index() > index || point.revision() > revision || point.timeMillis() > timeMillis;
    }

    /** Returns whether a replay at this border of a segment needs no further one. */
    boolean isReachedAt(ArchivePoint point) {
        return point.index() >= index || point.revision() >= revision || point.timeMillis() >= timeMillis;
    }

    @Override
    public String toString() {
        return hasRevision()
                ? "revision " + revision
                : hasTime()
                        ? Instant.ofEpochMilli(timeMillis).toString()
                        : index != NONE ? "index " + index : "the latest moment";
    }
}
