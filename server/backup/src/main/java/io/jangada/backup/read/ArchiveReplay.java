package io.jangada.backup.read;

import io.jangada.api.internal.FolderTree;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.ArchivedChange;
import io.jangada.backup.format.DamagedObjectException;
import io.jangada.backup.format.ObjectWriter;
import io.jangada.backup.format.RecordedHashes;
import io.jangada.backup.store.ArchiveException;
import io.jangada.kv.BackupState;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.StoreHashes;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvResponse;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A temporary store that repeats the history of a cluster. It needs the memory and disk space of a member. Not
 * thread-safe.
 */
public final class ArchiveReplay implements AutoCloseable {
    /** The archive has no terms, because a restored cluster starts its own. */
    public static final long TERM = 1;

    private static final int BATCH_BYTES = 1 << 20;

    /** Sees each change before it is applied, and the end of each batch. */
    interface Observer {
        Observer NONE = new Observer() {};

        /** Returns whether the current batch must end before this change. */
        default boolean needsBorder(ArchivedChange change) {
            return false;
        }

        default void batchApplied() {}
    }

    private final BackupArchive archive;
    private final ArchiveTimeline timeline;
    private final ReplayReport report;
    private final @Nullable Path folder;
    private final KeyValueStore store;
    private ArchivePoint position = new ArchivePoint(0, 0, 0, 0);
    private long batchBytes;

    /** True if the position omits entries without changes, so that all times of one state give one index. */
    private boolean endsAtChange;

    /** Creates the store in a new subfolder, which {@link #close} deletes. */
    public ArchiveReplay(BackupArchive archive, ArchiveTimeline timeline, Path parent, ReplayReport report)
            throws IOException {
        this.archive = archive;
        this.timeline = timeline;
        this.report = report;
        this.folder = Files.createTempDirectory(parent, "jangada-replay-");
        try {
            ObjectWriter.loadCompression(folder);
            this.store = KeyValueStore.onDisk(folder.resolve("kv"));
        } catch (Throwable e) {
            FolderTree.delete(folder);
            throw e;
        }
        store.responses().enable();
    }

    /** Creates the store in memory. */
    public ArchiveReplay(BackupArchive archive, ArchiveTimeline timeline, ReplayReport report) {
        this.archive = archive;
        this.timeline = timeline;
        this.report = report;
        this.folder = null;
        this.store = KeyValueStore.inMemory();
    }

    public KeyValueStore store() {
        return store;
    }

    public ArchivePoint position() {
        return position;
    }

    /**
     * Brings the store to a moment. If a full backup is damaged, it starts from an earlier one.
     *
     * @throws ArchiveException if that is impossible; the message names the latest moment that can be restored
     */
    public void runTo(RestoreGoal goal) throws IOException {
        archive.forks().requireOneBranch(timeline, goal);
        ArchiveSpan span = timeline.spanOf(goal);
        // Times need not grow, so they count only inside the segment that has the goal.
        ArchiveObject period = goal.hasTime() ? timeline.periodOf(goal) : null;
        RestoreGoal border =
                period == null ? goal : RestoreGoal.ofIndex(period.from().index());
        Iterator<ArchiveObject> bases = span.basesOf(border).iterator();
        while (!tryLoad(bases.next(), bases.hasNext(), span)) {
            report.warn("starting from an earlier full backup");
        }
        endsAtChange = period != null;
        apply(span.segmentsAfter(position), border, Observer.NONE);
        if (period != null && period.kind() == ArchiveObject.Kind.CHANGES) {
            apply(List.of(period), goal, Observer.NONE);
        }
        archive.forks().warn(timeline, report);
    }

    private boolean tryLoad(ArchiveObject full, boolean hasAlternative, ArchiveSpan span) throws IOException {
        try {
            load(full);
            return true;
        } catch (DamagedObjectException e) {
            if (hasAlternative) {
                report.warn(String.valueOf(e.getMessage()));
                return false;
            }
            int earlier = timeline.spans().indexOf(span) - 1;
            throw new ArchiveException(e.getMessage() + ". "
                    + (earlier < 0
                            ? "There is no earlier full backup"
                            : timeline.latestRestorable(
                                    timeline.spans().get(earlier).last())));
        }
    }

    /** Replaces the state by a full backup. Returns the hash that the cluster has recorded for it. */
    long load(ArchiveObject full) throws IOException {
        long total = timeline.bytesOf(full);
        String step = "Reading the full backup of " + full.to().time();
        long hash = archive.reader().read(full, done -> progress(step, done, total), data -> {
            long recorded = data.readLong();
            store.restore(full.to().index(), TERM, data);
            return recorded;
        });
        position = full.to();
        return hash;
    }

