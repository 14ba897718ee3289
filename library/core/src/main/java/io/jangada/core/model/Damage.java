package io.jangada.core.model;

import java.util.List;

/**
 * The entries that a damaged disk has lost and that are not repaired yet.
 *
 * @param firstMissing the first missing entry, which this node requests from other members; 0 if no entry is known to
 *     be missing
 * @param lastMissing the last missing entry before the next intact one, or the last entry that this node certainly had
 * @param promised the end of the entries that this node may have acknowledged and does not have again yet
 * @param lacking the members that have answered that they do not have the missing entries
 * @param silent the members that have not answered
 */
public record Damage(
        long firstMissing, long lastMissing, Promised promised, List<NodeId> lacking, List<NodeId> silent) {
    /** No damage, or all of it is repaired. */
    public static final Damage NONE = new Damage(0, 0, Promised.NOTHING, List.of(), List.of());

    public Damage {
        lacking = List.copyOf(lacking);
        silent = List.copyOf(silent);
    }

    /** Returns whether the log is intact or repaired. */
    public boolean isNone() {
        return firstMissing == 0 && promised.isNothing();
    }

    /** Returns whether entries are missing that this node certainly had. */
    public boolean hasGap() {
        return firstMissing != 0;
    }
}
