package io.jangada.storage.shared;

import io.jangada.api.GroupId;
import io.jangada.api.spi.DiskFullException;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.Promised;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.file.Blocks;
import io.jangada.storage.file.Zeros;
import io.jangada.storage.format.GroupPrefix;
import io.jangada.storage.format.GroupTable;
import io.jangada.storage.format.LogSummary;
import io.jangada.storage.format.RecordBody;
import io.jangada.storage.format.RecordHeader;
import io.jangada.storage.format.SegmentHeader;
import io.jangada.storage.format.TableRow;
import io.jangada.storage.index.LogIndex;
import io.jangada.storage.index.RecordPlace;
import io.jangada.storage.log.LogFiles;
import io.jangada.storage.log.LogHead;
import io.jangada.storage.log.LogReader;
import io.jangada.storage.log.SegmentWriter;
import io.jangada.storage.recovery.RecoveredSharedLog;
import io.jangada.storage.segment.SegmentRemover;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Appends the records of all groups to the segments of a shared log. Each write ends with a {@link GroupTable} that
 * starts in a new block, and each segment starts with a complete one.
 *
 * <p>Not thread-safe, except for the counters. Do not use the writer after an operation of the disk has failed.
 */
public final class SharedWriter implements Closeable {
    /** A segment has room for this number of complete tables, even if that exceeds the usual size. */
    private static final int TABLES_PER_SEGMENT = 4;
    /** The bytes that a sync may copy, in addition to twice its own. */
    private static final int MIN_COPY_BYTES = 16 << 10;
    /** The bytes that a step of {@link #reclaim} may copy. */
    private static final int STEP_COPY_BYTES = 512 << 10;
    /** The time without syncs before a step of {@link #reclaim}. */
    private static final long STEP_PAUSE_NANOS = 20_000_000;

    private static final long FULL_DISK_PAUSE_NANOS = 1_000_000_000;

    private final LogFiles files;
    private final SegmentWriter segments;
    private final TablePlan tables;
    private final SegmentReclaimer reclaimer;
    /** The replicas that have changed since the last sync. */
    private final List<ReplicaLog> changed = new ArrayList<>();

    private final AtomicLong syncs = new AtomicLong();
    private final AtomicLong writtenBytes = new AtomicLong();
    private long nextSequence;
    /** The last record that is synced. */
    private long synced;
    /** The last record that a later one proves durable. */
    private long proven;
    /** The value of {@link #writtenBytes} when records were last moved or could have been. */
    private long bytesAtLastMove;
    /** The segment of the last sync for a group. {@link #reclaim} empties no later one, so its copying ends. */
    private long lastUsedSegment;
    /** The value of {@link #syncs} when the next step of {@link #reclaim} was planned. */
    private long syncsAtPlan;

    private long stepAtNanos;

    public SharedWriter(LogFiles files, RecoveredSharedLog recovered, LogReader reader) throws IOException {
        SegmentRemover remover = files.newRemover(recovered.otherSegments().keySet());
        this.files = files;
        this.nextSequence = recovered.nextSequence();
        this.synced = nextSequence - 1;
        this.tables = new TablePlan(recovered.lastReplica(), nextSequence);
        recovered.groups().forEach(group -> tables.replicas().add(new ReplicaLog(group)));
        this.reclaimer = new SegmentReclaimer(files, remover, reader, recovered.otherSegments());
        reclaimer.add(recovered.segment().header());
        this.segments = new SegmentWriter(
                files,
                recovered.segment(),
                recovered.end(),
                remover,
                () -> changed.forEach(replica -> replica.index().written()));
    }

    /** Returns the replicas that exist. */
    public List<ReplicaLog> replicas() {
        return List.copyOf(tables.replicas());
    }

    public long syncs() {
        return syncs.get();
    }

    public long writtenBytes() {
        return writtenBytes.get();
    }

    /** Returns the length of all segments, including spare ones. */
    public long diskBytes() {
        return reclaimer.segmentBytes() + files.spares().bytes();
    }

    public long movedRecords() {
        return reclaimer.movedRecords();
    }

    public long removedSegments() {
        return reclaimer.removedSegments();
    }

