package io.jangada.kv.model;

import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The response to a range request, which is read pair by pair instead of being in memory. All reads see the same state
 * of the store, which keeps the data of that state on the disk until the scan is closed. Not thread-safe.
 */
public interface RangeScan extends AutoCloseable {

    /** Returns the current revision of the store, which the response contains. */
    long revision();

    /** Returns the next key-value pair of the response, or null after the last one. */
    @Nullable
    KeyValue next();

    /**
     * Moves past the next pair without reading its value, to find the size of the response.
     *
     * @param listener receives the pair with an empty value, and the length of its value in bytes
     * @return false after the last pair
     */
    default boolean skip(ObjIntConsumer<KeyValue> listener) {
        KeyValue kv = next();
        if (kv != null) {
            listener.accept(
                    new KeyValue(
                            kv.key(), kv.createRevision(), kv.modRevision(), kv.version(), Bytes.EMPTY, kv.lease()),
                    kv.value().length());
        }
        return kv != null;
    }

    /** Returns to the start of the response. */
    void restart();

    /**
     * Reads the rest of the range.
     *
     * @return a response without pairs. It contains the number of keys in the range, and whether the limit of the
     *     request left out pairs
     */
    KvResponse.Range summary();

    @Override
    void close();
}