    private void progress(String step, long done, long total) {
        if (done < total) {
            report.progress(step, done, total);
        }
    }

    /** Applies the segments that follow the current position, as far as the goal. */
    void apply(List<ArchiveObject> segments, RestoreGoal goal, Observer observer) throws IOException {
        List<ArchiveObject> needed = segments.stream()
                .takeWhile(segment -> !goal.isReachedAt(segment.from()))
                .toList();
        archive.reader().expect(needed);
        for (int i = 0; i < needed.size(); i++) {
            progress("Replaying the changes", i, needed.size());
            ArchivePoint before = position;
            try {
                if (!apply(needed.get(i), goal, observer, false)) {
                    return;
                }
            } catch (DamagedObjectException e) {
                throw new ArchiveException(e.getMessage() + ". " + timeline.latestRestorable(before));
            }
        }
    }

    /** Applies a segment. Returns false if the goal is inside it. After an exception, the store is unusable. */
    boolean apply(ArchiveObject segment, RestoreGoal goal, Observer observer, boolean comparesHash) throws IOException {
        return archive.reader().read(segment, _ -> {}, data -> {
            ArchivedChange change = next(segment, data);
            while (change.timeMillis() <= goal.timeMillis() && position.revision() < goal.revision()) {
                if (change.index() > goal.index()) {
                    // The goal can be an entry that is not a change.
                    position = new ArchivePoint(goal.index(), position.timeMillis(), position.revision(), 0);
                    break;
                }
                if (change.command().isEmpty()) {
                    position = endsAtChange ? position : segment.to();
                    endBatch(observer);
                    if (comparesHash) {
                        compareSample(segment, data);
                    }
                    return true;
                }
                if (change.revision() > goal.revision() && change.maxRevisionStep() > 1) {
                    throw new ArchiveException("the timeline has no revision " + goal.revision() + ": a recovery has"
                            + " raised the revision from " + position.revision() + " to " + change.revision()
                            + ". Choose one of these");
                }
                applyChange(segment, change, observer);
                change = following(change, segment, data, goal);
            }
            while (goal.hasTime() && !change.command().isEmpty()) {
                change = following(change, segment, data, goal);
            }
            endBatch(observer);
            return false;
        });
    }

    /** In a segment of release 0.4.0, the time can go back. */
    private static ArchivedChange following(
            ArchivedChange before, ArchiveObject segment, InputStream data, RestoreGoal goal) throws IOException {
        ArchivedChange change = next(segment, data);
        if (goal.hasTime() && change.timeMillis() < before.timeMillis() - ArchivePoint.TOLERANCE_MILLIS) {
            throw ArchiveTimeline.wrongClock(goal, List.of(segment));
        }
        return change;
    }

    private static ArchivedChange next(ArchiveObject segment, InputStream data) throws IOException {
        ArchivedChange change = ArchivedChange.read(data);
        if (change == null
                || change.index() > segment.to().index()
                || (change.command().isEmpty() && change.index() != segment.to().index())) {
            throw new DamagedObjectException(segment, "is foreign: its changes do not end where its name says");
        }
        return change;
    }

    private void applyChange(ArchiveObject segment, ArchivedChange change, Observer observer) throws IOException {
        if (observer.needsBorder(change) || batchBytes >= BATCH_BYTES) {
            endBatch(observer);
        }
        KvResponse response = store.apply(change.index(), TERM, change.command().array());
        if (response instanceof KvResponse.Refused || response.revision() != change.revision()) {
            throw new DamagedObjectException(
                    segment, "does not fit the state before it: revision " + change.revision() + " has another result");
        }
        batchBytes += change.bytes();
        position = new ArchivePoint(change.index(), change.timeMillis(), change.revision(), 0);
    }

    private void endBatch(Observer observer) {
        store.batchApplied(position.index(), TERM);
        batchBytes = 0;
        observer.batchApplied();
    }

    private void compareSample(ArchiveObject segment, DataInputStream data) throws IOException {
        if (data.readBoolean()) {
            long recorded = data.readLong();
            Bytes from = Bytes.wrap(data.readNBytes(data.readInt()));
            StoreHashes.OfPart sample = RecordedHashes.ofSample(store, position.revision(), from);
            if (sample == null || sample.hash() != recorded) {
                throw new DamagedObjectException(segment, "leads to other keys than the cluster had at " + position);
            }
        }
    }

    /** Returns the current state. Its stream is the same for all replays that end at this entry. */
    public BackupState state() {
        store.flush();
        return store.backup();
    }

    @Override
    public void close() throws IOException {
        try {
            store.close();
        } finally {
            if (folder != null) {
                FolderTree.delete(folder);
            }
        }
    }
}
