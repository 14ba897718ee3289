package io.jangada.objects.outcome;

import static java.util.Objects.requireNonNull;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map. A changed copy shares all nodes except those on one path.
 *
 * <p>It is a B+ tree. No library provides it here, because programs that list the jars of this module would not start
 * without that library.
 */
public final class SharedTree<V> extends AbstractMap<String, V> {
    private static final int MAX_ITEMS = 32;
    private static final int MIN_ITEMS = MAX_ITEMS / 4;

    /** The sorted keys of a node. Their first characters are also in numbers, so that a search loads few strings. */
    private static final class Keys {
        final String[] all;
        private final long[] heads;

        private Keys(String[] all, long[] heads) {
            this.all = all;
            this.heads = heads;
        }

        static Keys of(String... all) {
            long[] heads = new long[all.length];
            Arrays.setAll(heads, i -> headOf(all[i]));
            return new Keys(all, heads);
        }

        /** Returns a number that is not lower for a higher key. */
        static long headOf(String key) {
            long head = 0;
            int wide = 0;
            for (int i = 0; i < Long.BYTES; i++) {
                int next = i < key.length() ? key.charAt(i) : 0;
                wide |= (0xFF - next) >> (Integer.SIZE - 1); // All ones from the first character above a byte.
                head = (head << Byte.SIZE) | ((next | wide) & 0xFF);
            }
            return head + Long.MIN_VALUE;
        }

        /** Returns the position of a key, or the complement of the position at which it would be. */
        int search(String key, long head) {
            // Unlike a binary search, counting has no branch that the processor fails to predict.
            int from = 0;
            for (long each : heads) {
                from += each < head ? 1 : 0;
            }
            int to = from;
            while (to < heads.length && heads[to] == head) {
                to++;
            }
            return to == from + 1 && all[from].equals(key) ? from : Arrays.binarySearch(all, from, to, key);
        }

        Keys with(int at, int removed, Keys added) {
            long[] copy = Arrays.copyOf(heads, heads.length - removed + added.all.length);
            System.arraycopy(added.heads, 0, copy, at, added.all.length);
            System.arraycopy(heads, at + removed, copy, at + added.all.length, heads.length - at - removed);
            return new Keys(spliced(all, at, removed, added.all), copy);
        }
    }

    /** A leaf has values as its items. An inner node has nodes, each with its lowest key. */
    private static final class Node {
        static final Node EMPTY = new Node(Keys.of(), new Object[0], null);

        final Keys keys;
        final Object[] items;

        /** For each child, the number of entries up to its end. Null in a leaf. */
        final int @Nullable [] ends;

        Node(Keys keys, Object[] items, int @Nullable [] ends) {
            this.keys = keys;
            this.items = items;
            this.ends = ends;
        }

        static Node above(Object[] children) {
            String[] keys = new String[children.length];
            int[] ends = new int[children.length];
            for (int i = 0, size = 0; i < children.length; i++) {
                Node child = (Node) children[i];
                size += child.size();
                keys[i] = child.keys.all[0];
                ends[i] = size;
            }
            return new Node(Keys.of(keys), children, ends);
        }

        int size() {
            return countBefore(items.length);
        }

        int countBefore(int position) {
            return ends == null || position == 0 ? position : ends[position - 1];
        }

        Node child(int position) {
            return (Node) items[position];
        }

        int childFor(String key, long head) {
            int found = keys.search(key, head);
            return found >= 0 ? found : Math.max(0, ~found - 1);
        }

        Node range(int from, int to) {
            Object[] part = Arrays.copyOfRange(items, from, to);
            return ends == null ? new Node(Keys.of(Arrays.copyOfRange(keys.all, from, to)), part, null) : above(part);
        }

        /** Returns this node, or its halves if it is too large. */
        Object[] divided() {
            int half = items.length / 2;
            return items.length <= MAX_ITEMS
                    ? new Object[] {this}
                    : new Object[] {range(0, half), range(half, items.length)};
        }

