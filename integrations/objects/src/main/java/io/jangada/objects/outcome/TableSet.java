package io.jangada.objects.outcome;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * An immutable version of the data that commands read and change: the fields of the state, its tables and its timers.
 *
 * @param tables has no empty table
 * @param bytes the size of all tables
 */
public record TableSet(SharedTree<RowMap> tables, long bytes) {
    /** The table whose only row has the fields of the state. */
    public static final String ROOT = "state";

    /** The table whose only row has the schema. */
    public static final String SCHEMA = "schema";

    public static final TableSet EMPTY = new TableSet(new SharedTree<>(), 0);

    /** Sets a row, or removes it if the value is null. */
    public static final class Change {
        private final String table;
        private final String key;
        private final byte @Nullable [] value;

        public Change(String table, String key, byte @Nullable [] value) {
            this.table = table;
            this.key = key;
            this.value = value;
        }

        public String table() {
            return table;
        }

        public String key() {
            return key;
        }

        public byte @Nullable [] value() {
            return value;
        }

        /** Returns an upper limit for its bytes in an outcome. */
        public long size() {
            return 3L * (table.length() + key.length()) + 9 + (value == null ? 0 : value.length);
        }
    }

    /** Returns a table, which is empty if it does not exist. */
    public RowMap table(String name) {
        return tables.getOrDefault(name, RowMap.EMPTY);
    }

    /** Returns the memory that this version shares with neither of two others. */
    long ownBytes(TableSet one, TableSet other) {
        return tables.ownBytes(
                one.tables,
                other.tables,
                (name, table) -> table.rows()
                        .ownBytes(one.table(name).rows(), other.table(name).rows(), RowMap::costOf));
    }

    /** Returns a copy with these changes. */
    public TableSet with(Collection<Change> changes) {
        TableSet result = this;
        String name = null;
        RowMap table = RowMap.EMPTY;
        for (Change change : changes) {
            if (!change.table.equals(name)) {
                result = name == null ? result : result.with(name, table);
                name = change.table;
                table = result.table(name);
            }
            table = table.with(change.key, change.value);
        }
        return name == null ? result : result.with(name, table);
    }

    TableSet with(String name, RowMap table) {
        return new TableSet(
                tables.with(name, table.rows().isEmpty() ? null : table),
                bytes + table.bytes() - table(name).bytes());
    }
}
