package io.jangada.api.internal;

import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.MembershipCodec;
import java.nio.BufferOverflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Encodes and decodes log entries. The encoding is the same on disk and on the network.
 *
 * <pre>
 *   offset  size  field
 *        0     4  payload length in bytes, unsigned, at most 2^31 - 1
 *        4     1  type, {@link EntryType#code()}
 *        5     8  term, at least 1
 *       13     8  index, at least 1
 *       21     n  payload
 * </pre>
 *
 * All numbers are big endian. The encoding has no checksum, because the record or frame that contains it has one. All
 * methods are thread-safe.
 */
public final class EntryCodec {

    /** The number of bytes before the payload. */
    public static final int HEADER_BYTES = 21;

    private static final int TYPE_AT = 4;
    private static final int TERM_AT = 5;
    private static final int INDEX_AT = 13;
    private static final byte RESTORE_PIECE = 1;
    private static final byte RESTORE_DECISION = 2;

    private EntryCodec() {}

    /**
     * Returns the number of bytes of an encoded entry.
     *
     * @throws ArithmeticException if it is greater than {@link Integer#MAX_VALUE}
     */
    public static int encodedSize(Entry entry) {
        return Math.addExact(HEADER_BYTES, entry.payload().length);
    }

    /**
     * Writes an entry at the position of the target and advances the position.
     *
     * @throws BufferOverflowException if fewer than {@link #encodedSize} bytes remain. Nothing is written then
     */
    public static void encode(Entry entry, ByteBuffer target) {
        if (target.remaining() < encodedSize(entry)) {
            throw new BufferOverflowException();
        }
        encodeHeader(entry, target);
        target.put(entry.payload());
    }

    /** Writes only the {@link #HEADER_BYTES} before the payload, for senders that do not copy the payload. */
    public static void encodeHeader(Entry entry, ByteBuffer target) {
        requireBigEndian(target);
        if (target.remaining() < HEADER_BYTES) {
            throw new BufferOverflowException();
        }
        int at = target.position();
        target.putInt(at, entry.payload().length);
        target.put(at + TYPE_AT, (byte) entry.type().code());
        target.putLong(at + TERM_AT, entry.term());
        target.putLong(at + INDEX_AT, entry.index());
        target.position(at + HEADER_BYTES);
    }

    /**
     * Reads the entry at the position of the source and advances the position. Checks the length against the remaining
     * bytes before it allocates memory, so damaged bytes cannot exhaust the heap.
     *
     * @throws EntryFormatException if the bytes are not an entry, or if the payload of a membership or a restore is
     *     invalid. The position is unchanged then
     */
    public static Entry decode(ByteBuffer source) throws EntryFormatException {
        int at = source.position();
        int size = sizeAt(source, at);
        EntryType type = typeOf(source.get(at + TYPE_AT));
        long term = source.getLong(at + TERM_AT);
        long index = source.getLong(at + INDEX_AT);
        if (term < 1 || index < 1) {
            throw new EntryFormatException(
                    "The entry has term " + term + " and index " + index + "; both must be at least 1");
        }
        byte[] payload = new byte[size - HEADER_BYTES];
        source.get(at + HEADER_BYTES, payload);
        Entry entry = new Entry(index, term, type, payload);
        requireReadablePayload(entry);
        source.position(at + size);
        return entry;
    }

    /** A node reads these payloads itself, and would stop at an invalid one, also after each restart. */
    private static void requireReadablePayload(Entry entry) throws EntryFormatException {
        byte[] payload = entry.payload();
        if (entry.type() == EntryType.RESTORE && !isRestoreRecord(payload)) {
            throw new EntryFormatException("entry " + entry.index() + " is no part of a restore that this release can"
                    + " read: its " + payload.length + " bytes are neither a piece nor a decision");
        }
        if (entry.type() == EntryType.MEMBERSHIP) {
            try {
                MembershipCodec.decode(payload);
            } catch (IllegalArgumentException e) {
                EntryFormatException invalid = new EntryFormatException(
                        "entry " + entry.index() + " is no membership that this release can read: " + e.getMessage());
                invalid.initCause(e);
                throw invalid;
            }
        }
    }

    /** {@code docs/internals/formats/log.md} describes the two records. */
    private static boolean isRestoreRecord(byte[] payload) {
        boolean piece = payload.length >= 2 && payload[0] == RESTORE_PIECE && payload.length >= 2 + (payload[1] & 0xff);
        return piece || (payload.length == 1 + Long.BYTES && payload[0] == RESTORE_DECISION);
    }

    /**
     * Returns the number of bytes of the encoded entry at an absolute position.
     *
     * @throws EntryFormatException if the entry exceeds the limit of the source
     */
    public static int sizeAt(ByteBuffer source, int position) throws EntryFormatException {
        requireBigEndian(source);
        long remaining = (long) source.limit() - position;
        if (remaining < HEADER_BYTES) {
            throw new EntryFormatException(
                    "The entry is truncated: " + remaining + " bytes remain, and its header has " + HEADER_BYTES);
        }
        long length = Integer.toUnsignedLong(source.getInt(position));
        if (length > remaining - HEADER_BYTES) {
            throw new EntryFormatException("The entry has a payload length of " + length + ", but only "
                    + (remaining - HEADER_BYTES) + " bytes remain");
        }
        return (int) (HEADER_BYTES + length);
    }

    /** Returns the term of the encoded entry at an absolute position. */
    public static long termAt(ByteBuffer source, int position) {
        return source.getLong(position + TERM_AT);
    }

    /** Returns the index of the encoded entry at an absolute position. */
    public static long indexAt(ByteBuffer source, int position) {
        return source.getLong(position + INDEX_AT);
    }

    private static EntryType typeOf(int code) throws EntryFormatException {
        try {
            return EntryType.ofCode(code);
        } catch (IllegalArgumentException e) {
            EntryFormatException unknown = new EntryFormatException("This version does not know entry type " + code);
            unknown.initCause(e);
            throw unknown;
        }
    }

    private static void requireBigEndian(ByteBuffer buffer) {
        if (buffer.order() != ByteOrder.BIG_ENDIAN) {
            throw new IllegalArgumentException("The buffer must be big endian, but is " + buffer.order());
        }
    }
}
