package io.jangada.storage.log;

import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Promised;
import io.jangada.core.step.WriteBatch;
import io.jangada.core.step.WriteBatch.SalvageFate;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.format.Checkpoint;
import io.jangada.storage.format.Checksum;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.format.LogSummary;
import io.jangada.storage.format.Mark;
import io.jangada.storage.format.RecordBody;
import io.jangada.storage.format.RecordHeader;
import io.jangada.storage.format.SegmentHeader;
import io.jangada.storage.format.TruncationSummary;
import io.jangada.storage.index.LogIndex;
import io.jangada.storage.recovery.RecoveredLog;
import io.jangada.storage.segment.OpenSegment;
import io.jangada.storage.segment.SegmentAllocator;
import io.jangada.storage.segment.SegmentRemover;
import io.jangada.storage.segment.SegmentTail;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Appends to the log. Collects records in memory, writes them to the current segment with each sync, and creates the
 * next segment when the current one is full.
 *
 * <p>For the journal thread only. Do not use the writer after it has thrown an exception.
 */
public final class LogWriter implements Closeable {
    /** To read one entry, its whole record must be checked. So only a single larger entry exceeds this limit. */
    private static final int MAX_BODY_BYTES = 64 << 10;

    private final Disk disk;
    private final FolderIdentity folder;
    private final LogIndex index;
    private final SegmentAllocator allocator;
    private final SegmentRemover remover;
    private final SegmentBuffer buffer;

    private OpenSegment segment;
    /** The offset up to which the segment is synced. */
    private long durable;

    private long nextSequence;
    private HardState hardState;
    private Promised promised;
    private TruncationSummary truncation;
    /** The last record that is synced. */
    private long synced;

    private Checkpoint checkpoint;

    public LogWriter(
            Disk disk,
            FolderIdentity folder,
            RecoveredLog recovered,
            SegmentAllocator allocator,
            SegmentRemover remover,
            int bufferBytes)
            throws IOException {
        this.disk = disk;
        this.folder = folder;
        this.index = recovered.index();
        this.allocator = allocator;
        this.remover = remover;
        if (index.baseIndex() > 0) {
            remover.requestCheck();
        }
        this.segment = recovered.segment();
        this.durable = recovered.end();
        this.nextSequence = recovered.nextSequence();
        this.hardState = recovered.summary().hardState();
        this.truncation = recovered.summary().truncation();
        this.synced = nextSequence - 1;
        this.checkpoint = recovered.checkpoint();
        this.promised = recovered.state().promised();
        this.buffer = new SegmentBuffer(disk, bufferBytes);
        buffer.resume(segment.file(), durable);
    }

    /** Appends the batch as one record, or as several if it is large or its entries have different terms. */
    public void append(WriteBatch requested) throws IOException {
        WriteBatch batch = withoutUnnecessaryAdoption(requested);
        BatchCheck.require(batch, hardState, index);
        List<Entry> entries = batch.entries();
        Promised newPromised = batch.promised();
        promised = newPromised != null ? newPromised : promised;
        SalvageFate fate = BatchCheck.fateOfSalvage(batch, index);
        SalvageFate first = fate == SalvageFate.DROP ? fate : SalvageFate.KEEP;
        HardState newState = batch.hardState();
        LogBase base = batch.base();
        long truncateAfter = batch.truncateAfter();
        int from = 0;
        boolean more = newState != null
                || base != null
                || batch.truncates()
                || batch.promised() != null
                || first != SalvageFate.KEEP
                || !entries.isEmpty();
        while (more) {
            int to = endOfRecord(entries, from);
            appendRecord(new RecordBody(newState, base, truncateAfter, null, entries.subList(from, to), first));
            newState = null;
            base = null;
            truncateAfter = WriteBatch.KEEP_ALL;
            first = SalvageFate.KEEP;
            from = to;
            more = from < entries.size();
        }
        if (fate == SalvageFate.ADOPT) {
            flush(); // unwritten entries must be the last ones of the log
            appendRecord(new RecordBody(null, null, WriteBatch.KEEP_ALL, null, List.of(), fate));
        }
    }

