package io.jangada.storage.log;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.Blocks;
import io.jangada.storage.file.ZeroFillingReader;
import io.jangada.storage.file.Zeros;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The end of a segment in memory: the unwritten bytes, and the written bytes before them in the same block.
 *
 * <p>So each write consists of whole blocks. To write a part of a block, the disk would first have to read it. That is
 * slow, and fails if the block of a reused file is unreadable.
 */
final class SegmentBuffer {
    private static final int INITIAL_BYTES = 64 << 10;
    /** Room after the records for their mark and for the rest of its block. */
    private static final int MARK_ROOM = 2 * Blocks.BYTES;

    private final Disk disk;
    private final int usualBytes;
    private ByteBuffer bytes;
    /** The offset in the segment of the first byte in the buffer: the start of a block. */
    private long start;
    /** The offset up to which the segment has been written. */
    private long written;

    /** Creates a buffer that exceeds this size only temporarily, for a single larger record. */
    SegmentBuffer(Disk disk, int usualBytes) {
        this.disk = disk;
        this.usualBytes = usualBytes;
        this.bytes = disk.allocate(Math.min(INITIAL_BYTES, usualBytes) + MARK_ROOM);
    }

    /** Continues an existing segment at this offset. */
    void resume(DiskFile file, long offset) throws IOException {
        startAt(Blocks.startOf(offset));
        bytes.limit((int) (offset - start));
        ZeroFillingReader.read(disk, file, bytes, start);
        bytes.limit(bytes.capacity());
        written = offset;
    }

    /** Discards the content and continues at this offset of a new segment, the start of a block. */
    void startAt(long offset) {
        bytes.clear();
        start = offset;
        written = offset;
    }

    /** Returns the memory to append to. */
    ByteBuffer bytes() {
        return bytes;
    }

    /** Returns the offset in the segment at which the next byte belongs. */
    long end() {
        return start + bytes.position();
    }

    boolean hasUnwritten() {
        return end() != written;
    }

    /** Returns whether the buffer must be written before this number of bytes is added. */
    boolean isFullWith(int more) {
        return !hasRoomFor(more) && bytes.position() + more > usualBytes;
    }

    private boolean hasRoomFor(int more) {
        return bytes.remaining() - MARK_ROOM >= more;
    }

    /** Enlarges the buffer if it has no room for this number of bytes and a mark. */
    void reserve(int more) {
        if (hasRoomFor(more)) {
            return;
        }
        int needed = bytes.position() + more;
        long doubled = Math.min(2L * bytes.capacity(), usualBytes);
        bytes = disk.allocate((int) Math.max(needed, doubled) + MARK_ROOM).put(bytes.flip());
    }

    /**
     * Writes the buffer, with zeros up to the end of the block or of the segment.
     *
     * @param resumeAt the offset at which the next record starts; the next write replaces all bytes after it
     * @param capacity the length of the segment
     */
    void write(DiskFile file, long resumeAt, long capacity) throws IOException {
        long end = end();
        Zeros.put(bytes, (int) (Math.min(Blocks.roundUp(end), capacity) - end));
        file.write(bytes.flip(), start);
        long block = Blocks.startOf(resumeAt);
        bytes.limit((int) (resumeAt - start)).position((int) (block - start));
        if (bytes.capacity() > usualBytes + MARK_ROOM) {
            bytes = disk.allocate(usualBytes + MARK_ROOM).put(bytes);
        } else {
            bytes.compact();
        }
        start = block;
        written = resumeAt;
    }
}
