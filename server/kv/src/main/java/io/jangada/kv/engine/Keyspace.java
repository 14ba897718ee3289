package io.jangada.kv.engine;

import org.jspecify.annotations.Nullable;

/** An ordered map from bytes to bytes. Keys are compared byte by byte as unsigned numbers. */
public interface Keyspace {

    /** Returns the value of the key, or null. Do not modify the array. */
    byte @Nullable [] get(byte[] key);

    /**
     * Returns the entries from {@code from} (inclusive) to {@code to} (exclusive) in key order. Close the cursor after
     * use.
     */
    Cursor scan(byte[] from, byte[] to);
}
