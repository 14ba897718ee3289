package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.RocksEngine;
import io.jangada.kv.memory.ChunkPool;
import io.jangada.kv.memory.RecordCache;
import org.jspecify.annotations.Nullable;

/** A cache of the current versions of recently changed keys, for all views of one engine. Thread-safe. */
final class NewestVersions implements AutoCloseable {
    private final RecordCache cache = new RecordCache(ChunkPool.FOR_CACHES);
    private final boolean enabled;

    NewestVersions(Engine engine) {
        this.enabled = engine instanceof RocksEngine;
    }

    /** Call this for each batch that changes keys, before a view contains the batch. */
    void update(Batch batch) {
        for (int i = 0; enabled && i < batch.size(); i++) {
            if (RecordKeys.isCurrent(batch.keyAt(i))) {
                cache.set(batch.keyAt(i), batch.valueAt(i));
            }
        }
    }

    /** Returns the record for a view with this revision; null if it is not cached or was changed later. */
    byte @Nullable [] get(byte[] recordKey, long revision) {
        byte[] version = enabled && RecordKeys.isCurrent(recordKey) ? cache.get(recordKey) : null;
        return version != null && Version.mod(version) <= revision ? version : null;
    }

    @Override
    public void close() {
        cache.close();
    }
}
