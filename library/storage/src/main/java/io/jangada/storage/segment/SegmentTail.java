package io.jangada.storage.segment;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.Blocks;
import io.jangada.storage.file.ZeroFillingReader;
import io.jangada.storage.format.Mark;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Writes the last records, marks and the end of a segment during recovery and when a segment is complete. */
public final class SegmentTail {
    private static final int CHUNK_BYTES = 256 << 10;

    private final Disk disk;
    private final DiskFile file;
    private final long segmentId;

    /** The bytes of a segment from one offset to another. */
    public record Range(long from, long to) {}

    public SegmentTail(Disk disk, DiskFile file, long segmentId) {
        this.disk = disk;
        this.file = file;
        this.segmentId = segmentId;
    }

    /**
     * Writes these intact records again, and syncs them.
     *
     * <p>A sync alone is not enough. After a failed sync, the operating system can keep unwritten data in memory and
     * treat it as written.
     */
    public void rewrite(List<Range> records) throws IOException {
        for (Range range : records) {
            ByteBuffer chunk = disk.allocate((int) Math.min(CHUNK_BYTES, range.to() - range.from()));
            for (long at = range.from(); at < range.to(); at += chunk.capacity()) {
                chunk.clear().limit((int) Math.min(chunk.capacity(), range.to() - at));
                ZeroFillingReader.read(disk, file, chunk, at);
                writeBlocks(chunk.flip(), at);
            }
        }
        file.force(true);
    }

    /** Writes these intact records again with the mark that follows them, and syncs them. */
    public void rewrite(List<Range> records, Mark mark) throws IOException {
        if (!records.isEmpty()) {
            long from = mark.recordsEnd();
            ByteBuffer bytes = disk.allocate(Mark.ROOM);
            mark.encodeAtBlock(bytes, from, segmentId);
            file.write(bytes.flip(), from);
        }
        rewrite(records);
    }

    /** Durably writes the end of the segment. The next segment must already be durable under its final name. */
    public void writeEnd(Mark end) throws IOException {
        ByteBuffer bytes = disk.allocate(Mark.ROOM);
        end.encodeEnd(bytes, segmentId);
        writeBlocks(bytes.flip(), end.recordsEnd());
        file.force(false);
    }

    /**
     * Writes these bytes in whole blocks, and keeps the other bytes of the blocks or replaces them by zeros. A disk
     * cannot write a part of an unreadable block.
     */
    private void writeBlocks(ByteBuffer bytes, long offset) throws IOException {
        long from = Blocks.startOf(offset);
        long end = offset + bytes.remaining();
        long to = Math.min(Blocks.roundUp(end), Math.max(file.size(), end));
        ByteBuffer blocks = disk.allocate((int) (to - from));
        ZeroFillingReader.read(disk, file, blocks, from);
        blocks.clear().position((int) (offset - from));
        blocks.put(bytes);
        file.write(blocks.clear(), from);
    }
}
