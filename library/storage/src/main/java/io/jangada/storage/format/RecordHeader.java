package io.jangada.storage.format;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The header of a record: its sequence number, the entries in its body, the state of the log after it, and checksums.
 *
 * <p>The header has its own checksum. So its length can be trusted, a damaged body still has a known position in the
 * log, and a header after a damaged part of the file shows what was lost there. The checksum also covers the id of the
 * segment and the offset of the record. A copy at another offset, or an old record in a reused file, is therefore
 * invalid.
 *
 * @param bodyLength in bytes, without the padding to a multiple of 8
 * @param sequence increases by one with each record of the log, from 1; in a mark, the number of the last record; in a
 *     segment end, the number of the next record
 * @param durable the offset up to which the segment was synced before this record was written; in a record of a shared
 *     log, the sequence number of the last synced record
 * @param firstIndex the first entry in the body, 0 if there is none; in a mark, the offset at which the records end; in
 *     a checkpoint, a committed entry or 0
 * @param term the term of all entries in the body, 0 if there are none; in a checkpoint, that of its entry
 * @param count the number of entries in the body
 * @param after the log after this record
 */
public record RecordHeader(
        int bodyLength,
        int bodyChecksum,
        long sequence,
        long durable,
        long firstIndex,
        long term,
        int count,
        int flags,
        LogSummary after) {

    private static final int SUMMARY_AT = 56;

    public static final int BYTES = SUMMARY_AT + LogSummary.BYTES;
    /** Records start at multiples of this. */
    public static final int ALIGNMENT = 8;

    /** The body contains a hard state. */
    public static final int HARD_STATE = 1;
    /** The body contains the index after which the log is truncated. */
    public static final int TRUNCATION = 2;
    /** Not a record, but the end of the segment: it is complete, and the next one exists. */
    public static final int END = 4;
    /** The body contains a new base of the log. */
    public static final int BASE = 8;
    /** Together with {@link #BASE}: all previous entries are removed. */
    public static final int RESET = 16;
    /** Not a record, but a mark: it describes the last record, in a block that contains no record. */
    public static final int MARK = 32;
    /** The body contains what the node may have acknowledged beyond its log. Without this flag that is nothing. */
    public static final int PROMISED = 64;
    /** The intact entries after the first gap belong to the log again. */
    public static final int ADOPT = 128;
    /** All intact entries after gaps are discarded. */
    public static final int DROP = 256;
    /** Intact entries after a gap exist after this record. */
    public static final int SALVAGE = 512;
    /**
     * The last truncation was not synced before this record was written. So the node may have acknowledged the removed
     * entries, and may not have acknowledged the entries after the truncation.
     */
    public static final int UNSYNCED_TRUNCATION = 1024;

    /** Only in a shared log: the record belongs to one group, and its body starts with a {@link GroupPrefix}. */
    public static final int GROUP = 2048;
    /** Together with {@link #GROUP}: the entries are copies of entries that the group already has. */
    public static final int MOVED = 4096;
    /** Only in a shared log: the record is a {@link GroupTable}. */
    public static final int TABLE = 8192;

    /** The first four bytes of each header: "JREC". */
    public static final int MAGIC = 0x4a524543;

    /** Returns whether this is the end of the segment. */
    public boolean isEnd() {
        return has(END);
    }

    /** Returns whether this is a record, and neither a mark nor the end of the segment. */
    public boolean isRecord() {
        return (flags & (MARK | END)) == 0;
    }

    /** Returns whether this record changes nothing, but names a committed entry or proves earlier records durable. */
    public boolean isCheckpoint() {
        return count == 0 && (flags & ~(PROMISED | SALVAGE | UNSYNCED_TRUNCATION)) == 0;
    }

    /** Returns this header of a record without entries as a checkpoint with this committed entry. */
    public RecordHeader withCommitted(long entryIndex, long entryTerm) {
        return new RecordHeader(
                bodyLength, bodyChecksum, sequence, durable, entryIndex, entryTerm, count, flags, after);
    }

    /** Returns this header with another sequence number and another limit of the durable records. */
    public RecordHeader renumbered(long newSequence, long newDurable) {
        return new RecordHeader(
                bodyLength, bodyChecksum, newSequence, newDurable, firstIndex, term, count, flags, after);
    }

    public boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /** Returns the last record that was certainly written before or with this header. */
    public long lastSequence() {
        return isEnd() ? sequence - 1 : sequence;
    }

    /** Returns the length of the record in bytes, with padding. */
    public int size() {
        return sizeOf(bodyLength);
    }

    /** Returns the length of a record with a body of this length, with padding. */
    public static int sizeOf(int bodyLength) {
        return Math.addExact(bodyLength, BYTES + ALIGNMENT - 1) & -ALIGNMENT;
    }

    /**
     * Writes the header to this position of the target.
     *
     * @param binding the sum of the segment id and the offset of the record in the segment
     */
    public void encode(ByteBuffer target, int at, long binding) {
        target.putInt(at + 8, bodyLength).putInt(at + 12, bodyChecksum);
        target.putLong(at + 16, sequence).putLong(at + 24, durable);
        target.putLong(at + 32, firstIndex).putLong(at + 40, term);
        target.putInt(at + 48, count).putInt(at + 52, flags);
        after.encode(target, at + SUMMARY_AT);
        int checksum = checksum(target, at, binding);
        target.putInt(at, MAGIC).putInt(at + 4, checksum);
    }

    /**
     * Reads the header at this position. Returns null if there is no valid one with this binding.
     *
     * <p>Temporarily modifies the source, so no other thread may use it.
     */
    public static @Nullable RecordHeader decode(ByteBuffer source, int at, long binding) {
        if (source.getInt(at) != MAGIC) {
            return null;
        }
        long start = source.getLong(at);
        boolean intact = (int) start == checksum(source, at, binding);
        source.putLong(at, start);
        if (!intact || !LogSummary.isPossible(source, at + SUMMARY_AT)) {
            return null;
        }
        return new RecordHeader(
                source.getInt(at + 8),
                source.getInt(at + 12),
                source.getLong(at + 16),
                source.getLong(at + 24),
                source.getLong(at + 32),
                source.getLong(at + 40),
                source.getInt(at + 48),
                source.getInt(at + 52),
                LogSummary.decode(source, at + SUMMARY_AT));
    }

    /** Replaces the first eight bytes by the binding, and returns the checksum of the whole header. */
    private static int checksum(ByteBuffer buffer, int at, long binding) {
        buffer.putLong(at, binding);
        return Checksum.of(buffer, at, BYTES);
    }
}
