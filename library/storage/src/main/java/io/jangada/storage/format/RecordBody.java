package io.jangada.storage.format;

import io.jangada.api.internal.EntryCodec;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.core.step.WriteBatch;
import io.jangada.core.step.WriteBatch.SalvageFate;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The body of a record. Each part is optional, and they are stored in this order. Only the flags of the header contain
 * {@code salvage}.
 *
 * @param hardState the new term and vote
 * @param base the new base of the log
 * @param truncateAfter the last index that remains, {@link WriteBatch#KEEP_ALL} to remove nothing
 * @param promised what the node may have acknowledged beyond the log after this record, null for nothing
 * @param entries entries with the same term
 * @param salvage what happens to the intact entries after a gap
 */
public record RecordBody(
        @Nullable HardState hardState,
        @Nullable LogBase base,
        long truncateAfter,
        @Nullable Promised promised,
        List<Entry> entries,
        SalvageFate salvage) {
    private static final int HARD_STATE_BYTES = 16;
    private static final int BASE_BYTES = 16;
    private static final int TRUNCATION_BYTES = 8;

    /** Returns a body that only has these entries. */
    public static RecordBody of(List<Entry> entries) {
        return new RecordBody(null, null, WriteBatch.KEEP_ALL, null, entries, SalvageFate.KEEP);
    }

    private int flags() {
        return (hardState != null ? RecordHeader.HARD_STATE : 0)
                | (base != null ? RecordHeader.BASE : 0)
                | (base != null && base.reset() ? RecordHeader.RESET : 0)
                | (truncateAfter != WriteBatch.KEEP_ALL ? RecordHeader.TRUNCATION : 0)
                | (promised != null ? RecordHeader.PROMISED : 0)
                | (salvage == SalvageFate.ADOPT ? RecordHeader.ADOPT : 0)
                | (salvage == SalvageFate.DROP ? RecordHeader.DROP : 0);
    }

    /**
     * Returns the length of a record with this body, with header and padding.
     *
     * @param withPromised whether {@link #withPromised} will be called before the body is encoded
     * @throws ArithmeticException if no segment can hold the record
     */
    public int recordSize(boolean withPromised) {
        int length = prefixLength(flags()) + (withPromised ? PromisedCodec.BYTES : 0);
        for (int i = 0; i < entries.size(); i++) {
            length = Math.addExact(length, EntryCodec.encodedSize(entries.get(i)));
        }
        return RecordHeader.sizeOf(length);
    }

    /** Returns the number of bytes before the entries in a body with these flags. */
    public static int prefixLength(int flags) {
        return promisedAt(flags) + ((flags & RecordHeader.PROMISED) != 0 ? PromisedCodec.BYTES : 0);
    }

    private static int promisedAt(int flags) {
        return truncationAt(flags) + ((flags & RecordHeader.TRUNCATION) != 0 ? TRUNCATION_BYTES : 0);
    }

    private static int truncationAt(int flags) {
        return baseAt(flags) + ((flags & RecordHeader.BASE) != 0 ? BASE_BYTES : 0);
    }

    private static int baseAt(int flags) {
        return hardStateAt(flags) + ((flags & RecordHeader.HARD_STATE) != 0 ? HARD_STATE_BYTES : 0);
    }

    private static int hardStateAt(int flags) {
        return (flags & RecordHeader.GROUP) != 0 ? GroupPrefix.BYTES : 0;
    }

    /** Writes the body to the target. */
    public void encode(ByteBuffer target) {
        if (hardState != null) {
            target.putLong(hardState.term()).putLong(hardState.votedFor().value());
        }
        if (base != null) {
            target.putLong(base.index()).putLong(base.term());
        }
        if (truncateAfter != WriteBatch.KEEP_ALL) {
            target.putLong(truncateAfter);
        }
        if (promised != null) {
            PromisedCodec.encode(promised, target, target.position());
            target.position(target.position() + PromisedCodec.BYTES);
        }
        for (int i = 0; i < entries.size(); i++) {
            EntryCodec.encode(entries.get(i), target);
        }
    }

    public RecordBody withPromised(Promised newPromised) {
        return new RecordBody(hardState, base, truncateAfter, newPromised, entries, salvage);
    }

    /**
     * Pads the record at this position of the target, whose body ends at the current position. Returns its header.
     *
     * @param stateFlags see {@link #header}
     */
    public RecordHeader finish(
            ByteBuffer target, int at, long sequence, long durable, LogSummary after, int stateFlags) {
        int bodyAt = at + RecordHeader.BYTES;
        int length = target.position() - bodyAt;
        while (target.position() % RecordHeader.ALIGNMENT != 0) {
            target.put((byte) 0);
        }
        return header(length, Checksum.of(target, bodyAt, length), sequence, durable, after, stateFlags);
    }

    /**
     * Returns the header for this body.
     *
     * @param length the length of the encoded body
     * @param checksum the checksum of the encoded body
     * @param stateFlags flags that describe the log after the record, in addition to those of the body
     */
    public RecordHeader header(
            int length, int checksum, long sequence, long durable, LogSummary after, int stateFlags) {
        boolean none = entries.isEmpty();
        return new RecordHeader(
                length,
                checksum,
                sequence,
                durable,
                none ? 0 : entries.get(0).index(),
                none ? 0 : entries.get(0).term(),
                entries.size(),
                flags() | stateFlags,
                after);
    }

    /**
     * Returns the hard state in a body with these flags, or null.
     *
     * @throws IllegalArgumentException if the term is negative
     */
    public static @Nullable HardState hardStateIn(ByteBuffer body, int flags) {
        if ((flags & RecordHeader.HARD_STATE) == 0) {
            return null;
        }
        int at = hardStateAt(flags);
        return new HardState(body.getLong(at), new NodeId(body.getLong(at + 8)));
    }

    /**
     * Returns the base in a body with these flags, or null.
     *
     * @throws IllegalArgumentException if the values are out of range
     */
    public static @Nullable LogBase baseIn(ByteBuffer body, int flags) {
        if ((flags & RecordHeader.BASE) == 0) {
            return null;
        }
        int at = baseAt(flags);
        return new LogBase(body.getLong(at), body.getLong(at + 8), (flags & RecordHeader.RESET) != 0);
    }

    /** Returns the last index that remains after a record with these flags, or {@link WriteBatch#KEEP_ALL}. */
    public static long truncateAfterIn(ByteBuffer body, int flags) {
        if ((flags & RecordHeader.TRUNCATION) == 0) {
            return WriteBatch.KEEP_ALL;
        }
        return body.getLong(truncationAt(flags));
    }

    /**
     * Returns what the node may have acknowledged beyond the log, from a body with these flags.
     *
     * @throws IllegalArgumentException if the values are out of range
     */
    public static Promised promisedIn(ByteBuffer body, int flags) {
        if ((flags & RecordHeader.PROMISED) == 0) {
            return Promised.NOTHING;
        }
        if (!PromisedCodec.isPossible(body, promisedAt(flags))) {
            throw new IllegalArgumentException("the acknowledged positions are negative or out of order");
        }
        return PromisedCodec.decode(body, promisedAt(flags));
    }
}
