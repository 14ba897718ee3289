package io.jangada.objects.outcome;

import java.util.AbstractSet;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The keys of a table. It never decodes a row, so it can also remove one that this release cannot read. */
public final class KeySetView<K> extends AbstractSet<K> implements NavigableSet<K> {
    private final NavigableMap<K, ?> map;
    private final Supplier<Iterator<K>> keys;
    private final Predicate<@Nullable Object> remover;

    public KeySetView(NavigableMap<K, ?> map, Supplier<Iterator<K>> keys, Predicate<@Nullable Object> remover) {
        this.map = map;
        this.keys = keys;
        this.remover = remover;
    }

    private K removed(K key) {
        remove(key);
        return key;
    }

    @Override
    public Iterator<K> iterator() {
        return keys.get();
    }

    @Override
    public int size() {
        return map.size();
    }

    @Override
    public boolean contains(@Nullable Object key) {
        return map.containsKey(key);
    }

    @Override
    public boolean remove(@Nullable Object key) {
        return remover.test(key);
    }

    @Override
    public void clear() {
        map.clear();
    }

    @Override
    public @Nullable Comparator<? super K> comparator() {
        return map.comparator();
    }

    @Override
    public K first() {
        return map.firstKey();
    }

    @Override
    public K last() {
        return map.lastKey();
    }

    @Override
    public @Nullable K lower(K key) {
        return map.lowerKey(key);
    }

    @Override
    public @Nullable K floor(K key) {
        return map.floorKey(key);
    }

    @Override
    public @Nullable K ceiling(K key) {
        return map.ceilingKey(key);
    }

    @Override
    public @Nullable K higher(K key) {
        return map.higherKey(key);
    }

    @Override
    public @Nullable K pollFirst() {
        return isEmpty() ? null : removed(first());
    }

    @Override
    public @Nullable K pollLast() {
        return isEmpty() ? null : removed(last());
    }

    @Override
    public NavigableSet<K> descendingSet() {
        return map.descendingKeySet();
    }

    @Override
    public Iterator<K> descendingIterator() {
        return descendingSet().iterator();
    }

    @Override
    public NavigableSet<K> subSet(K from, boolean fromInclusive, K to, boolean toInclusive) {
        return tailSet(from, fromInclusive).headSet(to, toInclusive);
    }

    @Override
    public NavigableSet<K> headSet(K to, boolean inclusive) {
        return map.headMap(to, inclusive).navigableKeySet();
    }

    @Override
    public NavigableSet<K> tailSet(K from, boolean inclusive) {
        return map.tailMap(from, inclusive).navigableKeySet();
    }

    @Override
    public NavigableSet<K> subSet(K from, K to) {
        return subSet(from, true, to, false);
    }

    @Override
    public NavigableSet<K> headSet(K to) {
        return headSet(to, false);
    }

    @Override
    public NavigableSet<K> tailSet(K from) {
        return tailSet(from, true);
    }
}
