package io.jangada.storage.segment;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.file.Blocks;
import io.jangada.storage.file.ZeroFillingReader;
import io.jangada.storage.file.Zeros;
import io.jangada.storage.format.Checksum;
import io.jangada.storage.format.FolderKind;
import io.jangada.storage.format.RecordBody;
import io.jangada.storage.format.RecordHeader;
import io.jangada.storage.format.SegmentHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads the records of one segment in order. Not thread-safe.
 *
 * <p>The memory grows only to the size of a record whose header is valid, so a damaged length cannot cause a large
 * allocation. Unreadable blocks count as blocks without records.
 */
public final class SegmentScanner {
    private static final int RECORD_FLAGS = RecordHeader.HARD_STATE
            | RecordHeader.BASE
            | RecordHeader.RESET
            | RecordHeader.TRUNCATION
            | RecordHeader.PROMISED
            | RecordHeader.ADOPT
            | RecordHeader.DROP
            | RecordHeader.SALVAGE
            | RecordHeader.UNSYNCED_TRUNCATION;
    private static final int MARK_FLAGS = RecordHeader.END
            | RecordHeader.MARK
            | RecordHeader.PROMISED
            | RecordHeader.SALVAGE
            | RecordHeader.UNSYNCED_TRUNCATION;

    private static final int SHARED_FLAGS = RecordHeader.GROUP | RecordHeader.MOVED | RecordHeader.TABLE;

    private final Disk disk;
    private final DiskFile file;
    private final long segmentId;
    private final long end;

    private ByteBuffer window;
    private long windowStart;
    private long position;
    private String defect = "";
    private int loadBytes;
    private boolean shared;
    /**
     * The numbers of the unreadable blocks. A record with a part in one is invalid, even if it has zeros there: the
     * next read can have another result.
     */
    private final BitSet unreadable = new BitSet();

    /**
     * Creates a scanner that starts at the first record.
     *
     * @param end the offset at which the space for records ends
     * @param window memory for this scanner alone, with room for at least a record header
     */
    public SegmentScanner(Disk disk, DiskFile file, long segmentId, long end, ByteBuffer window) {
        this.disk = disk;
        this.file = file;
        this.segmentId = segmentId;
        this.end = end;
        this.window = window.limit(0);
        this.loadBytes = window.capacity();
        from(SegmentHeader.FIRST_RECORD_AT);
    }

    /** Sets the kind of the log. Only a shared log has the records of groups and their tables. */
    public SegmentScanner of(FolderKind kind) {
        shared = kind == FolderKind.SHARED;
        return this;
    }

    /** Continues at this offset. */
    public SegmentScanner from(long offset) {
        window.limit(0);
        windowStart = offset;
        position = offset;
        return this;
    }

    /** Limits the bytes of each read, except for larger records. */
    public void readAtMost(int bytes) {
        loadBytes = Math.min(window.capacity(), bytes);
    }

    /** Returns the offset of the next record. */
    public long position() {
        return position;
    }

    /** Returns why {@link #next} returned null. */
    public String defect() {
        return defect;
    }

    /**
     * Returns the intact record, mark or segment end at the current position, and moves past it. Returns null and stays
     * there if none is intact.
     */
    public @Nullable ScannedRecord next() throws IOException {
        if (!load(RecordHeader.BYTES)) {
            return defective("the segment ends");
        }
        int at = (int) (position - windowStart);
        RecordHeader header = RecordHeader.decode(window, at, segmentId + position);
        if (header == null) {
            return defective(
                    window.getInt(at) == RecordHeader.MAGIC
                            ? "the checksum of a record header is wrong"
                            : "there is no record header");
        }
        if (!isPlausible(header)) {
            return defective("a record header has impossible values: " + header);
        }
        if (!load(header.size())) {
            return defective("the file ends inside a record: " + header);
        }
        int block = unreadable.nextSetBit((int) (position / Blocks.BYTES));
        if (block >= 0 && (long) block * Blocks.BYTES < position + header.size()) {
            return defective("a part of a record is unreadable: " + header);
        }
        at = (int) (position - windowStart);
        int bodyAt = at + RecordHeader.BYTES;
        if (Checksum.of(window, bodyAt, header.bodyLength()) != header.bodyChecksum()) {
            return defective("the checksum of a record body is wrong: " + header);
        }
        ScannedRecord record = new ScannedRecord(position, header, window.slice(bodyAt, header.bodyLength()));
        position += header.size();
        return record;
    }

