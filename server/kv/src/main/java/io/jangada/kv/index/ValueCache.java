package io.jangada.kv.index;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Scheduler;
import io.jangada.kv.model.Bytes;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The values that clients have read recently. A value leaves if it is replaced, compacted or unused for some time.
 * RocksDB's own cache of values would keep deleted ones, and never shrink. Thread-safe.
 */
public final class ValueCache {

    private static final long MAX_BYTES = 128L << 20;
    private static final Duration UNUSED = Duration.ofSeconds(20);

    /** The memory of an entry without its value. */
    private static final int ENTRY_BYTES = 128;

    /** A change of the limit takes a lock, so the limit is a multiple of this. */
    private static final long STEP_BYTES = 1 << 20;

    private final Cache<Row, Bytes> values = Caffeine.newBuilder()
            .maximumWeight(0)
            .weigher((Row row, Bytes value) -> ENTRY_BYTES + value.length())
            .expireAfterAccess(UNUSED)
            .scheduler(Scheduler.systemScheduler())
            .executor(Runnable::run)
            .build();

    private volatile long limitBytes;

    /** Returns the value of a version, or null. */
    public @Nullable Bytes get(Row row) {
        return values.getIfPresent(row);
    }

    /** Adds a value, unless the limit is 0. */
    public void put(Row row, Bytes value) {
        if (limitBytes > 0) {
            values.put(row, value);
        }
    }

    public void remove(@Nullable Row row) {
        // Caffeine allocates several objects to remove a key, also an absent one.
        if (row != null && values.asMap().containsKey(row)) {
            values.invalidate(row);
        }
    }

    /** Limits the memory, which is none at first. Only for the applying thread. */
    public void limit(long bytes) {
        long limit = Math.max(0, Math.min(bytes, MAX_BYTES)) / STEP_BYTES * STEP_BYTES;
        if (limit != limitBytes) {
            limitBytes = limit;
            values.policy().eviction().orElseThrow().setMaximum(limit);
        }
    }
}
