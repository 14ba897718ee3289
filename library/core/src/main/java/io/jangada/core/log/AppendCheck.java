package io.jangada.core.log;

import io.jangada.core.message.AppendRequest;
import io.jangada.core.model.Entry;
import java.util.List;

/**
 * The effect of an AppendEntries request on a log (Figure 2, receiver steps 2 to 4).
 *
 * @param verdict whether the request fits the log
 * @param truncateAfter the last entry to keep, if the verdict is {@code CONFLICT}
 * @param fresh the entries to append. Entries that the log already has are never truncated: a late request must not
 *     remove newer entries
 */
public record AppendCheck(Verdict verdict, long truncateAfter, List<Entry> fresh) {

    /** The result of the check. */
    public enum Verdict {
        /** The log does not have the previous entry, or has one with another term there. */
        MISMATCH,
        /** No correct leader can have sent this request. */
        MALFORMED,
        /** The entries would replace committed ones. */
        CONFLICT_WITH_COMMITTED,
        /** The entries can be appended; {@code fresh} may be empty. */
        FITS,
        /** The entries can be appended once the log has been truncated after {@code truncateAfter}. */
        CONFLICT
    }

    public static AppendCheck of(RaftLog log, AppendRequest request) {
        if (!wellFormed(request)) {
            return new AppendCheck(Verdict.MALFORMED, 0, List.of());
        }
        if (!log.matches(request.prevLogIndex(), request.prevLogTerm())) {
            return new AppendCheck(Verdict.MISMATCH, 0, List.of());
        }
        List<Entry> entries = request.entries();
        int known = 0;
        while (known < entries.size()
                && log.matches(entries.get(known).index(), entries.get(known).term())) {
            known++;
        }
        List<Entry> fresh = known == 0 ? entries : entries.subList(known, entries.size());
        if (fresh.isEmpty() || fresh.get(0).index() > log.lastIndex()) {
            return new AppendCheck(Verdict.FITS, 0, fresh);
        }
        long keep = fresh.get(0).index() - 1;
        // Committed entries are the same on every leader.
        return keep < log.commitIndex()
                ? new AppendCheck(Verdict.CONFLICT_WITH_COMMITTED, 0, List.of())
                : new AppendCheck(Verdict.CONFLICT, keep, fresh);
    }

    /** Returns whether the entries are contiguous and their terms never fall or exceed the leader's term. */
    private static boolean wellFormed(AppendRequest request) {
        if (request.prevLogIndex() < 0 || request.prevLogTerm() < 0 || request.leaderCommit() < 0) {
            return false;
        }
        long index = request.prevLogIndex();
        long term = request.prevLogTerm();
        for (int i = 0; i < request.entries().size(); i++) {
            Entry entry = request.entries().get(i);
            if (entry.index() != ++index || entry.term() < term) {
                return false;
            }
            term = entry.term();
        }
        return term <= request.term() && (request.prevLogIndex() == 0) == (request.prevLogTerm() == 0);
    }
}
