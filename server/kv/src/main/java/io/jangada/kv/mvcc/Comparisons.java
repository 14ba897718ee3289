package io.jangada.kv.mvcc;

import io.jangada.kv.index.KeyRange;
import io.jangada.kv.index.Moment;
import io.jangada.kv.index.Row;
import io.jangada.kv.index.RowCursor;
import io.jangada.kv.model.Compare;
import io.jangada.kv.model.Compare.Target;
import java.util.List;
import java.util.function.LongConsumer;

/** Evaluates the comparisons of a transaction. */
final class Comparisons {
    private Comparisons() {}

    /** @param sizeListener as in {@link RangeRead#read} */
    static boolean hold(State state, List<Compare> compares, LongConsumer sizeListener) {
        for (Compare compare : compares) {
            if (!holds(state, compare, sizeListener)) {
                return false;
            }
        }
        return true;
    }

    private static boolean holds(State state, Compare compare, LongConsumer sizeListener) {
        boolean any = false;
        KeyRange range = KeyRange.of(compare.key(), compare.rangeEnd());
        RowCursor versions = state.index().versions(range, Moment.NOW);
        for (Row row = versions.next(); row != null; row = versions.next()) {
            any = true;
            RangeRead.visited(
                    compare.target() == Target.VALUE
                            ? row.sizeBytes()
                            : row.key().length(),
                    sizeListener);
            if (!accepts(compare, order(state, compare, row))) {
                return false;
            }
        }
        if (any) {
            return true;
        }
        // For a key that does not exist, all numbers are 0, and no comparison with a value holds.
        return compare.target() != Target.VALUE && accepts(compare, Long.compare(0, compare.number()));
    }

    private static int order(State state, Compare compare, Row row) {
        return switch (compare.target()) {
            case VERSION -> Long.compare(row.version(), compare.number());
            case CREATE -> Long.compare(row.create(), compare.number());
            case MOD -> Long.compare(row.mod(), compare.number());
            case LEASE -> Long.compare(row.lease(), compare.number());
            case VALUE -> state.valueOf(row).compareTo(compare.value());
        };
    }

    private static boolean accepts(Compare compare, int order) {
        return switch (compare.result()) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
        };
    }
}
