package io.jangada.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The keys and values of one group, with the changes of the commands so far. Keys are ordered as unsigned bytes. Valid
 * only during the call that has received it. A failure of the disk is an {@link UncheckedIOException}: do not catch it.
 */
public final class RocksBatch {
    private final RocksGeneration data;
    private final boolean writable;
    private boolean ended;

    RocksBatch(RocksGeneration data, boolean writable) {
        this.data = data;
        this.writable = writable;
    }

    /** Returns the value of a key, or null. */
    public byte @Nullable [] get(byte[] key) {
        return open(false).get(RocksGeneration.key(RocksGeneration.DATA, key));
    }

    /** Returns the value of a key, or null. Both are texts in UTF-8. */
    public @Nullable String get(String key) {
        byte[] value = get(key.getBytes(UTF_8));
        return value == null ? null : new String(value, UTF_8);
    }

    /** Sets the value of a key. */
    public void put(byte[] key, byte[] value) {
        open(true).set(RocksGeneration.key(RocksGeneration.DATA, key), requireNonNull(value, "value"));
    }

    /** Sets the value of a key. Both are stored in UTF-8. */
    public void put(String key, String value) {
        put(key.getBytes(UTF_8), value.getBytes(UTF_8));
    }

    /** Deletes a key if it exists. */
    public void delete(byte[] key) {
        open(true).set(RocksGeneration.key(RocksGeneration.DATA, key), null);
    }

    /** Deletes a key in UTF-8 if it exists. */
    public void delete(String key) {
        delete(key.getBytes(UTF_8));
    }

    /** Returns the first keys from this one on, with their values, as texts in UTF-8. The map keeps their order. */
    public Map<String, String> scan(String from, int limit) {
        Map<String, String> texts = new LinkedHashMap<>();
        scan(from.getBytes(UTF_8), limit)
                .forEach(each -> texts.put(new String(each.getKey(), UTF_8), new String(each.getValue(), UTF_8)));
        return texts;
    }

    /** Returns the first keys from this one on, with their values, in order. */
    public List<Map.Entry<byte[], byte[]>> scan(byte[] from, int limit) {
        if (limit < 0) {
            throw new IllegalArgumentException("limit is " + limit + "; it must be 0 or more");
        }
        return open(false).scan(RocksGeneration.DATA, from, limit);
    }

    /** Native code would crash the process after the database is closed. */
    private RocksGeneration open(boolean writes) {
        if (ended) {
            throw new IllegalStateException(
                    "Cannot use a RocksBatch after the call that has received it. Do not keep it");
        }
        if (writes && !writable) {
            throw new IllegalStateException(
                    "Cannot change data in a query, because the other members would not. Use a command");
        }
        return data;
    }

    void end() {
        ended = true;
    }
}
