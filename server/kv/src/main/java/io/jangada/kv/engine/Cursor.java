package io.jangada.kv.engine;

/** An iterator over entries in key order. It starts before the first entry. Not thread-safe. */
public interface Cursor extends AutoCloseable {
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
