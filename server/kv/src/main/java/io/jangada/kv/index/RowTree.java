package io.jangada.kv.index;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The newest rows of keys, in a B+ tree that can count.
 *
 * <p>A {@linkplain #copy copy} shares all nodes, and copies a node before its first change. So a tree that is not
 * changed after it was copied can have any number of readers without locks.
 *
 * <p>Rows are ordered by group and then by key. The group is the lease in a tree {@link #byLease}, and otherwise 0.
 */
final class RowTree {
    private static final int MAX_SIZE = 32;

    private final Object owner = new Object();
    private final boolean grouped;
    private TreeNode root;

    private RowTree(boolean grouped, TreeNode root) {
        this.grouped = grouped;
        this.root = root;
    }

    static RowTree byKey() {
        return new RowTree(false, TreeNode.leaf(new Object()));
    }

    static RowTree byLease() {
        return new RowTree(true, TreeNode.leaf(new Object()));
    }

    RowTree copy() {
        return new RowTree(grouped, root);
    }

    TreeNode root() {
        return root;
    }

    private long groupOf(Row row) {
        return grouped ? row.lease() : 0;
    }

    /** Returns the position of a key in a node, or {@code -(insertion point) - 1}. */
    private int search(TreeNode node, long group, byte[] key) {
        int low = 0;
        int high = node.rows.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            Row row = node.rows[middle];
            int order = Long.compareUnsigned(groupOf(row), group);
            order = order != 0 ? order : Arrays.compareUnsigned(row.keyBytes(), key);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    /** Returns the position of the child that can contain a key. In a leaf, that of the first row from the key on. */
    int positionOf(TreeNode node, long group, byte[] key) {
        int found = search(node, group, key);
        if (found >= 0) {
            return found;
        }
        return node.isLeaf() ? -found - 1 : Math.max(0, -found - 2);
    }

    /** Returns the newest row of a key in a tree {@link #byKey}, or null. */
    @Nullable
    Row get(byte[] key) {
        TreeNode node = root;
        while (!node.isLeaf()) {
            node = node.children[positionOf(node, 0, key)];
        }
        int found = search(node, 0, key);
        return found < 0 ? null : node.rows[found];
    }

    /** Counts the keys of a range that existed at a moment, in a tree {@link #byKey}. Null is no bound. */
    long count(byte @Nullable [] from, byte @Nullable [] to, Moment moment) {
        return count(root, from, to, moment);
    }

    private long count(TreeNode node, byte @Nullable [] from, byte @Nullable [] to, Moment moment) {
        if (from == null && to == null) {
            return node.count(moment);
        }
        int first = from == null ? 0 : positionOf(node, 0, from);
        if (node.isLeaf()) {
            return node.count(first, to == null ? node.rows.length : positionOf(node, 0, to), moment);
        }
        int last = to == null ? node.rows.length - 1 : positionOf(node, 0, to);
        if (first == last) {
            return count(node.children[first], from, to, moment);
        }
        return count(node.children[first], from, null, moment)
                + node.count(first + 1, last, moment)
                + count(node.children[last], null, to, moment);
    }

    /** Adds a row, and returns the row of the same key that it replaces, or null. */
    @Nullable
    Row put(Row row) {
        root = root.editableBy(owner);
        Row replaced = put(root, row);
        if (root.rows.length > MAX_SIZE) {
            root = TreeNode.above(owner, halves(root));
        }
        return replaced;
    }

    private @Nullable Row put(TreeNode node, Row row) {
        Row replaced = null;
        if (node.isLeaf()) {
            int found = search(node, groupOf(row), row.keyBytes());
            if (found < 0) {
                node.replaceRows(-found - 1, 0, row);
            } else {
                replaced = node.rows[found];
                node.rows[found] = row;
            }
        } else {
            int at = positionOf(node, groupOf(row), row.keyBytes());
            TreeNode child = node.children[at].editableBy(owner);
            replaced = put(child, row);
            node.children[at] = child;
            node.rows[at] = child.rows[0];
            if (child.rows.length > MAX_SIZE) {
                node.replaceChildren(at, 1, halves(child));
            }
        }
        node.include(liveKeys(row) - liveKeys(replaced), row.mod(), row.lastFlip());
        return replaced;
    }

    private static int liveKeys(@Nullable Row row) {
        return row == null || row.isDeletion() ? 0 : 1;
    }

    private static TreeNode[] halves(TreeNode node) {
        int half = node.rows.length / 2;
        return new TreeNode[] {node.part(0, half), node.part(half, node.rows.length)};
    }

    /** Removes a row, which must be in the tree. */
    void remove(Row row) {
        root = root.editableBy(owner);
        remove(root, row);
        while (root.children.length == 1) {
            root = root.children[0];
        }
    }

    private void remove(TreeNode node, Row row) {
        int at = positionOf(node, groupOf(row), row.keyBytes());
        node.include(-liveKeys(row), 0, 0);
        if (node.isLeaf()) {
            if (node.rows[at] != row) {
                throw new IllegalStateException("the index lacks the event of revision " + row.mod());
            }
            node.replaceRows(at, 1);
            return;
        }
        TreeNode child = node.children[at].editableBy(owner);
        remove(child, row);
        if (child.rows.length == 0) {
            node.replaceChildren(at, 1);
            return;
        }
        node.children[at] = child;
        node.rows[at] = child.rows[0];
        int left = Math.max(0, at - 1);
        TreeNode[] children = node.children;
        if (children.length > 1 && children[left].rows.length + children[left + 1].rows.length <= MAX_SIZE / 2) {
            node.replaceChildren(left, 2, children[left].joinedWith(children[left + 1], owner));
        }
    }
}
