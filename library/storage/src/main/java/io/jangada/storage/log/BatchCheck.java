package io.jangada.storage.log;

import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.step.WriteBatch;
import io.jangada.core.step.WriteBatch.SalvageFate;
import io.jangada.storage.index.LogIndex;
import java.util.List;

/** Checks that a write batch continues the log. A batch that does not is a bug, and must never be written. */
final class BatchCheck {
    private BatchCheck() {}

    /** Throws an {@link IllegalStateException} if the batch does not continue this log. */
    static void require(WriteBatch batch, HardState current, LogIndex log) {
        HardState next = batch.hardState();
        if (next != null) {
            requireProgress(current, next);
        }
        LogBase base = batch.base();
        if (base != null) {
            requireBase(base, log);
        }
        long before = base != null ? base.index() : log.baseIndex();
        boolean reset = base != null && base.reset();
        long lastIndex = reset ? before : log.lastIndexWithBase(before);
        long after = batch.truncates() ? batch.truncateAfter() : lastIndex;
        if (after < before || after > lastIndex) {
            throw new IllegalStateException("cannot truncate the log after entry " + after + ": it has entries "
                    + (before + 1) + ".." + lastIndex);
        }
        long term = base != null && after == before ? base.term() : log.termAnywhere(after);
        requireContiguous(batch.entries(), after, term);
        long afterGap = reset || batch.truncates() || !log.hasEntriesAfterGap()
                ? Long.MAX_VALUE
                : log.firstAfterGapWithBase(before);
        long last = after + batch.entries().size();
        if (batch.salvage() == SalvageFate.ADOPT && last != afterGap - 1) {
            throw new IllegalStateException("cannot continue the log, which ends with entry " + last
                    + ", with the intact entries from entry " + afterGap + " on: entries between them are missing");
        }
    }

    /**
     * Returns what happens to the intact entries after a gap. New entries with the same indexes always discard them,
     * even if the batch does not say so.
     */
    static SalvageFate fateOfSalvage(WriteBatch batch, LogIndex log) {
        List<Entry> entries = batch.entries();
        LogBase base = batch.base();
        if (batch.salvage() != SalvageFate.KEEP || entries.isEmpty() || !log.hasEntriesAfterGap()) {
            return batch.salvage();
        }
        long afterGap = base == null ? log.firstAfterGap() : log.firstAfterGapWithBase(base.index());
        return entries.get(entries.size() - 1).index() >= afterGap ? SalvageFate.DROP : SalvageFate.KEEP;
    }

    /**
     * Requires a base that is an entry of the log and does not move back. Only a reset can move it back: if the
     * snapshot for the current base is lost, the leader sends the compacted entries again.
     */
    private static void requireBase(LogBase base, LogIndex log) {
        boolean fits = base.reset()
                || (base.index() >= log.baseIndex()
                        && (base.index() <= log.lastIndex() || log.hasEntriesAfterGap())
                        && (base.term() == log.termAnywhere(base.index()) || log.isInGap(base.index())));
        if (!fits) {
            throw new IllegalStateException(
                    "cannot compact the log up to " + base + ": its base is " + log.baseIndex() + "@"
                            + log.termOf(log.baseIndex()) + ", and its last entry is " + log.lastIndex() + "@"
                            + log.lastTerm());
        }
    }

    /** Requires that the term does not decrease, and that the vote in a term does not change (§5.2). */
    private static void requireProgress(HardState current, HardState next) {
        boolean changedVote = next.term() == current.term()
                && !current.votedFor().isNone()
                && !next.votedFor().equals(current.votedFor());
        if (next.term() < current.term() || changedVote) {
            throw new IllegalStateException("hard state " + next + " must not follow " + current);
        }
    }

    private static void requireContiguous(List<Entry> entries, long after, long lastTerm) {
        long index = after;
        long term = Math.max(1, lastTerm);
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            index++;
            if (entry.index() != index || entry.term() < term) {
                throw new IllegalStateException(
                        "cannot append " + entry + ": the next is entry " + index + " of term " + term + " or later");
            }
            term = entry.term();
        }
    }
}
