package io.jangada.kv.index;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An iterator over rows in the order of their tree. It skips the nodes that have no result. Not thread-safe. */
public final class RowCursor {
    /** A node has at least 16 rows when it splits off, so no tree in memory is deeper. */
    private static final int MAX_DEPTH = 16;

    private final TreeNode[] path = new TreeNode[MAX_DEPTH];
    private final int[] positions = new int[MAX_DEPTH];
    private final Predicate<Row> afterEnd;
    private final Selection selection;
    private int depth;

    /** The rows that a cursor returns. */
    interface Selection {
        boolean mayHaveResults(TreeNode node);

        /** Returns the result for the newest row of a key, or null to skip the key. */
        @Nullable
        Row select(Row newest);
    }

    /** Selects the versions at a moment. */
    record At(Moment moment) implements Selection {
        @Override
        public boolean mayHaveResults(TreeNode node) {
            return node.count(moment) > 0;
        }

        @Override
        public @Nullable Row select(Row newest) {
            return newest.at(moment);
        }
    }

    /** Selects the newest row of each key with an event from a moment on. */
    record ChangedSince(Moment moment) implements Selection {
        @Override
        public boolean mayHaveResults(TreeNode node) {
            return node.lastChange >= moment.revision();
        }

        @Override
        public @Nullable Row select(Row newest) {
            return moment.follows(newest) ? null : newest;
        }
    }

    /** Starts at a key of a group, and ends before the first row that {@code afterEnd} accepts. */
    RowCursor(RowTree tree, long group, byte[] from, Predicate<Row> afterEnd, Selection selection) {
        this.afterEnd = afterEnd;
        this.selection = selection;
        TreeNode node = tree.root();
        while (!node.isLeaf()) {
            int at = tree.positionOf(node, group, from);
            enter(node, at + 1);
            node = node.children[at];
        }
        enter(node, tree.positionOf(node, group, from));
    }

    private void enter(TreeNode node, int position) {
        path[depth] = node;
        positions[depth++] = position;
    }

    /** Returns the next row, or null after the last one. */
    public @Nullable Row next() {
        while (depth > 0) {
            TreeNode node = path[depth - 1];
            int at = positions[depth - 1]++;
            if (at >= node.rows.length) {
                depth--;
            } else if (afterEnd.test(node.rows[at])) {
                depth = 0;
            } else if (node.isLeaf()) {
                Row result = selection.select(node.rows[at]);
                if (result != null) {
                    return result;
                }
            } else if (selection.mayHaveResults(node.children[at])) {
                enter(node.children[at], 0);
            }
        }
        return null;
    }
}
