package io.jangada.storage.format;

import io.jangada.api.GroupId;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Promised;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The state of one group in a {@link GroupTable}. It has the function that a {@link Mark} has in the log of one node.
 *
 * @param last the replica, its last record and its last synced record
 * @param folderId the random number of the replica, to which its snapshots are bound
 * @param committed a committed entry, or index 0
 * @param flags {@link #UNFINISHED}, {@link #REMOVED}, {@link RecordHeader#SALVAGE} and
 *     {@link RecordHeader#UNSYNCED_TRUNCATION}
 */
public record TableRow(
        GroupPrefix last,
        GroupId group,
        long folderId,
        LogSummary summary,
        Promised promised,
        LogPosition committed,
        int flags) {
    /** The import of the replica is not complete. Recovery discards it. */
    public static final int UNFINISHED = 1;
    /** The replica is removed. */
    public static final int REMOVED = 2;

    /** The maximum length of a row: 23 numbers of up to 10 bytes. */
    public static final int MAX_BYTES = 230;

    private static final int KNOWN_FLAGS =
            UNFINISHED | REMOVED | RecordHeader.SALVAGE | RecordHeader.UNSYNCED_TRUNCATION | RecordHeader.PROMISED;

    public boolean has(int flag) {
        return (flags & flag) != 0;
    }

    /** Returns the header of a mark with this state, in the sequence numbers of the replica. */
    public RecordHeader asMark() {
        int markFlags = RecordHeader.MARK | (flags & (RecordHeader.SALVAGE | RecordHeader.UNSYNCED_TRUNCATION));
        return new RecordHeader(0, 0, last.sequence(), last.synced(), 0, 0, 0, markFlags, summary);
    }

    /** Returns the bytes of this row. The argument is a scratch buffer of {@link #MAX_BYTES}. */
    public byte[] encode(byte[] target) {
        int at = put(target, 0, flags | (promised.isNothing() ? 0 : RecordHeader.PROMISED));
        at = put(target, at, last.replica());
        at = put(target, at, last.sequence());
        at = put(target, at, last.sequence() - last.synced());
        at = put(target, at, group.value());
        at = put(target, at, folderId);
        at = put(target, at, summary.lastIndex());
        at = put(target, at, summary.lastTerm());
        at = put(target, at, summary.runStart());
        at = put(target, at, summary.fingerprint());
        at = put(target, at, summary.hardState().term());
        at = put(target, at, summary.hardState().votedFor().value());
        at = put(target, at, summary.baseIndex());
        at = put(target, at, summary.baseTerm());
        at = put(target, at, summary.truncation().sequence());
        at = put(target, at, summary.truncation().index());
        at = put(target, at, summary.truncation().before());
        at = put(target, at, committed);
        return Arrays.copyOf(
                target,
                promised.isNothing() ? at : put(target, put(target, at, promised.certain()), promised.possible()));
    }

    /**
     * Changes an encoded row to the state after a sync, in which no record is unsynced.
     *
     * @return false if that changes more than one byte, so that the row must be encoded again
     */
    public static boolean setSynced(byte[] row) {
        // The flags have one byte unless they include UNSYNCED_TRUNCATION or SALVAGE. The replica and the sequence
        // follow.
        int at = 1;
        for (int numbers = 0; numbers < 2; at++) {
            numbers += row[at] >= 0 ? 1 : 0;
        }
        boolean fits = row[0] >= 0 && row[at] >= 0;
        row[at] = fits ? 0 : row[at];
        return fits;
    }

    private static int put(byte[] target, int at, LogPosition position) {
        return put(target, put(target, at, position.index()), position.term());
    }

    /** Writes 7 bits in each byte, the lowest first. The highest bit of a byte says that another byte follows. */
    private static int put(byte[] target, int from, long value) {
        int at = from;
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            target[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        target[at] = (byte) rest;
        return at + 1;
    }

    /**
     * Reads the next row.
     *
     * @throws IllegalArgumentException if the row is incomplete or has impossible values
     */
    static TableRow decode(ByteBuffer source) {
        long flags = number(source);
        long replica = number(source);
        long sequence = number(source);
        long unsynced = number(source);
        GroupId group = new GroupId(number(source));
        long folderId = number(source);
        ByteBuffer summary = numbers(source, LogSummary.BYTES);
        LogPosition committed = new LogPosition(number(source), number(source));
        ByteBuffer promised = (flags & RecordHeader.PROMISED) != 0 ? numbers(source, PromisedCodec.BYTES) : null;
        if ((flags & ~KNOWN_FLAGS) != 0
                || unsynced < 0
                || unsynced > sequence
                || !LogSummary.isPossible(summary, 0)
                || (promised != null && !PromisedCodec.isPossible(promised, 0))) {
            throw new IllegalArgumentException("the row of group " + group + " has impossible values");
        }
        return new TableRow(
                new GroupPrefix(replica, sequence, sequence - unsynced),
                group,
                folderId,
                LogSummary.decode(summary, 0),
                promised == null ? Promised.NOTHING : PromisedCodec.decode(promised, 0),
                committed,
                (int) flags & ~RecordHeader.PROMISED);
    }

    private static ByteBuffer numbers(ByteBuffer source, int bytes) {
        ByteBuffer fixed = ByteBuffer.allocate(bytes);
        while (fixed.hasRemaining()) {
            fixed.putLong(number(source));
        }
        return fixed;
    }

    private static long number(ByteBuffer source) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && source.hasRemaining(); shift += 7) {
            byte next = source.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("a number in a table of groups has no end");
    }
}
