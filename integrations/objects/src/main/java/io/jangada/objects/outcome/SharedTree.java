package io.jangada.objects.outcome;

import static java.util.Objects.requireNonNull;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongBiFunction;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map. A changed copy shares all nodes except those on one path.
 *
 * <p>It is a weight-balanced tree with the parameters 3 and 2. No library provides it here, because programs that list
 * the jars of this module would not start without that library.
 */
public final class SharedTree<V> extends AbstractMap<String, V> {
    private static final int MAX_WEIGHT_RATIO = 3;
    private static final int DOUBLE_ROTATION_RATIO = 2;
    private static final int NODE_BYTES = 32;

    private record Node<V>(
            String key,
            V value,
            @Nullable Node<V> left,
            @Nullable Node<V> right,
            int size) {
        Node<V> with(@Nullable Node<V> newLeft, @Nullable Node<V> newRight) {
            return new Node<>(key, value, newLeft, newRight, sizeOf(newLeft) + sizeOf(newRight) + 1);
        }
    }

    private final @Nullable Node<V> root;

    /** Creates an empty map. */
    public SharedTree() {
        this(null);
    }

    private SharedTree(@Nullable Node<V> root) {
        this.root = root;
    }

    private static int sizeOf(@Nullable Node<?> node) {
        return node == null ? 0 : node.size;
    }

    private static boolean isLighter(@Nullable Node<?> node, int ratio, @Nullable Node<?> other) {
        return sizeOf(node) + 1L < ratio * (sizeOf(other) + 1L);
    }

    /** Returns a node with new children, of which one may have gained or lost an entry. */
    private static <V> Node<V> balanced(Node<V> node, @Nullable Node<V> left, @Nullable Node<V> right) {
        if (right != null && right.size + 1L > MAX_WEIGHT_RATIO * (sizeOf(left) + 1L)) {
            Node<V> inner = right.left;
            return inner == null || isLighter(inner, DOUBLE_ROTATION_RATIO, right.right)
                    ? right.with(node.with(left, inner), right.right)
                    : inner.with(node.with(left, inner.left), right.with(inner.right, right.right));
        } else if (left != null && left.size + 1L > MAX_WEIGHT_RATIO * (sizeOf(right) + 1L)) {
            Node<V> inner = left.right;
            return inner == null || isLighter(inner, DOUBLE_ROTATION_RATIO, left.left)
                    ? left.with(left.left, node.with(inner, right))
                    : inner.with(left.with(left.left, inner.left), node.with(inner.right, right));
        }
        return node.with(left, right);
    }

    private static <V> @Nullable Node<V> changed(@Nullable Node<V> node, String key, @Nullable V value) {
        if (node == null) {
            return value == null ? null : new Node<>(key, value, null, null, 1);
        }
        int order = key.compareTo(node.key);
        if (order < 0) {
            return balanced(node, changed(node.left, key, value), node.right);
        } else if (order > 0) {
            return balanced(node, node.left, changed(node.right, key, value));
        } else if (value != null) {
            return new Node<>(node.key, value, node.left, node.right, node.size);
        } else if (node.right == null) {
            return node.left;
        }
        Node<V> next = node.right;
        while (next.left != null) {
            next = next.left;
        }
        return balanced(next, node.left, changed(node.right, next.key, null));
    }

    /** Returns a copy with this entry, or without the key if the value is null. */
    public SharedTree<V> with(String key, @Nullable V value) {
        return new SharedTree<>(changed(root, key, value));
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        Node<V> node = find((String) requireNonNull(key));
        return node == null ? null : node.value;
    }

    private @Nullable Node<V> find(String key) {
        for (Node<V> node = root; node != null; ) {
            int order = key.compareTo(node.key);
            if (order == 0) {
                return node;
            }
            node = order < 0 ? node.left : node.right;
        }
        return null;
    }

    /** Returns the memory that this map shares with neither of two other versions. It visits no shared subtree. */
    long ownBytes(SharedTree<V> one, SharedTree<V> other, ToLongBiFunction<String, V> entryBytes) {
        return ownBytes(root, one, other, entryBytes);
    }

    private static boolean isEither(Object part, @Nullable Object one, @Nullable Object other) {
        return part == one || part == other;
    }

    private static <V> long ownBytes(
            @Nullable Node<V> node, SharedTree<V> one, SharedTree<V> other, ToLongBiFunction<String, V> entryBytes) {
        if (node == null || isEither(node, one.find(node.key), other.find(node.key))) {
            return 0;
        }
        boolean sharesValue = isEither(node.value, one.get(node.key), other.get(node.key));
        return (sharesValue ? NODE_BYTES : entryBytes.applyAsLong(node.key, node.value))
                + ownBytes(node.left, one, other, entryBytes)
                + ownBytes(node.right, one, other, entryBytes);
    }

    /** Passes each key whose value is not the same object in another map to an action. */
    public void forEachDifference(SharedTree<V> other, java.util.function.Consumer<String> action) {
        other.keySet().stream().filter(key -> !containsKey(key)).forEach(action);
        keySet().stream().filter(key -> get(key) != other.get(key)).forEach(action);
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public int size() {
        return sizeOf(root);
    }

    /** Returns the number of keys below this one. */
    public int countBelow(String key) {
        int count = 0;
        for (Node<V> node = root; node != null; ) {
            boolean isBelow = node.key.compareTo(key) < 0;
            count += isBelow ? sizeOf(node.left) + 1 : 0;
            node = isBelow ? node.right : node.left;
        }
        return count;
    }

    /** Returns the entry that has this number of keys below it, or null. */
    public @Nullable Entry<String, V> at(int position) {
        int rest = position;
        for (Node<V> node = root; node != null; ) {
            int below = sizeOf(node.left);
            if (rest == below) {
                return Map.entry(node.key, node.value);
            }
            node = rest < below ? node.left : node.right;
            rest -= rest < below ? 0 : below + 1;
        }
        return null;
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
                return new InOrder<>(root);
            }

            @Override
            public int size() {
                return sizeOf(root);
            }
        };
    }

    private static final class InOrder<V> implements Iterator<Entry<String, V>> {
        private final Deque<Node<V>> path = new ArrayDeque<>();

        InOrder(@Nullable Node<V> root) {
            descend(root);
        }

        private void descend(@Nullable Node<V> top) {
            for (Node<V> node = top; node != null; node = node.left) {
                path.push(node);
            }
        }

        @Override
        public boolean hasNext() {
            return !path.isEmpty();
        }

        @Override
        public Entry<String, V> next() {
            Node<V> node = path.pop();
            descend(node.right);
            return Map.entry(node.key, node.value);
        }
    }
}
