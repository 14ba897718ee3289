package io.jangada.backup.write;

import static java.util.Objects.requireNonNull;

import io.jangada.api.internal.PrivateFiles;
import io.jangada.backup.format.ArchiveObject;
import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.ArchivedChange;
import io.jangada.backup.format.ObjectWriter;
import io.jangada.backup.format.RecordedHashes;
import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.store.DiskRoom;
import io.jangada.backup.store.ObjectContent;
import io.jangada.backup.store.ObjectStore;
import io.jangada.kv.StoreHashes;
import io.jangada.kv.model.Bytes;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/** Writes the buffered changes to the archive. Not thread-safe. */
final class SegmentUpload {
    /** The temporary file of a segment fits into the margin above the disk reserve. */
    private static final long SEGMENT_BYTES = 16 << 20;

    private final ArchiveSettings settings;
    private final ObjectStore objects;
    private final RecordingStore source;

    /** The samples of the keys follow each other, so that a verification compares all keys in turn. */
    private Bytes sampleKey = Bytes.EMPTY;

    private boolean hasMarked;

    SegmentUpload(ArchiveSettings settings, ObjectStore objects, RecordingStore source) {
        this.settings = settings;
        this.objects = objects;
        this.source = source;
    }

    /** Writes the empty segment that starts a chain at this state. */
    ArchiveObject start(TimelineCursor cursor, ArchivePoint state) throws IOException {
        Long id = PointIds.ofStart(cursor.secret, source.store, state.index(), state.revision());
        ArchivePoint point = new ArchivePoint(
                state.index(),
                state.timeMillis(),
                state.revision(),
                id == null ? new PointIds(cursor.secret, source.clock.nanoTime()).finish() : id);
        return write(cursor, point, point.index(), point, true);
    }

    /** Writes the changes up to an applied entry, and returns the last segment. */
    ArchiveObject writeChanges(TimelineCursor cursor, long applied) throws IOException {
        return writeUpTo(cursor, new ArchivePoint(applied, 0, 0, 0), false);
    }

    /**
     * Records that the newest entries are no changes. A member that has got them in a snapshot learns only so that the
     * archive is complete.
     */
    ArchiveObject writeIdle(TimelineCursor cursor, long applied) throws IOException {
        ArchivePoint now = new ArchivePoint(applied, 0, source.store.revision(), 0);
        // Without a later change, the revision is that of this entry.
        return source.buffer.lastChange() <= applied ? writeUpTo(cursor, now, true) : requireNonNull(cursor.head());
    }

    /**
     * Writes the changes up to an applied entry, and returns the last segment.
     *
     * @param end the index and the revision of that entry
     * @param exactly whether the last segment ends at this entry even if that is not a change
     */
    ArchiveObject writeUpTo(TimelineCursor cursor, ArchivePoint end, boolean exactly) throws IOException {
        ArchiveObject head = requireNonNull(cursor.head());
        while (head.to().index() < end.index()
                && (exactly || source.buffer.firstChange(head.to().index(), end.index()) != null)) {
            head = write(cursor, head.to(), head.chain(), end, exactly);
            source.buffer.release(head.from().index());
        }
        return head;
    }

    /** Returns the period in which the cluster has had the state of this point; null if it is empty or has ended. */
    private ChangeTimes.@Nullable Period idleAfter(ArchivePoint point) {
        ChangeTimes.Period period = source.buffer.times.current();
        return source.buffer.lastChange() <= point.index() && period.sinceMillis() < period.untilMillis()
                ? period
                : null;
    }

    /**
     * Records until when the end of the archive was current, so that a reader can distinguish an idle cluster from a
     * stalled archive. The first mark can be empty: it shows that the timeline has such marks.
     */
    void markIdle(ArchiveObject head) throws IOException {
        ChangeTimes.Period idle = idleAfter(head.to());
        if (idle == null && hasMarked) {
            return;
        }
        ArchiveObject mark = new ArchiveObject(
                head.timeline(),
                ArchiveObject.Kind.IDLE,
                idle == null ? head.to() : idle.startAt(head.to()),
                idle == null ? head.to() : head.to().at(idle.untilMillis()),
                head.chain(),
                0);
        objects.create(mark.path(), ObjectContent.EMPTY);
        hasMarked = true;
        // Without a retention, servers need no permission to delete.
        if (!settings.retention().isZero()) {
            ArchiveObject.list(objects, mark.timeline(), mark.kind(), 0, other -> {
                if (!other.equals(mark) && other.to().index() <= mark.to().index()) {
                    objects.delete(other.path());
                }
                return true;
            });
        }
    }

