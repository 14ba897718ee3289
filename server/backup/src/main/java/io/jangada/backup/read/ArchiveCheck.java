package io.jangada.backup.read;

import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.DamagedObjectException;
import io.jangada.backup.format.RecordedHashes;
import io.jangada.kv.BackupState;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Replays a timeline, and compares the states with the hashes that the cluster has recorded. Not thread-safe. */
public final class ArchiveCheck implements AutoCloseable {
    private final BackupArchive archive;
    private final ArchiveTimeline timeline;
    private final Path folder;
    private final ReplayReport report;
    private final List<String> problems = new ArrayList<>();

    /** Null from a damaged segment to the next intact full backup. */
    private @Nullable ArchiveReplay replay;

    private @Nullable ArchivePoint restorable;
    private long objects;

    /**
     * The result of a check.
     *
     * @param restorable the latest moment that can be restored; null if there is none
     */
    public record Result(
            long objects, List<String> problems, @Nullable ArchivePoint restorable) {}

    private ArchiveCheck(BackupArchive archive, ArchiveTimeline timeline, Path folder, ReplayReport report) {
        this.archive = archive;
        this.timeline = timeline;
        this.folder = folder;
        this.report = report;
    }

    /**
     * Checks all objects that a restore can need, and continues after damage.
     *
     * @param folder receives a temporary subfolder
     * @param newestOnly whether the check starts at the newest full backup
     */
    public static Result run(
            BackupArchive archive, ArchiveTimeline timeline, Path folder, ReplayReport report, boolean newestOnly)
            throws IOException {
        List<ArchiveSpan> spans = timeline.spans();
        if (newestOnly && !spans.isEmpty()) {
            ArchiveSpan last = spans.get(spans.size() - 1);
            ArchiveObject full = last.fulls().get(last.fulls().size() - 1);
            spans = List.of(new ArchiveSpan(List.of(full), last.segmentsAfter(full.to())));
        }
        try (ArchiveCheck check = new ArchiveCheck(archive, timeline, folder, report)) {
            for (ArchiveSpan span : spans) {
                check.check(span);
            }
            archive.forks().warn(timeline, report);
            boolean complete = timeline.isComplete();
            check.problems.addAll(0, newestOnly && complete ? List.of() : timeline.damage());
            if (!complete) {
                check.problems.add("the newest changes have no full backup");
            }
            return new Result(check.objects, check.problems, check.restorable);
        }
    }

    private void check(ArchiveSpan span) throws IOException {
        close();
        // The sort is stable, so a full backup follows the segment that ends at it.
        List<ArchiveObject> all = span.objects()
                .sorted(Comparator.comparingLong(object -> object.to().index()))
                .toList();
        archive.reader().expect(span.segments());
        for (int i = 0; i < all.size(); i++) {
            ArchiveObject object = all.get(i);
            report.progress("Verifying the objects since " + span.first().time(), i, all.size());
            objects++;
            try {
                if (object.kind() == ArchiveObject.Kind.FULL) {
                    checkFull(object);
                } else {
                    checkSegment(object);
                }
            } catch (DamagedObjectException e) {
                problems.add(String.valueOf(e.getMessage()));
            }
            restorable = replay == null ? restorable : object.to();
        }
    }

    private void checkFull(ArchiveObject full) throws IOException {
        // The replay so far stays usable if this backup is damaged.
        if (replay != null) {
            long recorded = archive.reader().read(full, _ -> {}, DataInputStream::readLong);
            if (hashOf(replay) != recorded) {
                problems.add("the changes up to " + full.to() + " lead to another state than the cluster had");
            }
            close();
        }
        ArchiveReplay fresh = new ArchiveReplay(archive, timeline, folder, report);
        try {
            long recorded = fresh.load(full);
            if (hashOf(fresh) != recorded) {
                throw new DamagedObjectException(full, "has another state than the cluster had");
            }
            replay = fresh;
        } finally {
            if (replay == null) {
                fresh.close();
            }
        }
    }

    private static long hashOf(ArchiveReplay replay) throws IOException {
        try (BackupState state = replay.store().backup()) {
            return RecordedHashes.ofState(state);
        }
    }

    private void checkSegment(ArchiveObject segment) throws IOException {
        try {
            if (replay == null) {
                archive.reader().read(segment, _ -> {}, data -> true);
            } else {
                replay.apply(segment, RestoreGoal.LATEST, ArchiveReplay.Observer.NONE, true);
            }
        } catch (DamagedObjectException e) {
            close();
            throw e;
        }
    }

    /** Deletes the temporary store. */
    @Override
    public void close() throws IOException {
        ArchiveReplay open = replay;
        replay = null;
        if (open != null) {
            open.close();
        }
    }
}