    /** See {@link io.jangada.api.spi.Storage#writeCheckpoint}. */
    public boolean appendCheckpoint(long commitIndex) throws IOException {
        boolean isNew =
                commitIndex > Math.max(checkpoint.commitIndex(), index.baseIndex()) && commitIndex <= index.lastIndex();
        if (!isNew && checkpoint.coversAll()) {
            return false;
        }
        boolean allSynced = buffer.end() == durable;
        checkpoint = new Checkpoint(isNew ? commitIndex : checkpoint.commitIndex(), false);
        appendRecord(new RecordBody(null, null, WriteBatch.KEEP_ALL, null, List.of(), SalvageFate.KEEP));
        checkpoint = new Checkpoint(checkpoint.commitIndex(), allSynced);
        return true;
    }

    /** Removes {@link SalvageFate#ADOPT} from a batch whose base already closes the gap. */
    private WriteBatch withoutUnnecessaryAdoption(WriteBatch batch) {
        LogBase base = batch.base();
        boolean adopted =
                base != null && !base.reset() && batch.salvage() == SalvageFate.ADOPT && index.closesGap(base.index());
        return !adopted
                ? batch
                : new WriteBatch(
                        batch.sequence(),
                        batch.hardState(),
                        base,
                        batch.truncateAfter(),
                        batch.entries(),
                        batch.promised(),
                        SalvageFate.KEEP);
    }

    /** Returns the end of the entries that fit into one record. They all have the same term. */
    private int endOfRecord(List<Entry> entries, int from) {
        int bodyLimit = Math.min(MAX_BODY_BYTES, allocator.segmentBytes() / 4);
        long bytes = 0;
        int to = from;
        while (to < entries.size()
                && entries.get(to).term() == entries.get(from).term()) {
            bytes += entries.get(to).weight();
            if (bytes > bodyLimit && to > from) {
                break;
            }
            to++;
        }
        return to;
    }

    /** Appends a record with this change, and with the acknowledged positions that the log has not reached then. */
    private void appendRecord(RecordBody change) throws IOException {
        int maxSize = change.recordSize(!promised.isNothing());
        if (buffer.end() + maxSize + Mark.ROOM > segment.header().capacity()) {
            startNextSegment(maxSize);
        }
        if (buffer.isFullWith(maxSize)) {
            flush();
        }
        buffer.reserve(maxSize);
        long position = buffer.end();
        apply(change, position);
        RecordBody body = promised.isNothing() ? change : change.withPromised(promised);
        ByteBuffer bytes = buffer.bytes();
        int at = bytes.position();
        int bodyAt = at + RecordHeader.BYTES;
        bytes.position(bodyAt);
        body.encode(bytes);
        int length = bytes.position() - bodyAt;
        while (bytes.position() % RecordHeader.ALIGNMENT != 0) {
            bytes.put((byte) 0);
        }
        RecordHeader header =
                body.header(length, Checksum.of(bytes, bodyAt, length), nextSequence, durable, summary(), stateFlags());
        withCommitted(header).encode(bytes, at, segment.header().segmentId() + position);
        nextSequence++;
        if (checkpoint.coversAll()) {
            checkpoint = new Checkpoint(checkpoint.commitIndex(), false);
        }
    }

    private RecordHeader withCommitted(RecordHeader header) {
        long committed = checkpoint.commitIndex();
        return header.isCheckpoint() && committed > index.baseIndex() && committed <= index.lastIndex()
                ? header.withCommitted(committed, index.termOf(committed))
                : header;
    }

    private LogSummary summary() {
        return index.summary(hardState, truncation);
    }

    /** Returns the header flags that describe the log, in addition to its summary. */
    private int stateFlags() {
        return (index.hasEntriesAfterGap() ? RecordHeader.SALVAGE : 0)
                | (truncation.sequence() > synced ? RecordHeader.UNSYNCED_TRUNCATION : 0);
    }