    boolean hasMarked() {
        return hasMarked;
    }

    private ArchiveObject write(TimelineCursor cursor, ArchivePoint from, long chain, ArchivePoint end, boolean exactly)
            throws IOException {
        ArchiveObject.Kind kind = ArchiveObject.Kind.CHANGES;
        try (FileChannel file = PrivateFiles.temporary(settings.folder())) {
            Copy copy;
            ArchivePoint to;
            try (DataOutputStream out =
                    ObjectWriter.begin(DiskRoom.ANY.limit(file), settings.keys(), cursor.timeline, kind, from)) {
                copy = new Copy(out, from, new PointIds(cursor.secret, from.id()));
                source.buffer.read(from.index(), end.index(), copy);
                to = from.equals(end) ? from : copy.end(exactly && !copy.isFull ? end : copy.last);
                writeEnd(out, to);
            }
            ArchiveObject segment = new ArchiveObject(
                    cursor.timeline, kind, copy.from, to, chain, settings.keys().tag());
            // An object with this name has the same changes.
            objects.create(segment.path(), ObjectContent.of(file));
            cursor.written(segment);
            return segment;
        }
    }

    private void writeEnd(DataOutputStream out, ArchivePoint to) throws IOException {
        ArchivedChange.of(to.index(), to.revision(), to.timeMillis(), Bytes.EMPTY)
                .writeTo(out);
        StoreHashes.OfPart sample = RecordedHashes.ofSample(source.store, to.revision(), sampleKey);
        out.writeBoolean(sample != null);
        if (sample != null) {
            out.writeLong(sample.hash());
            out.writeInt(sampleKey.length());
            out.write(sampleKey.array());
            sampleKey = sample.next();
        }
    }

    /** Copies changes until the segment is full, or its times would not be continuous. */
    private final class Copy implements ChangeBuffer.Reader {
        private final OutputStream out;
        private final PointIds id;
        private ArchivePoint last;
        private ArchivePoint from;
        private long bytes;
        private boolean isFull;

        Copy(OutputStream out, ArchivePoint from, PointIds id) {
            this.out = out;
            this.from = from;
            this.last = from;
            this.id = id;
        }

        @Override
        public boolean accept(ArchivedChange change, ChangeTimes.Period before) throws IOException {
            if (change.timeMillis() == 0) {
                // The last changes must reach the archive even if no majority has answered since the start.
                long millis = Math.max(1, last.timeMillis());
                return accept(change.at(millis), new ChangeTimes.Period(millis, millis));
            }
            if (bytes == 0) {
                from = before.startAt(from);
            } else if (before.sinceMillis() != last.timeMillis()) {
                // Changes with unknown times share a segment.
                isFull = from.timeMillis() != last.timeMillis() || before.sinceMillis() < last.timeMillis();
                if (isFull) {
                    return false;
                }
                from = from.at(before.sinceMillis());
            }
            requireRevision(change.index(), change.revision(), change.maxRevisionStep());
            change.writeTo(out);
            id.add(change.checksum());
            last = new ArchivePoint(change.index(), change.timeMillis(), change.revision(), 0);
            bytes += change.bytes();
            isFull = bytes >= SEGMENT_BYTES;
            return !isFull;
        }

        ArchivePoint end(ArchivePoint point) throws IOException {
            requireRevision(point.index(), point.revision(), 0);
            id.add(point.index());
            ChangeTimes.Period idle = bytes == 0 ? idleAfter(from) : null;
            from = idle == null ? from : idle.startAt(from);
            long millis = idle == null ? last.timeMillis() : Math.max(from.timeMillis(), idle.untilMillis());
            return new ArchivePoint(point.index(), millis, point.revision(), id.finish());
        }

        /** {@code jangada recover} of release 0.7.0 can raise the revision without a command. */
        private void requireRevision(long index, long revision, long maxStep) throws IOException {
            if (revision < last.revision() || revision > last.revision() + maxStep) {
                source.buffer.forget(index);
                throw new ArchiveException("the revision has changed from " + last.revision() + " to " + revision
                        + " without a command. The archive continues with a new full backup");
            }
        }
    }
}
