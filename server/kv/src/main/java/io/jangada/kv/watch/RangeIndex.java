package io.jangada.kv.watch;

import io.jangada.kv.index.KeyRange;
import io.jangada.kv.model.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Finds the watched ranges that contain a key.
 *
 * <p>The ranges form an interval tree: a treap in the order of their starts, whose nodes hold the highest end of their
 * subtree. Adding and removing take logarithmic time. Finding takes at most logarithmic time for each result.
 */
final class RangeIndex {
    /** Orders the ends of ranges. Null stands for no upper bound. */
    private static final Comparator<@Nullable Bytes> ENDS = Comparator.nullsLast(Comparator.<Bytes>naturalOrder());

    private final Map<Bytes, List<Subscribers>> keys = new HashMap<>();
    private @Nullable Node root;

    /** One range with its subscribers. */
    private static final class Node {
        final KeyRange range;
        final List<Subscribers> subscribers = new ArrayList<>(1);
        /** Random, so that no order of requests unbalances the tree. Results do not depend on it. */
        final int priority = ThreadLocalRandom.current().nextInt();

        @Nullable
        Node left;

        @Nullable
        Node right;

        @Nullable
        Bytes highestEnd;

        Node(KeyRange range) {
            this.range = range;
            this.highestEnd = range.end();
        }

        Node withChildren(@Nullable Node newLeft, @Nullable Node newRight) {
            left = newLeft;
            right = newRight;
            highestEnd = range.end();
            include(newLeft);
            include(newRight);
            return this;
        }

        private void include(@Nullable Node child) {
            if (child != null && ENDS.compare(child.highestEnd, highestEnd) > 0) {
                highestEnd = child.highestEnd;
            }
        }
    }

    /** Orders ranges by start, then by end. A single key is equal to the range from that key on. */
    static int compare(KeyRange one, KeyRange other) {
        int order = one.start().compareTo(other.start());
        return order != 0 ? order : ENDS.compare(one.end(), other.end());
    }

    void add(Subscribers subscribers) {
        KeyRange range = subscribers.range();
        if (range.single()) {
            keys.computeIfAbsent(range.start(), key -> new ArrayList<>(1)).add(subscribers);
        } else if (!range.isEmpty()) {
            root = add(root, subscribers);
        }
    }

    private static Node add(@Nullable Node tree, Subscribers added) {
        Node node = tree == null ? new Node(added.range()) : tree;
        int order = compare(added.range(), node.range);
        if (order == 0) {
            node.subscribers.add(added);
            return node;
        }
        if (order < 0) {
            Node left = add(node.left, added);
            return left.priority > node.priority
                    ? left.withChildren(left.left, node.withChildren(left.right, node.right))
                    : node.withChildren(left, node.right);
        }
        Node right = add(node.right, added);
        return right.priority > node.priority
                ? right.withChildren(node.withChildren(node.left, right.left), right.right)
                : node.withChildren(node.left, right);
    }

    void remove(Subscribers subscribers) {
        KeyRange range = subscribers.range();
        if (range.single()) {
            keys.computeIfPresent(range.start(), (key, list) -> {
                list.remove(subscribers);
                return list.isEmpty() ? null : list;
            });
        } else {
            root = remove(root, subscribers);
        }
    }

    private static @Nullable Node remove(@Nullable Node node, Subscribers removed) {
        if (node == null) {
            return null;
        }
        int order = compare(removed.range(), node.range);
        if (order == 0) {
            node.subscribers.remove(removed);
            return node.subscribers.isEmpty() ? join(node.left, node.right) : node;
        }
        return order < 0
                ? node.withChildren(remove(node.left, removed), node.right)
                : node.withChildren(node.left, remove(node.right, removed));
    }

    /** Joins two trees. All ranges of the first must precede those of the second. */
    private static @Nullable Node join(@Nullable Node first, @Nullable Node second) {
        if (first == null || second == null) {
            return first == null ? second : first;
        }
        return first.priority > second.priority
                ? first.withChildren(first.left, join(first.right, second))
                : second.withChildren(join(first, second.left), second.right);
    }

    /** Returns the subscribers of this key and of all ranges that contain it. */
    List<Subscribers> find(Bytes key) {
        List<Subscribers> found = new ArrayList<>(keys.getOrDefault(key, List.of()));
        find(root, key, found);
        return found;
    }

    private static void find(@Nullable Node node, Bytes key, List<Subscribers> found) {
        if (node == null || !endsAfter(node, key)) {
            return;
        }
        find(node.left, key, found);
        if (node.range.start().compareTo(key) <= 0) {
            if (ENDS.compare(node.range.end(), key) > 0) {
                found.addAll(node.subscribers);
            }
            find(node.right, key, found);
        }
    }

    private static boolean endsAfter(@Nullable Node tree, Bytes key) {
        return tree != null && ENDS.compare(tree.highestEnd, key) > 0;
    }
}
