package io.jangada.storage.format;

import io.jangada.api.ClusterId;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.storage.file.Blocks;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The header of a segment. It contains the state of the log before the first record, so recovery can start with any
 * segment and earlier ones can be removed. A segment stores its header twice.
 *
 * @param number the segment number; starts at 1 and is never reused in a folder
 * @param segmentId the id to which the checksums of the records are bound
 * @param capacity the length of the file in bytes
 * @param firstSequence the sequence number of the first record
 * @param before the log before the first record
 * @param promised what the node may have acknowledged beyond that log
 * @param flags {@link #RECOVERED}, {@link #SALVAGE}, {@link #SPARSE}
 */
public record SegmentHeader(
        FolderOwner owner,
        long number,
        long segmentId,
        long capacity,
        long firstSequence,
        LogSummary before,
        Promised promised,
        int flags) {

    public static final int BYTES = 256;
    /** The offset of the second copy. */
    public static final int COPY_AT = Blocks.BYTES;
    /** The offset of the first record. */
    public static final int FIRST_RECORD_AT = 2 * Blocks.BYTES;

    public static final long MAX_CAPACITY = Integer.MAX_VALUE - 7;

    /**
     * Recovery created this segment. In the previous segment, only records with lower sequence numbers than the first
     * one here are valid.
     */
    public static final int RECOVERED = 1;
    /** Intact entries after a gap in the log exist before the first record. */
    public static final int SALVAGE = 2;
    /** The file was created without disk space for its records. Older releases ignore this flag. */
    public static final int SPARSE = 4;

    private static final long MAGIC = 0x4a414e47414c4f47L; // "JANGALOG"
    private static final int CHECKSUM_BYTES = 4;
    private static final int SUMMARY_AT = 64;
    private static final int PROMISED_AT = SUMMARY_AT + LogSummary.BYTES;
    private static final int FLAGS_AT = PROMISED_AT + PromisedCodec.BYTES;

    public boolean isRecovered() {
        return (flags & RECOVERED) != 0;
    }

    public boolean hasSalvage() {
        return (flags & SALVAGE) != 0;
    }

    public boolean isSparse() {
        return (flags & SPARSE) != 0;
    }

    /** Returns a copy with the flag {@link #SPARSE}. */
    public SegmentHeader asSparse() {
        return new SegmentHeader(owner, number, segmentId, capacity, firstSequence, before, promised, flags | SPARSE);
    }

    /** Writes {@link #BYTES} bytes to the start of the target. */
    public void encode(ByteBuffer target) {
        target.putLong(0, MAGIC).putInt(8, FolderIdentity.VERSION).putInt(12, BYTES);
        target.putLong(16, owner.cluster().value()).putLong(24, owner.node().value());
        target.putLong(32, number).putLong(40, segmentId).putLong(48, capacity);
        target.putLong(56, firstSequence);
        before.encode(target, SUMMARY_AT);
        PromisedCodec.encode(promised, target, PROMISED_AT);
        target.putInt(FLAGS_AT, flags);
        for (int at = FLAGS_AT + 4; at < BYTES - CHECKSUM_BYTES; at += 4) {
            target.putInt(at, 0);
        }
        target.putInt(BYTES - CHECKSUM_BYTES, Checksum.of(target, 0, BYTES - CHECKSUM_BYTES));
    }

    /** Returns why the first {@link #BYTES} bytes are not a valid header, or an empty string if they are. */
    public static String defectOf(ByteBuffer bytes) {
        if (bytes.getLong(0) != MAGIC) {
            return "the magic number of the segment header is missing";
        }
        int version = bytes.getInt(8);
        if (version != FolderIdentity.VERSION || bytes.getInt(12) != BYTES) {
            return "the segment has format version " + version + ", but this release reads only version "
                    + FolderIdentity.VERSION;
        }
        if (bytes.getInt(BYTES - CHECKSUM_BYTES) != Checksum.of(bytes, 0, BYTES - CHECKSUM_BYTES)) {
            return "the checksum of the segment header is wrong";
        }
        boolean inRange = bytes.getLong(24) != 0
                && bytes.getLong(32) >= 1
                && bytes.getLong(48) >= FIRST_RECORD_AT
                && bytes.getLong(48) <= MAX_CAPACITY
                && bytes.getLong(56) >= 1
                && LogSummary.isPossible(bytes, SUMMARY_AT)
                && PromisedCodec.isPossible(bytes, PROMISED_AT);
        return inRange ? "" : "the segment header has a value out of range";
    }

    /** Decodes the first {@link #BYTES} bytes. Returns null if they are not a valid header. */
    public static @Nullable SegmentHeader decode(ByteBuffer bytes) {
        if (!defectOf(bytes).isEmpty()) {
            return null;
        }
        return new SegmentHeader(
                new FolderOwner(new ClusterId(bytes.getLong(16)), new NodeId(bytes.getLong(24))),
                bytes.getLong(32),
                bytes.getLong(40),
                bytes.getLong(48),
                bytes.getLong(56),
                LogSummary.decode(bytes, SUMMARY_AT),
                PromisedCodec.decode(bytes, PROMISED_AT),
                bytes.getInt(FLAGS_AT));
    }
}
