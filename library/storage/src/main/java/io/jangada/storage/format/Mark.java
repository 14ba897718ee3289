package io.jangada.storage.format;

import io.jangada.core.model.Promised;
import io.jangada.storage.file.Blocks;
import io.jangada.storage.file.Zeros;
import java.nio.ByteBuffer;

/**
 * A description of the last record and of the log after it. Each sync writes one after the last record, at the start of
 * the next block. So no block contains both an entry and its only description.
 *
 * <p>When the next segment exists, a segment gets an <em>end</em>: directly after its last record, and again as a mark
 * in the next block. So the loss of the last file is detected.
 *
 * @param sequence the number of the last record; in an end, of the first record in the next segment
 * @param durable the offset up to which the segment was synced before the mark was written
 * @param recordsEnd the offset after the last record
 * @param promised what the node may have acknowledged beyond the log
 * @param flags of {@link RecordHeader}: the kind of the mark, {@link RecordHeader#SALVAGE} and
 *     {@link RecordHeader#UNSYNCED_TRUNCATION}
 */
public record Mark(long sequence, long durable, long recordsEnd, LogSummary after, Promised promised, int flags) {
    private static final int MAX_BYTES = RecordHeader.sizeOf(PromisedCodec.BYTES);

    /** The space to reserve after the last record: for an end, the rest of its block, and the mark that repeats it. */
    public static final int ROOM = MAX_BYTES + Blocks.BYTES + MAX_BYTES;

    /** Returns the mark for a sync. */
    public static Mark of(
            long sequence, long durable, long recordsEnd, LogSummary after, Promised promised, int stateFlags) {
        return new Mark(sequence, durable, recordsEnd, after, promised, RecordHeader.MARK | stateFlags);
    }

    /** Returns the end of the segment before {@code next}. That segment is synced up to the end of its records. */
    public static Mark endBefore(SegmentHeader next, long recordsEnd) {
        return new Mark(
                next.firstSequence(),
                recordsEnd,
                recordsEnd,
                next.before(),
                next.promised(),
                next.hasSalvage() ? RecordHeader.SALVAGE : 0);
    }

    private Mark withFlags(int newFlags) {
        return new Mark(sequence, durable, recordsEnd, after, promised, newFlags);
    }

    private int size() {
        return RecordHeader.sizeOf(promised.isNothing() ? 0 : PromisedCodec.BYTES);
    }

    /**
     * Writes zeros up to the next start of a block, and then the mark.
     *
     * @param offset the offset in the segment to which the position of the target corresponds
     */
    public void encodeAtBlock(ByteBuffer target, long offset, long segmentId) {
        long at = Blocks.roundUp(offset);
        Zeros.put(target, (int) (at - offset));
        encode(target, at + segmentId);
    }

    private void encode(ByteBuffer target, long binding) {
        int at = target.position();
        int body = promised.isNothing() ? 0 : PromisedCodec.BYTES;
        int bodyAt = at + RecordHeader.BYTES;
        if (body > 0) {
            PromisedCodec.encode(promised, target, bodyAt);
        }
        int allFlags = flags | (body > 0 ? RecordHeader.PROMISED : 0);
        new RecordHeader(body, Checksum.of(target, bodyAt, body), sequence, durable, recordsEnd, 0, 0, allFlags, after)
                .encode(target, at, binding);
        target.position(bodyAt + body);
    }

    /**
     * Writes the end of the segment, and the mark that repeats it in the next block. The position of the target
     * corresponds to the end of the records.
     */
    public void encodeEnd(ByteBuffer target, long segmentId) {
        int kept = flags & RecordHeader.SALVAGE;
        withFlags(kept | RecordHeader.END).encode(target, recordsEnd + segmentId);
        withFlags(kept | RecordHeader.END | RecordHeader.MARK).encodeAtBlock(target, recordsEnd + size(), segmentId);
    }
}
