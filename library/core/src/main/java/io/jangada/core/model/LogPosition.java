package io.jangada.core.model;

/** The index and the term of an entry, which identify it. */
public record LogPosition(long index, long term) {

    /**
     * Returns whether a log that ends here is more up-to-date than one that ends at {@code other} (§5.4.1): a higher
     * term wins, and with equal terms a higher index.
     */
    public boolean isAfter(LogPosition other) {
        return term != other.term ? term > other.term : index > other.index;
    }
}
