package io.jangada.rocksdb;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.rocksdb.LRUCache;

/**
 * Limits the unwritten changes of all databases of a store. At its own limit, RocksDB flushes only the database that is
 * being written, so idle ones would keep their memory. Thread-safe.
 */
final class RocksMemory {
    private final LRUCache cache;
    private final long limitBytes;

    /** The size of each memory table at its last commit. */
    private final Map<RocksGeneration, Long> sizes = new HashMap<>();

    private long totalBytes;

    /** @param cache the cache to which RocksDB charges all memory tables, including those that wait for the disk */
    RocksMemory(LRUCache cache, long limitBytes) {
        this.cache = cache;
        this.limitBytes = limitBytes;
    }

    /** Records the size of a memory table, and flushes the largest ones if necessary. Waits if the disk lags. */
    void charge(RocksGeneration database, long bytes) {
        for (RocksGeneration large : overLimit(database, bytes)) {
            large.freeMemory(cache.getPinnedUsage() > limitBytes);
        }
    }

    private synchronized List<RocksGeneration> overLimit(RocksGeneration database, long bytes) {
        totalBytes += bytes - Objects.requireNonNullElse(sizes.put(database, bytes), 0L);
        List<RocksGeneration> chosen = new ArrayList<>();
        // From seven eighths on, RocksDB would flush after each commit.
        while (totalBytes > limitBytes / 4 * 3) {
            RocksGeneration largest = Collections.max(sizes.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            release(largest);
            chosen.add(largest);
        }
        return chosen;
    }

    synchronized void release(RocksGeneration database) {
        totalBytes -= Objects.requireNonNullElse(sizes.remove(database), 0L);
    }
}
