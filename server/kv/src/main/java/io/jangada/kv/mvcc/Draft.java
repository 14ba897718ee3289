package io.jangada.kv.mvcc;

import io.jangada.kv.index.Index;
import io.jangada.kv.index.Moment;
import io.jangada.kv.index.Row;
import io.jangada.kv.model.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keys with the changes that a batch has not written yet. Not thread-safe. */
final class Draft implements State {
    private final View base;
    /** The value of each new row, in the order of the log. */
    private final List<Source> values = new ArrayList<>(1);

    private Index index;

    /** A new value, or the written row whose value a put keeps. That value is read only when it is needed. */
    private record Source(Bytes value, @Nullable Row kept) {
        static final Source EMPTY = new Source(Bytes.EMPTY, null);
    }

    Draft(View base) {
        this.base = base;
        this.index = base.index().copy();
    }

    @Override
    public Index index() {
        return index;
    }

    @Override
    public Bytes valueOf(Row row) {
        return read(sourceOf(row));
    }

    private Source sourceOf(Row row) {
        if (row.mod() <= base.meta().revision()) {
            return new Source(Bytes.EMPTY, row);
        }
        return values.get((int) (index.log().find(Moment.before(row)) - firstNew()));
    }

    private Bytes read(Source source) {
        Row kept = source.kept();
        return kept == null ? source.value() : base.valueOf(kept);
    }

    private long firstNew() {
        return base.index().log().end();
    }

    void add(Row row, Bytes value) {
        values.add(value.isEmpty() ? Source.EMPTY : new Source(value, null));
        index.add(row);
    }

    void addWithValueOf(Row row, Row other) {
        values.add(sourceOf(other));
        index.add(row);
    }

    /** Returns an action that reverts all later changes. */
    Runnable savepoint() {
        Index saved = index;
        int count = values.size();
        index = saved.copy();
        return () -> {
            index = saved.copy();
            values.subList(count, values.size()).clear();
        };
    }

    /** Adds the records of the new rows and their values. */
    void addTo(BatchParts parts) {
        long first = firstNew();
        for (int i = 0; i < values.size(); i++) {
            Row row = index.log().get(first + i);
            RowRecords.putValue(parts.batch(), row, read(values.get(i)));
            parts.added((long) RowRecords.put(parts.batch(), row) + row.valueBytes());
        }
    }
}
