package io.jangada.kv.index;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A node of a {@link RowTree}. It summarizes the rows below it, so that counts and searches can skip them. */
final class TreeNode {
    private static final TreeNode[] NO_CHILDREN = {};

    /** The tree that may change this node. Others copy it first. */
    final Object owner;

    /** In a leaf, the newest row of each key. Otherwise, the first row below each child. */
    Row[] rows;

    TreeNode[] children;
    /** The number of keys below this node that are not deleted. */
    int live;
    /** No event below this node has a later revision. */
    long lastChange;
    /** No key below this node was created or deleted at a later revision. */
    long lastFlip;

    /** The last result for an earlier moment. All pages of a list ask for the same one. */
    private @Nullable Count remembered;

    private record Count(Moment moment, int keys) {}

    private TreeNode(Object owner, Row[] rows, TreeNode[] children) {
        this.owner = owner;
        this.rows = rows;
        this.children = children;
    }

    static TreeNode leaf(Object owner, Row... rows) {
        TreeNode node = new TreeNode(owner, rows, NO_CHILDREN);
        for (Row row : rows) {
            node.include(row.isDeletion() ? 0 : 1, row.mod(), row.lastFlip());
        }
        return node;
    }

    static TreeNode above(Object owner, TreeNode... children) {
        TreeNode node = new TreeNode(owner, new Row[children.length], children);
        for (int i = 0; i < children.length; i++) {
            node.rows[i] = children[i].rows[0];
            node.include(children[i].live, children[i].lastChange, children[i].lastFlip);
        }
        return node;
    }

    boolean isLeaf() {
        return children.length == 0;
    }

    /** Adds changed rows to the summary. */
    void include(int moreLive, long change, long flip) {
        live += moreLive;
        lastChange = Math.max(lastChange, change);
        lastFlip = Math.max(lastFlip, flip);
        remembered = null;
    }

    /** Returns this node if it has this owner, and otherwise a copy. */
    TreeNode editableBy(Object editor) {
        if (owner == editor) {
            return this;
        }
        TreeNode copy = new TreeNode(editor, rows.clone(), isLeaf() ? NO_CHILDREN : children.clone());
        copy.include(live, lastChange, lastFlip);
        return copy;
    }

    /** Returns a new node with these positions of this one. */
    TreeNode part(int from, int to) {
        return isLeaf()
                ? leaf(owner, Arrays.copyOfRange(rows, from, to))
                : above(owner, Arrays.copyOfRange(children, from, to));
    }

    /** Returns a new node with the content of this one and of the next one. */
    TreeNode joinedWith(TreeNode next, Object editor) {
        return isLeaf()
                ? leaf(editor, splice(rows, rows.length, 0, next.rows))
                : above(editor, splice(children, children.length, 0, next.children));
    }

    /** Replaces some children by others with the same rows below them. */
    void replaceChildren(int at, int count, TreeNode... others) {
        Row[] firstRows = new Row[others.length];
        Arrays.setAll(firstRows, i -> others[i].rows[0]);
        rows = splice(rows, at, count, firstRows);
        children = splice(children, at, count, others);
    }

    void replaceRows(int at, int count, Row... others) {
        rows = splice(rows, at, count, others);
    }

    private static <T> T[] splice(T[] array, int at, int count, T[] others) {
        T[] result = Arrays.copyOf(array, array.length - count + others.length);
        System.arraycopy(others, 0, result, at, others.length);
        System.arraycopy(array, at + count, result, at + others.length, array.length - at - count);
        return result;
    }

    /** Returns the number of keys below this node that existed at a moment. */
    int count(Moment moment) {
        if (lastFlip < moment.revision()) {
            return live;
        }
        Count known = remembered;
        if (known == null || !known.moment().equals(moment)) {
            known = new Count(moment, count(0, rows.length, moment));
            remembered = known;
        }
        return known.keys();
    }

    /** Counts as {@link #count(Moment)} does, at these positions only. */
    int count(int from, int to, Moment moment) {
        int keys = 0;
        for (int i = from; i < to; i++) {
            if (isLeaf()) {
                boolean unchanged = rows[i].lastFlip() < moment.revision();
                keys += (unchanged ? !rows[i].isDeletion() : rows[i].at(moment) != null) ? 1 : 0;
            } else {
                keys += children[i].count(moment);
            }
        }
        return keys;
    }
}
