package io.jangada.server.auth;

import io.jangada.server.net.ClientBudget;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A map of the most recently used entries, whose memory is charged to the budget. Thread-safe. */
final class ChargedCache<K, V> {
    private final Map<K, V> entries = new LinkedHashMap<>(16, 0.75f, true);
    private final ClientBudget budget;
    private final int maxEntries;
    private final ToLongFunction<V> entryBytes;

    /** @param entryBytes returns the memory of a value with its key and its slot in the map */
    ChargedCache(ClientBudget budget, int maxEntries, ToLongFunction<V> entryBytes) {
        this.budget = budget;
        this.maxEntries = maxEntries;
        this.entryBytes = entryBytes;
    }

    synchronized @Nullable V get(K key) {
        return entries.get(key);
    }

    synchronized void put(K key, V value) {
        remove(key);
        entries.put(key, value);
        budget.addShared(entryBytes.applyAsLong(value));
        if (entries.size() > maxEntries) {
            remove(entries.keySet().iterator().next());
        }
    }

    synchronized void remove(K key) {
        V removed = entries.remove(key);
        if (removed != null) {
            budget.addShared(-entryBytes.applyAsLong(removed));
        }
    }
}
