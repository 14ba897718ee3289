package io.jangada.storage.log;

import io.jangada.api.spi.DiskFullException;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.Blocks;
import io.jangada.storage.format.Mark;
import io.jangada.storage.format.SegmentHeader;
import io.jangada.storage.segment.OpenSegment;
import io.jangada.storage.segment.SegmentAllocator;
import io.jangada.storage.segment.SegmentRemover;
import io.jangada.storage.segment.SegmentTail;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Collects records in memory, writes them to the current segment, and continues in the next one.
 *
 * <p>Not thread-safe. Do not use it after it has thrown an exception, except as {@link #allocate} describes.
 */
public final class SegmentWriter implements Closeable {
    /** From about this size, the zeros for a write cost more than the allocation of its blocks. */
    private static final int LARGE_WRITE_BYTES = 32 << 10;

    private static final int FILL_AHEAD_BYTES = 4 << 20;

    /** One measurement of the free space is valid for this many more bytes of the same sync. */
    private static final int MEASURED_BYTES = 1 << 20;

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

    /** The offset up to which {@link #allocate} has found space since the last sync. */
    private long allocatedTo;

    private boolean hasUnsyncedWrites;

    private final int largeBytes;
    /** The moving average of the bytes of a sync. */
    private long averageBytes;

    private SegmentWatch watch;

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
        this.watch = new SegmentWatch(disk, segment.header());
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

    /** Checks whether another program has deleted, truncated or replaced the segment. */
    public boolean isLost() throws IOException {
        return watch.isLost();
    }

    /** Returns false if these bytes need the next segment. A log that ends in a short or missing file cannot start. */
    public boolean canAppend(long bytes) throws IOException {
        return !watch.wasLost() && hasRoomFor(bytes);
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

    /**
     * Secures the disk space for this number of bytes until the next sync, in this segment or in the next one. So only
     * a write of zeros meets a full disk, and never a write of records.
     *
     * @param spareBytes the further room that a new segment gets
     * @throws DiskFullException if that space is missing. The writer is still usable then
     */
    public void allocate(long bytes, long spareBytes) throws IOException {
        long to = buffer.end() + bytes + Mark.ROOM;
        boolean fits = canAppend(bytes);
        if (fits && to <= allocatedTo) {
            return;
        }
        boolean plenty = allocator.hasPlenty(bytes);
        if (!plenty) {
            fillTo(fits ? Blocks.roundUp(to) : Long.MAX_VALUE);
            // A file system that copies on write needs space even to overwrite a block.
            long capacity = segment.header().capacity();
            zero(Math.max(Blocks.startOf(capacity - 1), buffer.end() + Mark.ROOM), capacity);
        }
        if (!fits) {
            allocator.awaitNext(bytes + spareBytes + Mark.ROOM, plenty);
        }
        allocatedTo = plenty ? to + MEASURED_BYTES : to;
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
        hasUnsyncedWrites = true;
        afterWrite.run();
    }

    /** Makes all records durable with one write and one sync. The next records replace the mark, if there is one. */
    public void sync(@Nullable Mark mark) throws IOException {
        long recordsEnd = buffer.end();
        averageBytes += (recordsEnd - durable - averageBytes) / 8;
        if (averageBytes < largeBytes) {
            fillAhead();
        }
        if (mark != null) {
            mark.encodeAtBlock(buffer.bytes(), recordsEnd, segment.header().segmentId());
        }
        write(recordsEnd);
        segment.file().force(false);
        hasUnsyncedWrites = false;
        allocatedTo = 0;
        durable = recordsEnd;
    }

    /** Gives the next bytes of a sparse segment their disk space, so that votes still fit if the disk becomes full. */
    public void fillAhead() throws IOException {
        long needed =
                Math.min(buffer.end() + FILL_AHEAD_BYTES / 2, segment.header().capacity());
        if (filledTo < needed && disk.usableBytes() > 2L * FILL_AHEAD_BYTES) {
            try {
                fillTo(Blocks.roundUp(buffer.end()) + FILL_AHEAD_BYTES);
            } catch (DiskFullException e) {
                allocatedTo = 0;
            }
        }
    }

    private void fillTo(long offset) throws IOException {
        long to = Math.min(offset, segment.header().capacity());
        if (filledTo < to) {
            zero(filledTo, to);
            filledTo = to;
        }
    }

    private void zero(long from, long to) throws IOException {
        if (from >= to) {
            return;
        }
        if (hasUnsyncedWrites) {
            // On some file systems, a write reports the failure of an earlier one, and the next sync then succeeds.
            segment.file().force(false);
            hasUnsyncedWrites = false;
        }
        allocator.zero(segment.file(), from, to);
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
        allocatedTo = 0;
        try (DiskFile file = complete.file()) {
            new SegmentTail(disk, file, complete.header().segmentId()).writeEnd(Mark.endBefore(header, buffer.end()));
        }
        watch = new SegmentWatch(disk, next.header());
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
