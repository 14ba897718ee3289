package io.jangada.kv.engine;

import java.util.List;

/** An iterator over entries in key order. It starts before the first entry. Not thread-safe. */
public interface Cursor extends AutoCloseable {
    /** Returns the entries of all cursors in key order; of equal keys, the first. Closing the result closes all. */
    static Cursor merge(List<Cursor> cursors) {
        return new MergedCursor(List.copyOf(cursors));
    }

    /** Moves to the next entry and returns false if there is none. */
    boolean next();

    /** Returns the key of the current entry. Do not modify the array. */
    byte[] key();

    /**
     * Returns the value of the current entry. Do not modify the array. The value is read only when this method is
     * called.
     */
    byte[] value();

    @Override
    void close();
}