    /** Secures the disk space for these entries and this number of syncs. See {@link SegmentWriter#allocate}. */
    public void allocate(List<Entry> entries, int syncCount) throws IOException {
        int bodyLimit = LogHead.bodyLimit(files.allocator().segmentBytes());
        segments.allocate(
                LogHead.maxBytesOf(entries, bodyLimit) + (long) syncCount * (Blocks.BYTES + tables.maxSize()),
                Blocks.BYTES + (long) TABLES_PER_SEGMENT * tables.maxSize());
    }

    /** Returns whether {@link #appendCheckpoint} changes the log. */
    public boolean needsCheckpoint(ReplicaLog replica, long commitIndex) {
        return replica.head().isNewCommit(commitIndex) || replica.lastRecord > proven;
    }

    /** Returns the number of syncs that {@link #prepareStart} may need. */
    public int syncsForStart(ReplicaLog replica) {
        long own = Math.max(replica.changed ? 1 : 0, replica.createdWithSync - syncs.get());
        return (int) own + (replica.isDamaged() || replica.index().hasEntriesAfterGap() ? 2 : 0);
    }

    /** Adds an empty replica. Recovery discards it until it is {@linkplain #publish published}. */
    public ReplicaLog create(GroupId group, long folderId) throws IOException {
        makeRoomFor(0);
        ReplicaLog replica = ReplicaLog.unfinished(tables.newReplicaNumber(), group, folderId);
        tables.replicas().add(replica);
        setChanged(replica);
        return replica;
    }

    /** Finishes a new replica. It is durable after {@link #prepareStart}; all syncs until then count for it. */
    public ReplicaLog publish(ReplicaLog replica) throws IOException {
        if (replica.head().sequence() > 0) {
            sync(); // an interrupted write must not keep the row and lose records
        }
        setFlags(replica, 0);
        replica.createdWithSync = syncs.get() + 2; // see syncTwice
        return replica;
    }

    /** Durably removes a replica. */
    public void remove(ReplicaLog replica) throws IOException {
        setFlags(replica, TableRow.REMOVED);
        tables.replicas().remove(replica);
        reclaimer.requestCheck();
        syncTwice();
        replica.index().reset(0, 0);
    }

    private void setFlags(ReplicaLog replica, int flags) throws IOException {
        makeRoomFor(0);
        replica.setFlags(flags);
        setChanged(replica);
    }

    /** Stores a change that has no record in two tables, so that it survives the loss of one. */
    private void syncTwice() throws IOException {
        sync();
        sync();
    }

    /** Appends a batch that {@link LogHead#checked} has returned. */
    public void append(ReplicaLog replica, WriteBatch batch) throws IOException {
        LogHead head = replica.head();
        head.append(batch, LogHead.bodyLimit(files.allocator().segmentBytes()), new LogHead.Sink() {
            @Override
            public void append(RecordBody change) throws IOException {
                head.apply(change, placeFor(replica, change));
                encode(replica, change, 0);
            }

            @Override
            public void flush() throws IOException {
                segments.flush();
            }
        });
        LogBase base = batch.base();
        if (base != null) {
            replica.compactMemberships(base.index());
            reclaimer.requestCheck();
        }
    }

    /** Appends intact entries after a gap of a log that is imported. They are readable after the next sync. */
    public void appendAfterGap(ReplicaLog replica, List<Entry> entries) throws IOException {
        int bodyLimit = LogHead.bodyLimit(files.allocator().segmentBytes());
        int from = 0;
        while (from < entries.size()) {
            List<Entry> part = entries.subList(from, LogHead.endOfRecord(entries, from, bodyLimit));
            RecordPlace place = placeFor(replica, RecordBody.of(part));
            replica.index()
                    .appendAfterGap(place, part.get(0).index(), part.get(0).term(), part.size());
            encodeCopy(replica, part, place);
            from += part.size();
        }
    }

    private @Nullable RecordPlace appendCopy(ReplicaLog replica, List<Entry> entries) throws IOException {
        try {
            allocate(entries, 1);
        } catch (DiskFullException e) {
            return null;
        }
        RecordPlace place = placeFor(replica, RecordBody.of(entries));
        encodeCopy(replica, entries, place);
        return place;
    }

