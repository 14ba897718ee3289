package io.jangada.backup.read;

import static java.util.Objects.requireNonNull;

import io.jangada.backup.store.ArchiveException;

/**
 * The choices that all members of a restored cluster must share.
 *
 * @param bump the amount that raises the revision above all that clients of the archived clusters have seen
 */
public record RestorePlan(ArchiveTimeline timeline, RestoreGoal goal, long bump) {
    private static final long BUMP_STEP = 1_000_000_000;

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
        ArchiveSpan span = timeline.spanOf(goal);
        long lost = archive.highestRevision() - span.first().revision();
        long steps = (lost + BUMP_STEP / 2) / BUMP_STEP + 1;
        return new RestorePlan(timeline, goal, steps * BUMP_STEP);
    }
}
