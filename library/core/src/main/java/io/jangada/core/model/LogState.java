package io.jangada.core.model;

import java.util.List;

/**
 * The content of a log without the payloads, except memberships. A core needs no more to start.
 *
 * @param firstIndex the first entry; 1 for a log that was never compacted
 * @param lastIndex the last entry; {@code firstIndex - 1} for an empty log
 * @param prevTerm the term of the entry before {@code firstIndex}; 0 for a log that was never compacted
 * @param terms one element for each run of entries with the same term, in order, the first at {@code firstIndex}
 * @param memberships the entries of type {@link EntryType#MEMBERSHIP}, in order
 * @param promised the end of the entries that a damaged disk has lost and the node may have acknowledged;
 *     {@link Promised#NOTHING} without damage
 * @param salvage the intact entries after each gap of a damaged log, in order; empty without damage
 */
public record LogState(
        HardState hardState,
        long firstIndex,
        long lastIndex,
        long prevTerm,
        List<TermStart> terms,
        List<MembershipAt> memberships,
        Promised promised,
        List<Salvage> salvage) {
    /** The state of a new, empty log. */
    public static final LogState EMPTY = new LogState(HardState.INITIAL, 1, 0, List.of());

    public LogState {
        terms = List.copyOf(terms);
        memberships = List.copyOf(memberships);
        salvage = List.copyOf(salvage);
        if (firstIndex < 1 || lastIndex < firstIndex - 1) {
            throw new IllegalArgumentException("not a log: first index " + firstIndex + ", last index " + lastIndex);
        }
        if (prevTerm < 0 || (firstIndex == 1) != (prevTerm == 0)) {
            throw new IllegalArgumentException(
                    "entry " + (firstIndex - 1) + " before the log cannot have term " + prevTerm);
        }
        if (terms.isEmpty() != (lastIndex < firstIndex)) {
            throw new IllegalArgumentException(
                    "terms " + terms + " do not describe entries " + firstIndex + ".." + lastIndex);
        }
        for (int i = 0; i < terms.size(); i++) {
            TermStart run = terms.get(i);
            boolean inOrder = i == 0
                    ? run.index() == firstIndex && run.term() >= prevTerm
                    : run.index() > terms.get(i - 1).index()
                            && run.term() > terms.get(i - 1).term();
            if (!inOrder || run.index() > lastIndex || run.term() < 1) {
                throw new IllegalArgumentException("runs of terms are not in order: " + terms);
            }
        }
        long before = firstIndex - 1;
        for (MembershipAt at : memberships) {
            if (at.index() <= before || at.index() > lastIndex) {
                throw new IllegalArgumentException("memberships are not in order: " + memberships);
            }
            before = at.index();
        }
        long end = lastIndex;
        for (Salvage part : salvage) {
            if (part.firstIndex() < end + 2) {
                throw new IllegalArgumentException("no gap before entry " + part.firstIndex() + ": " + salvage);
            }
            end = part.lastIndex();
        }
    }

    /** Creates the state of a log without damage. */
    public LogState(
            HardState hardState,
            long firstIndex,
            long lastIndex,
            long prevTerm,
            List<TermStart> terms,
            List<MembershipAt> memberships) {
        this(hardState, firstIndex, lastIndex, prevTerm, terms, memberships, Promised.NOTHING, List.of());
    }

    /** Creates the state of a log that was never compacted and has no membership. */
    public LogState(HardState hardState, long firstIndex, long lastIndex, List<TermStart> terms) {
        this(hardState, firstIndex, lastIndex, 0, terms, List.of());
    }
}
