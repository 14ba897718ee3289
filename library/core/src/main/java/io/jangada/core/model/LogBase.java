package io.jangada.core.model;

/**
 * The entry before the first one of a compacted log. A snapshot covers it.
 *
 * <p>In a damaged log, the base may lie in or after a gap. The log is then empty and begins after the base.
 *
 * @param index the index of the entry. It is 0, with term 0 and {@code reset}, if the snapshot before the log is lost
 *     and the log starts again from index 1
 * @param term the term of the entry
 * @param reset whether to remove the entries after the base as well, because they contradict the snapshot or do not
 *     follow it
 */
public record LogBase(long index, long term, boolean reset) {
    public LogBase {
        boolean nothing = index == 0 && term == 0 && reset;
        if (!nothing && (index < 1 || term < 1)) {
            throw new IllegalArgumentException("a log cannot begin after index " + index + " with term " + term);
        }
    }
}
