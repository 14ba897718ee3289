package io.jangada.kv.mvcc;

import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.Keyspace;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The records of alarms and users, with the changes that a batch has not written yet. Not thread-safe. */
final class Overlay {
    private final Keyspace base;
    /** Null stands for a deleted record. */
    private final Map<byte[], byte @Nullable []> changes = new TreeMap<>(Arrays::compareUnsigned);

    Overlay(Keyspace base) {
        this.base = base;
    }

    byte @Nullable [] get(byte[] key) {
        return changes.containsKey(key) ? changes.get(key) : base.get(key);
    }

    void put(byte[] key, byte[] value) {
        changes.put(key, value);
    }

    void delete(byte[] key) {
        changes.put(key, null);
    }

    void addTo(Batch batch) {
        changes.forEach((key, value) -> {
            if (value == null) {
                batch.delete(key);
            } else {
                batch.put(key, value);
            }
        });
    }
}
