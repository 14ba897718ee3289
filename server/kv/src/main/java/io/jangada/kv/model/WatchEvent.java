package io.jangada.kv.model;

import org.jspecify.annotations.Nullable;

/**
 * A change of one key.
 *
 * @param kv the new version; after a deletion, only the key and the revision of the deletion
 * @param prevKv the version that the change replaced; null if there was none, if it was compacted, or if it was not
 *     requested
 */
public record WatchEvent(
        boolean deletion, KeyValue kv, @Nullable KeyValue prevKv) {

    /** Returns the approximate memory that this event takes. */
    public long sizeBytes() {
        long previous = prevKv == null ? 0 : prevKv.value().length();
        return 200L + kv.key().length() + kv.value().length() + previous;
    }
}
