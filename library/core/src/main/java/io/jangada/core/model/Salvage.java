package io.jangada.core.model;

import java.util.List;

/**
 * Intact entries after a gap in a damaged log. They are not part of the log until the gap is filled. Until then, they
 * identify the missing entries and help to repair other nodes.
 *
 * <p>By the Log Matching Property (§5.3), every node that has the entry {@code firstIndex} with the same term has the
 * same entries before it. Its entries can therefore fill the gap, committed or not.
 *
 * @param firstIndex the first intact entry after the gap
 * @param lastIndex the last one before the next gap or the end
 * @param terms one element for each run of entries with the same term, the first at {@code firstIndex}
 * @param memberships the entries of type {@link EntryType#MEMBERSHIP} among them, in order
 */
public record Salvage(long firstIndex, long lastIndex, List<TermStart> terms, List<MembershipAt> memberships) {
    public Salvage {
        terms = List.copyOf(terms);
        memberships = List.copyOf(memberships);
        if (firstIndex < 2 || lastIndex < firstIndex || terms.isEmpty()) {
            throw new IllegalArgumentException(
                    "not intact entries after a gap: " + firstIndex + ".." + lastIndex + " with terms " + terms);
        }
        if (terms.get(0).index() != firstIndex || terms.get(terms.size() - 1).index() > lastIndex) {
            throw new IllegalArgumentException(
                    "terms " + terms + " do not describe entries " + firstIndex + ".." + lastIndex);
        }
    }

    /** Returns the position of the first intact entry. */
    public LogPosition first() {
        return new LogPosition(firstIndex, terms.get(0).term());
    }

    public LogPosition last() {
        return new LogPosition(lastIndex, terms.get(terms.size() - 1).term());
    }
}
