package io.jangada.backup.read;

import static java.util.Objects.requireNonNull;

import io.jangada.backup.store.ArchiveException;

/** The choices that all members of a restored cluster must share. */
public record RestorePlan(ArchiveTimeline timeline, RestoreGoal goal) {
    /** Returns the plan for a moment. Release 0.4.0 has not recorded idle times, so its end stands for later ones. */
    public static RestorePlan of(BackupArchive archive, ArchiveTimeline timeline, RestoreGoal asked)
            throws ArchiveException {
        boolean hasLaterChanges = archive.timelines().stream()
                .anyMatch(other -> other.name().cluster() == timeline.name().cluster()
                        && other.name().origin() == timeline.name().origin()
                        && requireNonNull(other.end()).index()
                                > requireNonNull(timeline.end()).index());
        RestoreGoal goal = !hasLaterChanges && timeline.lacksIdleTimes() && timeline.endsBefore(asked)
                ? RestoreGoal.LATEST
                : asked;
        // An impossible moment fails here, before any work.
        timeline.spanOf(goal);
        return new RestorePlan(timeline, goal);
    }
}