        Node followedBy(Node next) {
            Object[] all = spliced(items, items.length, 0, next.items);
            return ends == null ? new Node(keys.with(items.length, 0, next.keys), all, null) : above(all);
        }
    }

    private final Node root;

    /** Creates an empty map. */
    public SharedTree() {
        this(Node.EMPTY);
    }

    private SharedTree(Node root) {
        this.root = root;
    }

    private static <T> T[] spliced(T[] array, int at, int removed, T[] added) {
        T[] copy = Arrays.copyOf(array, array.length - removed + added.length);
        System.arraycopy(added, 0, copy, at, added.length);
        System.arraycopy(array, at + removed, copy, at + added.length, array.length - at - removed);
        return copy;
    }

    private static <T> T[] replaced(T[] array, int at, T item) {
        T[] copy = array.clone();
        copy[at] = item;
        return copy;
    }

    private static Node changedLeaf(Node leaf, String key, long head, @Nullable Object value) {
        int at = leaf.keys.search(key, head);
        if (value == null) {
            return at < 0
                    ? leaf
                    : new Node(
                            leaf.keys.with(at, 1, Node.EMPTY.keys), spliced(leaf.items, at, 1, Node.EMPTY.items), null);
        } else if (at >= 0) {
            return new Node(leaf.keys, replaced(leaf.items, at, value), null);
        }
        return new Node(leaf.keys.with(~at, 0, Keys.of(key)), spliced(leaf.items, ~at, 0, new Object[] {value}), null);
    }

    /** Returns the changed node, which can have one item too many or too few. */
    private static Node changed(Node node, String key, long head, @Nullable Object value) {
        int[] ends = node.ends;
        if (ends == null) {
            return changedLeaf(node, key, head, value);
        }
        int at = node.childFor(key, head);
        Node before = node.child(at);
        Node child = changed(before, key, head, value);
        if (child == before) {
            return node;
        } else if (child.keys == before.keys && child.ends == before.ends) {
            return new Node(node.keys, replaced(node.items, at, child), ends);
        } else if (child.items.length > MAX_ITEMS) {
            return Node.above(spliced(node.items, at, 1, child.divided()));
        } else if (child.items.length < MIN_ITEMS) {
            Node both = at == 0
                    ? child.followedBy(node.child(1))
                    : node.child(at - 1).followedBy(child);
            return Node.above(spliced(node.items, Math.max(0, at - 1), 2, both.divided()));
        }
        int[] shifted = ends.clone();
        for (int i = at; i < shifted.length; i++) {
            shifted[i] += value == null ? -1 : 1;
        }
        String lowest = child.keys.all[0];
        Keys keys = node.keys.all[at] == lowest ? node.keys : node.keys.with(at, 1, Keys.of(lowest));
        return new Node(keys, replaced(node.items, at, child), shifted);
    }

    /** Returns a copy with this entry, or without the key if the value is null. */
    public SharedTree<V> with(String key, @Nullable V value) {
        Node top = changed(root, key, Keys.headOf(key), value);
        if (top.items.length > MAX_ITEMS) {
            top = Node.above(top.divided());
        }
        return top == root ? this : new SharedTree<>(top.ends != null && top.items.length == 1 ? top.child(0) : top);
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        String wanted = (String) requireNonNull(key);
        if (root.ends == null && root.items.length <= MIN_ITEMS) {
            // Each command looks up several tables by their names, and most lookups are in such a small map.
            int at = Arrays.asList(root.keys.all).indexOf(wanted);
            return at < 0 ? null : (V) root.items[at];
        }
        long head = Keys.headOf(wanted);
        Node node = root;
        while (node.ends != null) {
            node = node.child(node.childFor(wanted, head));
        }
        int at = node.keys.search(wanted, head);
        return at < 0 ? null : (V) node.items[at];
    }

    @Override
    public V getOrDefault(@Nullable Object key, V absent) {
        V value = get(key);
        return value == null ? absent : value;
    }

