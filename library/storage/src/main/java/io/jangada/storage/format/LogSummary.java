package io.jangada.storage.format;

import io.jangada.core.model.HardState;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import java.nio.ByteBuffer;

/**
 * The state of the log after a record, in a constant number of bytes. Every header contains it, so any intact header
 * shows the effect of all lost records before it.
 *
 * <p>The <em>base</em> is the entry before the first entry of the log.
 *
 * @param lastIndex the last entry, or the base if the log is empty
 * @param lastTerm the term of that entry, 0 if the log never had one
 * @param runStart the first entry of the last run of entries with one term, 0 if the log is empty
 * @param fingerprint the sum of {@link #mix} over all runs of entries with one term; the first run counts as starting
 *     directly after the base
 * @param hardState the latest term and vote
 * @param baseIndex the index of the base, 0 before the first compaction
 * @param baseTerm the term of the base, 0 if there is none
 * @param truncation the latest truncations
 */
public record LogSummary(
        long lastIndex,
        long lastTerm,
        long runStart,
        long fingerprint,
        HardState hardState,
        long baseIndex,
        long baseTerm,
        TruncationSummary truncation) {
    static final int BYTES = 64 + TruncationSummary.BYTES;

    /** The summary of a new log. */
    public static final LogSummary EMPTY = new LogSummary(0, 0, 0, 0, HardState.INITIAL, 0, 0, TruncationSummary.NONE);

    public LogPosition last() {
        return new LogPosition(lastIndex, lastTerm);
    }

    /**
     * Returns whether a record from {@code since} on may have removed this entry: by a truncation before it, by one
     * that the summary does not describe, or by a reset to a later base.
     */
    public boolean mayHaveRemoved(long entry, long since) {
        return truncation.sequence() >= since
                && (truncation.index() < entry || truncation.before() >= since || entry <= baseIndex);
    }

    /** Returns the part of the fingerprint for one run of entries with the same term. */
    public static long mix(long start, long term) {
        return FolderIdentity.mix(start ^ FolderIdentity.mix(term));
    }

    /** Writes {@link #BYTES} bytes to this position of the target. */
    void encode(ByteBuffer target, int at) {
        target.putLong(at, lastIndex).putLong(at + 8, lastTerm);
        target.putLong(at + 16, runStart).putLong(at + 24, fingerprint);
        target.putLong(at + 32, hardState.term())
                .putLong(at + 40, hardState.votedFor().value());
        target.putLong(at + 48, baseIndex).putLong(at + 56, baseTerm);
        truncation.encode(target, at + 64);
    }

    /** Reads the summary at this position, which must be {@linkplain #isPossible possible}. */
    static LogSummary decode(ByteBuffer source, int at) {
        return new LogSummary(
                source.getLong(at),
                source.getLong(at + 8),
                source.getLong(at + 16),
                source.getLong(at + 24),
                new HardState(source.getLong(at + 32), new NodeId(source.getLong(at + 40))),
                source.getLong(at + 48),
                source.getLong(at + 56),
                TruncationSummary.decode(source, at + 64));
    }

    /** Returns whether the values at this position can describe a log. */
    static boolean isPossible(ByteBuffer source, int at) {
        long last = source.getLong(at);
        long lastTerm = source.getLong(at + 8);
        long runStart = source.getLong(at + 16);
        long base = source.getLong(at + 48);
        long baseTerm = source.getLong(at + 56);
        return base >= 0
                && last >= base
                && lastTerm >= baseTerm
                && baseTerm >= 0
                && (base == 0) == (baseTerm == 0)
                && (last == base ? runStart == 0 && lastTerm == baseTerm : runStart > base && runStart <= last)
                && source.getLong(at + 32) >= 0
                && TruncationSummary.isPossible(source, at + 64);
    }
}
