package io.jangada.storage.log;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.Blocks;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.Mark;
import io.jangada.storage.format.SegmentHeader;
import io.jangada.storage.segment.OpenSegment;
import io.jangada.storage.segment.SegmentAllocator;
import io.jangada.storage.segment.SegmentRemover;
import io.jangada.storage.segment.SegmentTail;
import java.io.Closeable;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects records in memory, writes them to the current segment, and continues in the next one.
 *
 * <p>Not thread-safe. Do not use it after it has thrown an exception.
 */
public final class SegmentWriter implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentWriter.class);

    /** From about this size, the zeros for a write cost more than the allocation of its blocks. */
    private static final int LARGE_WRITE_BYTES = 32 << 10;

    private static final int FILL_AHEAD_BYTES = 4 << 20;

    /** A check of the file slows the next sync on Linux. The checkpoint of an idle node comes after this time. */
    private static final long CHECK_INTERVAL_NANOS = 50_000_000;

    private final Disk disk;
    private final SegmentAllocator allocator;
    private final SegmentRemover remover;
    private final SegmentBuffer buffer;
    private final Runnable afterWrite;

    private OpenSegment segment;
    /** The offset up to which the segment is synced. */
    private long durable;
    /** The offset from which the segment may have no disk space. */
    private long filledTo;

    private final int largeBytes;
    /** The moving average of the bytes of a sync. */
    private long averageBytes;

    /** The name of the segment, or null without a file system. */
    private @Nullable File file;

    private long nextCheckNanos = System.nanoTime();

    /**
     * Continues a segment that is durable up to this offset.
     *
     * @param afterWrite runs each time all records have been written to the file
     */
    public SegmentWriter(LogFiles files, OpenSegment segment, long end, SegmentRemover remover, Runnable afterWrite)
            throws IOException {
        this.disk = files.disk();
        this.allocator = files.allocator();
        this.remover = remover;
        this.afterWrite = afterWrite;
        this.segment = segment;
        this.file = fileOf(disk, segment.header());
        this.durable = end;
        // The zeros must not replace the mark after the last record.
        this.filledTo = segment.header().isSparse()
                ? Blocks.roundUp(end) + Blocks.BYTES
                : segment.header().capacity();
        this.largeBytes = Math.min(LARGE_WRITE_BYTES, allocator.segmentBytes() / 8);
        this.buffer = new SegmentBuffer(disk, files.bufferBytes());
        buffer.resume(segment.file(), end);
    }

    /** Returns the header of the current segment. */
    public SegmentHeader header() {
        return segment.header();
    }

    /** Returns the offset of the next record. */
    public long end() {
        return buffer.end();
    }

    /** Returns the offset up to which the segment is synced. */
    public long durable() {
        return durable;
    }

    /** Returns false if these bytes need the next segment. */
    public boolean canAppend(long bytes) {
        return !isFileLost() && hasRoomFor(bytes);
    }

    /** Checks the file if that is due. A short or missing file accepts writes, but the log could not start. */
    private boolean isFileLost() {
        if (file == null || System.nanoTime() - nextCheckNanos < 0) {
            return false;
        }
        nextCheckNanos = System.nanoTime() + CHECK_INTERVAL_NANOS;
        if (file.length() >= header().capacity()) {
            return false;
        }
        LOG.warn(
                "another program has deleted or truncated {}, so the log continues in a new file. Keep that program"
                        + " away from the folder. Take a snapshot of each group before the next restart, which"
                        + " otherwise needs the lost entries from other members",
                file);
        return true;
    }

    private static @Nullable File fileOf(Disk disk, SegmentHeader header) {
        return disk.path(FileNames.segment(header.number())).map(Path::toFile).orElse(null);
    }

    /** Returns whether the segment has room for this number of bytes and for its end. */
    private boolean hasRoomFor(long bytes) {
        return buffer.end() + bytes + Mark.ROOM <= segment.header().capacity();
    }

    /** Returns whether the disk has space for this number of bytes, in this segment or in the next one. */
    public boolean hasSpaceFor(long bytes) {
        long to = Math.min(buffer.end() + bytes + Mark.ROOM, segment.header().capacity());
        // Holes need only a small margin: below its reserve, a shared log must copy records to free space.
        long holeBytes = filledTo < to ? to - filledTo + allocator.segmentBytes() / 8 : 0;
        return (holeBytes == 0 || disk.usableBytes() > holeBytes)
                && (hasRoomFor(bytes) || allocator.canCreate(holeBytes));
    }

    /** Returns the memory to append to, with room for this number of bytes and a mark. May write earlier records. */
    public ByteBuffer reserve(int bytes) throws IOException {
        if (buffer.isFullWith(bytes)) {
            flush();
        }
        buffer.reserve(bytes);
        return buffer.bytes();
    }

    /** Returns the memory to append to. */
    public ByteBuffer bytes() {
        return buffer.bytes();
    }

    /** Writes all records without a sync. */
    public void flush() throws IOException {
        if (buffer.hasUnwritten()) {
            write(buffer.end());
        }
    }

    private void write(long recordsEnd) throws IOException {
        filledTo = Math.max(filledTo, Blocks.roundUp(buffer.end()));
        buffer.write(segment.file(), recordsEnd, segment.header().capacity());
        afterWrite.run();
    }

    /** Makes all records durable with one write and one sync. The next records replace the mark, if there is one. */
    public void sync(@Nullable Mark mark) throws IOException {
        long recordsEnd = buffer.end();
        if (mark != null) {
            mark.encodeAtBlock(buffer.bytes(), recordsEnd, segment.header().segmentId());
        }
        write(recordsEnd);
        averageBytes += (recordsEnd - durable - averageBytes) / 8;
        if (averageBytes < largeBytes) {
            fillAhead();
        }
        segment.file().force(false);
        durable = recordsEnd;
    }

    /** Gives the next bytes of a sparse segment their disk space, so that votes still fit if the disk becomes full. */
    public void fillAhead() throws IOException {
        long needed =
                Math.min(buffer.end() + FILL_AHEAD_BYTES / 2, segment.header().capacity());
        if (filledTo < needed && disk.usableBytes() > 2L * FILL_AHEAD_BYTES) {
            fillTo(Blocks.roundUp(buffer.end()) + FILL_AHEAD_BYTES);
        }
    }

    private void fillTo(long offset) throws IOException {
        long to = Math.min(offset, segment.header().capacity());
        if (filledTo < to) {
            allocator.zero(segment.file(), filledTo, to);
            filledTo = to;
        }
    }

    /** Starts to prepare the next segment if this one is half full. */
    public void prepareNext() throws IOException {
        if (durable > segment.header().capacity() / 2) {
            allocator.prepare(averageBytes >= largeBytes);
        }
    }

    /**
     * Continues in a new segment that starts with these records. All earlier records must be synced, so that an
     * interrupted write can only affect the last segment.
     */
    public void startNext(SegmentHeader header, ByteBuffer firstRecords) throws IOException {
        // The file can become a spare one, which must have its disk space.
        fillTo(Long.MAX_VALUE);
        OpenSegment next = allocator.create(header, firstRecords);
        OpenSegment complete = segment;
        segment = next;
        file = fileOf(disk, header);
        try (DiskFile old = complete.file()) {
            new SegmentTail(disk, old, complete.header().segmentId()).writeEnd(Mark.endBefore(header, buffer.end()));
        }
        remover.add(complete.header().number());
        durable = SegmentHeader.FIRST_RECORD_AT + (long) firstRecords.remaining();
        filledTo = next.header().isSparse() ? Blocks.roundUp(durable) : header.capacity();
        if (firstRecords.hasRemaining()) {
            buffer.resume(next.file(), durable);
        } else {
            buffer.startAt(durable);
        }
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
