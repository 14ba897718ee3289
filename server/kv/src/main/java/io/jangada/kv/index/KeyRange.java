package io.jangada.kv.index;

import io.jangada.kv.model.Bytes;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a request: a single key, a range, or all keys from {@code start} on. In the last case {@code end} is
 * null.
 */
public record KeyRange(Bytes start, @Nullable Bytes end, boolean single) {
    public static final KeyRange ALL = new KeyRange(Bytes.EMPTY, null, false);

    /**
     * Interprets {@code range_end} as etcd does: empty means the single key, a single zero byte means no upper bound.
     */
    public static KeyRange of(Bytes key, Bytes rangeEnd) {
        if (rangeEnd.isEmpty()) {
            return new KeyRange(key, null, true);
        }
        boolean endless = rangeEnd.length() == 1 && rangeEnd.at(0) == 0;
        return new KeyRange(key, endless ? null : rangeEnd, false);
    }

    /** Returns whether the range cannot contain any key. */
    public boolean isEmpty() {
        return end != null && start.compareTo(end) >= 0;
    }

    public boolean contains(Bytes key) {
        if (single) {
            return key.equals(start);
        }
        return key.compareTo(start) >= 0 && (end == null || key.compareTo(end) < 0);
    }

    /** Returns the first key after the range; null without an upper bound. */
    byte @Nullable [] after() {
        if (single) {
            return Arrays.copyOf(start.array(), start.length() + 1);
        }
        return end == null ? null : end.array();
    }
}
