package io.jangada.storage.log;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.format.Mark;
import io.jangada.storage.format.RecordBody;
import io.jangada.storage.format.RecordHeader;
import io.jangada.storage.format.SegmentHeader;
import io.jangada.storage.index.LogIndex;
import io.jangada.storage.index.RecordPlace;
import io.jangada.storage.recovery.RecoveredLog;
import io.jangada.storage.segment.SegmentRemover;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends to the log of one node. Writes the records to the current segment with each sync, and creates the next
 * segment when the current one is full.
 *
 * <p>For the journal thread only. Do not use the writer after it has thrown an exception, except as
 * {@link SegmentWriter#allocate} describes.
 */
public final class LogWriter implements LogHead.Sink, Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);

    private final LogFiles files;
    private final LogHead head;
    private final SegmentRemover remover;
    private final SegmentWriter segments;
    /** True if a checkpoint proves all other records durable. */
    private boolean allProven;

    public LogWriter(LogFiles files, RecoveredLog recovered) throws IOException {
        LogIndex index = recovered.index();
        this.files = files;
        this.head = new LogHead(
                index,
                recovered.summary(),
                recovered.state().promised(),
                recovered.nextSequence() - 1,
                recovered.checkpoint().commitIndex());
        this.allProven = recovered.checkpoint().coversAll();
        this.remover = files.newRemover(recovered.otherSegments());
        if (index.baseIndex() > 0) {
            remover.requestCheck();
        }
        this.segments = new SegmentWriter(files, recovered.segment(), recovered.end(), remover, index::written);
    }

    /** Secures the disk space for these entries and any other change. See {@link SegmentWriter#allocate}. */
    public void allocate(List<Entry> entries, long otherBytes) throws IOException {
        int bodyLimit = LogHead.bodyLimit(files.allocator().segmentBytes());
        segments.allocate(otherBytes + LogHead.maxBytesOf(entries, bodyLimit), 0);
    }

    /** Returns whether {@link #appendCheckpoint} may write a record. */
    public boolean needsCheckpoint(long commitIndex) {
        return !allProven || head.isNewCommit(commitIndex);
    }

    /** Appends the batch as one record, or as several if it is large or its entries have different terms. */
    public void append(WriteBatch batch) throws IOException {
        head.append(head.checked(batch), LogHead.bodyLimit(files.allocator().segmentBytes()), this);
    }

    /** See {@link io.jangada.api.spi.Storage#writeCheckpoint}. */
    public boolean appendCheckpoint(long commitIndex) throws IOException {
        if (!head.commit(commitIndex) && allProven) {
            return false;
        }
        boolean allSynced = segments.end() == segments.durable();
        append(RecordBody.of(List.of()));
        if (allSynced) {
            segments.fillAhead(); // the log is idle
        }
        allProven = allSynced;
        return true;
    }

    @Override
    public void append(RecordBody change) throws IOException {
        int maxSize = head.maxSizeOf(change);
        if (!segments.canAppend(maxSize)) {
            startNextSegment(maxSize);
        }
        ByteBuffer bytes = segments.reserve(maxSize);
        long position = segments.end();
        head.apply(change, new RecordPlace(segments.header().number(), position, maxSize));
        if (change.base() != null) {
            remover.requestCheck();
        }
        RecordBody body = head.bodyOf(change);
        int at = bytes.position();
        body.encode(bytes.position(at + RecordHeader.BYTES));
        RecordHeader header =
                body.finish(bytes, at, head.sequence(), segments.durable(), head.summary(), head.stateFlags());
        if (header.isCheckpoint()) {
            LogPosition committed = head.committed();
            header = header.withCommitted(committed.index(), committed.term());
        }
        header.encode(bytes, at, segments.header().segmentId() + position);
        allProven = false;
    }

    @Override
    public void flush() throws IOException {
        segments.flush();
    }

    /** Makes all appended records durable with one write and one sync. Does neither if there are no new records. */
    public void sync() throws IOException {
        if (segments.end() != segments.durable()) {
            segments.sync(Mark.of(
                    head.sequence(),
                    segments.durable(),
                    segments.end(),
                    head.summary(),
                    head.promised(),
                    head.stateFlags()));
            head.setSynced();
        }
        segments.prepareNext();
        if (remover.isCheckNeeded()) {
            remover.keepFrom(head.index().firstSegment(segments.header().number()));
        }
        remover.proceed();
    }

    /** Returns the first segment that the log needs. Earlier ones may be removed at any time. */
    public long firstSegment() {
        return remover.firstNeeded();
    }

    private void startNextSegment(int recordBytes) throws IOException {
        sync();
        long number = segments.header().number() + 1;
        SegmentHeader header = new SegmentHeader(
                files.folder().owner(),
                number,
                files.folder().segmentId(number),
                files.allocator().capacityFor(recordBytes),
                head.sequence() + 1,
                head.summary(),
                head.promised(),
                head.index().hasEntriesAfterGap() ? SegmentHeader.SALVAGE : 0);
        segments.startNext(header, ByteBuffer.allocate(0));
    }

    /** Saves the vote in a new segment if the current one is lost, and all records are synced. */
    public void finish() {
        try {
            if (segments.end() == segments.durable() && segments.isLost()) {
                startNextSegment(0);
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn(
                    inGroup("cannot continue the log in {}. Check the folder"),
                    files.disk().location(),
                    e);
        }
    }

    /** Closes the files. Discards records that are not synced. */
    @Override
    public void close() throws IOException {
        segments.close();
    }
}