    /** Applies the change of the record at this offset to the state in memory. */
    private void apply(RecordBody change, long position) {
        HardState newState = change.hardState();
        hardState = newState != null ? newState : hardState;
        LogBase base = change.base();
        if (base != null) {
            if (base.reset()) {
                index.reset(base.index(), base.term());
                truncated(base.index());
            } else {
                index.compact(base.index(), base.term());
            }
            remover.requestCheck();
        }
        if (change.truncateAfter() != WriteBatch.KEEP_ALL) {
            index.truncate(change.truncateAfter());
            truncated(change.truncateAfter());
        }
        if (change.salvage() == SalvageFate.DROP) {
            index.discardAfterGaps();
            truncated(index.lastIndex());
        }
        if (!change.entries().isEmpty()) {
            index.appendUnwritten(segment.header().number(), position, change.entries());
        }
        if (change.salvage() == SalvageFate.ADOPT) {
            index.adopt();
        }
        promised = promised.isNothing() ? promised : remainingPromised();
    }

    private void truncated(long after) {
        if (after < checkpoint.commitIndex()) {
            // Only a forced recovery or the loss of a snapshot removes committed entries.
            checkpoint = new Checkpoint(0, false);
        }
        truncation = truncation.next(nextSequence, after, synced);
    }

    /** Returns the acknowledged positions that the log has not reached yet. */
    private Promised remainingPromised() {
        LogPosition last = new LogPosition(index.lastIndex(), index.lastTerm());
        if (!promised.possible().isAfter(last)) {
            return Promised.NOTHING;
        }
        boolean certainReached = !promised.certain().isAfter(last);
        return certainReached ? new Promised(Promised.NOTHING.certain(), promised.possible()) : promised;
    }

    /** Makes all appended records durable with one write and one sync. Does neither if there are no new records. */
    public void sync() throws IOException {
        long recordsEnd = buffer.end();
        if (recordsEnd != durable) {
            Mark.of(nextSequence - 1, durable, recordsEnd, summary(), promised, stateFlags())
                    .encodeAtBlock(buffer.bytes(), recordsEnd, segment.header().segmentId());
            write(recordsEnd); // the next records replace the mark
            segment.file().force(false);
            durable = recordsEnd;
            synced = nextSequence - 1;
        }
        if (durable > segment.header().capacity() / 2) {
            allocator.prepare();
        }
        if (remover.isCheckNeeded()) {
            remover.keepFrom(index.firstSegment(segment.header().number()));
        }
        remover.proceed();
    }

    /** Returns the first segment that the log needs. Earlier ones may be removed at any time. */
    public long firstSegment() {
        return remover.firstNeeded();
    }

    /** Writes all records without a sync. */
    private void flush() throws IOException {
        if (buffer.hasUnwritten()) {
            write(buffer.end());
        }
    }

    private void write(long recordsEnd) throws IOException {
        buffer.write(segment.file(), recordsEnd, segment.header().capacity());
        index.written();
    }

    /**
     * Completes this segment and creates the next one. The complete segment is synced before the next one gets its
     * name, so an interrupted write can only affect the last segment.
     */
    private void startNextSegment(int recordBytes) throws IOException {
        sync();
        long number = segment.header().number() + 1;
        SegmentHeader header = new SegmentHeader(
                folder.owner(),
                number,
                folder.segmentId(number),
                allocator.capacityFor(recordBytes),
                nextSequence,
                summary(),
                promised,
                index.hasEntriesAfterGap() ? SegmentHeader.SALVAGE : 0);
        OpenSegment next = allocator.create(header);
        OpenSegment complete = segment;
        segment = next;
        new SegmentTail(disk, complete.file(), complete.header().segmentId())
                .writeEnd(Mark.endBefore(header, buffer.end()));
        remover.add(complete.header().number());
        durable = SegmentHeader.FIRST_RECORD_AT;
        buffer.startAt(durable);
        complete.file().close();
    }

    /** Closes the files. Discards records that are not synced. */
    @Override
    public void close() throws IOException {
        try {
            segment.file().close();
        } finally {
            try {
                allocator.close();
            } finally {
                remover.close();
            }
        }
    }
}