    private void encodeCopy(ReplicaLog replica, List<Entry> entries, RecordPlace place) throws IOException {
        replica.head().apply(RecordBody.of(List.of()), place);
        encode(replica, RecordBody.of(entries), RecordHeader.MOVED);
    }

    /** Reserves the space for the next record, and returns its location. */
    private RecordPlace placeFor(ReplicaLog replica, RecordBody change) throws IOException {
        int maxSize = Math.addExact(replica.head().maxSizeOf(change), GroupPrefix.BYTES);
        makeRoomFor(maxSize);
        segments.reserve(maxSize);
        setChanged(replica);
        return new RecordPlace(segments.header().number(), segments.end(), maxSize);
    }

    /** Writes a record that has been applied to the space that {@link #placeFor} has reserved. */
    private void encode(ReplicaLog replica, RecordBody change, int flags) {
        LogHead head = replica.head();
        RecordBody body = head.bodyOf(change);
        long binding = segments.header().segmentId() + segments.end();
        ByteBuffer bytes = segments.bytes();
        int at = bytes.position();
        replica.prefix().encode(bytes.position(at + RecordHeader.BYTES));
        body.encode(bytes);
        replica.lastRecord = nextSequence++;
        body.finish(
                        bytes,
                        at,
                        replica.lastRecord,
                        synced,
                        head.summary(),
                        RecordHeader.GROUP | flags | head.stateFlags())
                .encode(bytes, at, binding);
    }

    private void setChanged(ReplicaLog replica) {
        if (!replica.changed) {
            replica.changed = true;
            changed.add(replica);
            tables.changed(replica);
        }
    }

    /** See {@link io.jangada.api.spi.Storage#writeCheckpoint}. The checkpoint is the row in the next table. */
    public boolean appendCheckpoint(ReplicaLog replica, long commitIndex) throws IOException {
        if (!replica.head().commit(commitIndex) && replica.lastRecord <= proven) {
            return false;
        }
        makeRoomFor(0);
        setChanged(replica);
        return true;
    }

    /**
     * Brings a replica into a state that recovery could return, for a node that starts while the log is open. If a read
     * has failed, the damaged records become gaps.
     */
    public ReplicaLog.Start prepareStart(ReplicaLog replica) throws IOException {
        while (replica.changed || syncs.get() < replica.createdWithSync) {
            sync();
        }
        List<LogIndex.Span> damaged = replica.takeDamage() ? reclaimer.damagedRecordsOf(replica) : List.of();
        if (!damaged.isEmpty() || replica.index().hasEntriesAfterGap()) {
            makeRoomFor(0);
            damaged.forEach(span -> replica.head().lose(span.firstIndex(), span.lastIndex()));
            replica.index().separateRanges();
            reclaimer.requestCheck();
            replica.head().skipSequence();
            setChanged(replica);
            syncTwice();
        }
        return replica.start();
    }

    /** Makes all changes durable if this replica has one. */
    public void syncIfChanged(ReplicaLog replica) throws IOException {
        if (replica.changed) {
            sync();
        }
    }

    /** Makes all changes durable with one write and one sync. Old records may be moved with them. */
    public void sync() throws IOException {
        if (segments.end() == segments.durable()) {
            makeRoomFor(0);
            segments.fillAhead(); // the log is idle
        }
        long newBytes = writtenBytes.get() - bytesAtLastMove + segments.end() - segments.durable();
        syncWithCopies(MIN_COPY_BYTES + 2 * newBytes);
        lastUsedSegment = segments.header().number();
    }

    /** See {@link io.jangada.storage.SharedLog#onOverBudget}. */
    public void onOverBudget(long reserveBytes, Consumer<GroupId> callback) {
        reclaimer.logBudget.onExcess(reserveBytes, callback);
    }

    /** See {@link io.jangada.storage.SharedLog#reclaim}. */
    public long reclaim(long nowNanos) throws IOException {
        long retryAtNanos = reclaimer.retryIfDue(nowNanos);
        if (!reclaimer.hasRemovals() && !reclaimer.hasCopiesUpTo(lastUsedSegment)) {
            return retryAtNanos;
        }
        if (syncs.get() != syncsAtPlan) {
            stepAtNanos = nowNanos + STEP_PAUSE_NANOS;
        } else if (nowNanos - stepAtNanos >= 0) {
            stepAtNanos = nowNanos + (reclaimStep() ? STEP_PAUSE_NANOS : FULL_DISK_PAUSE_NANOS);
        }
        syncsAtPlan = syncs.get();
        return stepAtNanos;
    }