    private @Nullable ScannedRecord defective(String why) {
        defect = why;
        return null;
    }

    /**
     * Searches for the next valid header which proves that the record with this sequence number or a later one was
     * written. The body may be damaged. The scanner then continues at that header. Returns null if there is none; the
     * position is then undefined.
     */
    public @Nullable RecordHeader find(long sequence) throws IOException {
        while (load(RecordHeader.BYTES)) {
            int last = window.limit() - RecordHeader.BYTES;
            int first = Zeros.skip(window, (int) (position - windowStart)) & -RecordHeader.ALIGNMENT;
            for (int at = first; at <= last; at += RecordHeader.ALIGNMENT) {
                if (window.getInt(at) != RecordHeader.MAGIC) {
                    continue;
                }
                position = windowStart + at;
                RecordHeader header = RecordHeader.decode(window, at, segmentId + position);
                if (header != null && isPlausible(header) && header.lastSequence() >= sequence) {
                    return header;
                }
            }
            position = windowStart + (last & -RecordHeader.ALIGNMENT) + RecordHeader.ALIGNMENT;
        }
        return null;
    }

    /** Moves to the next position at which a record can start. */
    public void skip() {
        position += RecordHeader.ALIGNMENT;
    }

    private boolean isPlausible(RecordHeader header) {
        int flags = header.flags();
        int prefix = RecordBody.prefixLength(flags);
        boolean ofGroups = shared && header.isRecord();
        int recordFlags = ofGroups ? RECORD_FLAGS | SHARED_FLAGS : RECORD_FLAGS;
        boolean knownFlags = (flags & ~(header.isRecord() ? recordFlags : MARK_FLAGS)) == 0;
        boolean resetWithoutBase = (flags & (RecordHeader.BASE | RecordHeader.RESET)) == RecordHeader.RESET;
        return knownFlags
                && !resetWithoutBase
                && header.sequence() >= 1
                && header.bodyLength() >= prefix
                && header.bodyLength() <= end - position - RecordHeader.BYTES
                && header.count() >= 0
                && (header.count() > 0) == (header.bodyLength() > prefix)
                && (header.isRecord() || header.count() == 0)
                && header.durable() <= (ofGroups ? header.sequence() - 1 : position);
    }

    /**
     * Loads this number of bytes from the current position. Returns false if the segment has fewer.
     *
     * <p>Always reads whole blocks. If a window ended inside a block, the first part of that block could be readable
     * and count as intact, and the next read could find the rest unreadable. A later write to that block would then
     * replace all of it by zeros ({@link SegmentTail}).
     */
    private boolean load(int bytes) throws IOException {
        long offset = position - windowStart;
        if (offset + bytes <= window.limit()) {
            return true;
        }
        if (position + bytes > end) {
            return false;
        }
        long from = Blocks.startOf(position);
        int needed = (int) (position - from) + bytes;
        int size = (int) Math.min(Blocks.roundUp(Math.max(loadBytes, needed)), end - from);
        if (window.capacity() < size) {
            window = disk.allocate(size);
        }
        window.clear().limit(size);
        int read = ZeroFillingReader.read(disk, file, window, from, unreadable);
        window.limit(read).position(0);
        windowStart = from;
        return read >= needed;
    }

    /** Returns whether an unreadable block was found. */
    public boolean hasUnreadableBlocks() {
        return !unreadable.isEmpty();
    }
}