    /** Returns the memory of the entries that this map shares with neither of two other versions. */
    long ownBytes(SharedTree<V> one, SharedTree<V> other, ToLongBiFunction<String, V> entryBytes) {
        long[] bytes = {0};
        forEachDifference(one, key -> {
            V value = get(key);
            bytes[0] += value == null || value == other.get(key) ? 0 : entryBytes.applyAsLong(key, value);
        });
        return bytes[0];
    }

    /** Passes each key whose value is not the same object in another map to an action, in order. Skips shared nodes. */
    public void forEachDifference(SharedTree<V> other, Consumer<String> action) {
        Cursor own = new Cursor(root);
        Cursor theirs = new Cursor(other.root);
        while (own.hasNext() || theirs.hasNext()) {
            int order = !own.hasNext() ? 1 : !theirs.hasNext() ? -1 : own.key().compareTo(theirs.key());
            if (order == 0 && own.item() == theirs.item()) {
                own.skip();
                theirs.skip();
                continue;
            }
            Cursor first = order < 0 || (order == 0 && own.weight() >= theirs.weight()) ? own : theirs;
            if (first.item() instanceof Node) {
                first.descend();
            } else {
                action.accept(first.key());
                first.skip();
                if (order == 0) {
                    theirs.skip();
                }
            }
        }
    }

    @Override
    public boolean isEmpty() {
        return root.items.length == 0;
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public int size() {
        return root.size();
    }

    /** Returns the number of keys below this one. */
    public int countBelow(String key) {
        long head = Keys.headOf(key);
        int count = 0;
        Node node = root;
        while (node.ends != null) {
            int at = node.childFor(key, head);
            count += node.countBefore(at);
            node = node.child(at);
        }
        int at = node.keys.search(key, head);
        return count + (at < 0 ? ~at : at);
    }

    /** Returns the entry that has this number of keys below it, or null. */
    public @Nullable Entry<String, V> at(int position) {
        if (position < 0 || position >= size()) {
            return null;
        }
        int rest = position;
        Node node = root;
        for (int[] ends = node.ends; ends != null; ends = node.ends) {
            int found = Arrays.binarySearch(ends, rest);
            int at = found < 0 ? ~found : found + 1;
            rest -= node.countBefore(at);
            node = node.child(at);
        }
        return Map.entry(node.keys.all[rest], (V) node.items[rest]);
    }

    /** Returns the entry with the lowest key. The map must not be empty. */
    Entry<String, V> first() {
        return requireNonNull(at(0));
    }

    @Override
    public Set<Entry<String, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<String, V>> iterator() {
                Cursor cursor = new Cursor(root);
                return new Iterator<>() {
                    @Override
                    public boolean hasNext() {
                        return cursor.hasNext();
                    }

                    @Override
                    public Entry<String, V> next() {
                        while (cursor.item() instanceof Node) {
                            cursor.descend();
                        }
                        Entry<String, V> entry = Map.entry(cursor.key(), (V) cursor.item());
                        cursor.skip();
                        return entry;
                    }
                };
            }

            @Override
            public int size() {
                return root.size();
            }
        };
    }

    /** A position before an item, which is a value or a whole node. */
    private static final class Cursor {
        private record Rest(Node node, int at) {}

        private final Deque<Rest> above = new ArrayDeque<>(4);
        private Node node;
        private int at;

        Cursor(Node root) {
            this.node = root;
        }

        boolean hasNext() {
            return at < node.items.length;
        }

        String key() {
            return node.keys.all[at];
        }

        Object item() {
            return node.items[at];
        }

        /** Returns the number of entries in the current node, or 0 for a value. */
        int weight() {
            return item() instanceof Node inner ? inner.size() : 0;
        }

        void descend() {
            above.push(new Rest(node, at + 1));
            node = node.child(at);
            at = 0;
        }

        void skip() {
            at++;
            while (!hasNext() && !above.isEmpty()) {
                Rest rest = above.pop();
                node = rest.node;
                at = rest.at;
            }
        }
    }
}