    /** Returns false if the step has to wait for disk space. */
    private boolean reclaimStep() throws IOException {
        if (changed.isEmpty()) {
            reclaimer.removeUnneeded(tables, segments.header());
        }
        boolean copies = reclaimer.hasCopiesUpTo(lastUsedSegment);
        if (!copies && !reclaimer.needsTable() && changed.isEmpty()) {
            return true;
        }
        int copyBytes = copies ? Math.min(STEP_COPY_BYTES, files.allocator().segmentBytes() / 4) : 0;
        if (!segments.hasSpaceFor(2L * copyBytes + Blocks.BYTES + tables.maxSize())) {
            return false;
        }
        try {
            allocate(List.of(), 1);
        } catch (DiskFullException e) {
            return false;
        }
        makeRoomFor(0);
        if (reclaimer.needsTable()) {
            tables.requestComplete();
        }
        syncWithCopies(copyBytes);
        return true;
    }

    private void syncWithCopies(long maxCopyBytes) throws IOException {
        reclaimer.copyOldRecords(maxCopyBytes, this::appendCopy);
        finishWrite();
        bytesAtLastMove = writtenBytes.get();
        segments.prepareNext();
        reclaimer.afterSync(tables, segments.header());
    }

    private void finishWrite() throws IOException {
        int padding = (int) (Blocks.roundUp(segments.end()) - segments.end());
        GroupTable.Encoded table = tables.next(segments.end() + padding - segments.durable());
        ByteBuffer bytes = segments.reserve(padding + table.maxSize());
        Zeros.put(bytes, padding);
        long position = segments.end();
        long sequence = nextSequence++;
        table.write(bytes, sequence, synced, segments.header().segmentId() + position);
        writtenBytes.addAndGet(segments.end() - segments.durable());
        segments.sync(null);
        syncs.incrementAndGet();
        changed.forEach(replica -> replica.setSynced(sequence));
        changed.clear();
        tableWritten(table, sequence, segments.end() - position);
    }

    private void tableWritten(GroupTable.Encoded table, long sequence, long bytes) {
        proven = synced;
        synced = sequence;
        tables.written(table, sequence, bytes, segments.header().number());
    }

    /** Starts the next segment unless this one has room for a record of this length, and for the table after it. */
    private void makeRoomFor(int recordBytes) throws IOException {
        long needed = (long) recordBytes + Blocks.BYTES + tables.maxSize();
        if (segments.canAppend(needed)) {
            return;
        }
        if (segments.end() != segments.durable()) {
            finishWrite();
        }
        long number = segments.header().number() + 1;
        SegmentHeader header = new SegmentHeader(
                files.folder().owner(),
                number,
                files.folder().segmentId(number),
                files.allocator().capacityFor(Blocks.roundUp(needed + (long) TABLES_PER_SEGMENT * tables.maxSize())),
                nextSequence,
                LogSummary.EMPTY,
                Promised.NOTHING,
                0);
        GroupTable.Encoded table = tables.complete();
        ByteBuffer record = table.asFirstRecord(header);
        segments.startNext(header, record);
        writtenBytes.addAndGet(record.remaining());
        reclaimer.add(header);
        tableWritten(table, nextSequence++, record.remaining());
        tables.requestComplete();
    }

    /** Ends the log with a complete table that proves all records durable, unless it already does. */
    public void finish() throws IOException {
        if (!changed.isEmpty()) {
            finishWrite();
        }
        if (segments.isLost()
                || !tables.lastWasComplete()
                || tables.replicas().stream().anyMatch(replica -> replica.lastRecord > proven)) {
            makeRoomFor(0);
            tables.requestComplete();
            finishWrite();
        }
    }

    /** Closes the files. Discards records that are not synced. */
    @Override
    public void close() throws IOException {
        segments.close();
    }
}
