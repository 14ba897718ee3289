package io.jangada.storage.format;

import java.nio.ByteBuffer;

/**
 * The latest truncations of a log. If records are missing, it shows which of the entries before them are still valid.
 *
 * @param sequence the last record that removed entries from the end of the log, 0 if none did
 * @param index the lowest index after which the records from {@code before + 1} to {@code sequence} removed entries
 * @param before an earlier record; this summary does not describe truncations up to it
 */
public record TruncationSummary(long sequence, long index, long before) {
    static final int BYTES = 24;

    /** The log was never truncated. */
    public static final TruncationSummary NONE = new TruncationSummary(0, 0, 0);

    /**
     * Returns the summary after a truncation. It includes the previous truncations that are not synced yet.
     *
     * @param newSequence the record that truncates the log
     * @param newIndex the last entry that remains
     * @param synced the last record that is synced
     */
    public TruncationSummary next(long newSequence, long newIndex, long synced) {
        return sequence > synced
                ? new TruncationSummary(newSequence, Math.min(index, newIndex), before)
                : new TruncationSummary(newSequence, newIndex, sequence);
    }

    void encode(ByteBuffer target, int at) {
        target.putLong(at, sequence).putLong(at + 8, index).putLong(at + 16, before);
    }

    static TruncationSummary decode(ByteBuffer source, int at) {
        return new TruncationSummary(source.getLong(at), source.getLong(at + 8), source.getLong(at + 16));
    }

    static boolean isPossible(ByteBuffer source, int at) {
        return source.getLong(at + 16) >= 0
                && source.getLong(at) >= source.getLong(at + 16)
                && source.getLong(at + 8) >= 0;
    }
}
