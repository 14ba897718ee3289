package io.jangada.kv.mvcc;

import io.jangada.kv.index.Index;
import io.jangada.kv.index.Row;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;

/** The keys of a store at one point: the index, and the values of its rows. */
public interface State {
    Index index();

    /** Returns the value of a version in the index. */
    Bytes valueOf(Row row);

    default KeyValue keyValue(Row row) {
        return row.with(valueOf(row));
    }

    /** Returns a version for a range. Unlike a watch, a backup or a hash, ranges often read the same one again. */
    default KeyValue cachedKeyValue(Row row) {
        return keyValue(row);
    }
}
