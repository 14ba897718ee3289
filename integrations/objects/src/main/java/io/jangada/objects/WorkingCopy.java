package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.index.IndexCache;
import io.jangada.objects.index.IndexTree;
import io.jangada.objects.json.Binding;
import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.Bindings;
import io.jangada.objects.json.Defaults;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.QueryCall;
import io.jangada.objects.outcome.RowMap;
import io.jangada.objects.outcome.TableRows;
import io.jangada.objects.outcome.TableSet;
import io.jangada.objects.outcome.UserCall;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The private copy of the state for one command or query. It decodes the rows that the threads of the call use. */
final class WorkingCopy<S> {
    private static final long MAX_CHANGED_BYTES = 16 << 20;

    /** Objects need about four times the memory of their JSON. */
    private static final long MAX_USED_BYTES =
            Math.min(64 << 20, Runtime.getRuntime().maxMemory() / 16);

    /** Beyond this size, a command stores no row that it has only read. The test would slow each small command. */
    private static final long MAX_CONVERTED_BYTES = 512;

    /** The fields of the state that were read last, with their JSON, which nothing changes. */
    private static volatile WeakReference<Map.@Nullable Entry<byte[], JsonNode>> latestRoot = new WeakReference<>(null);

    final S state;
    private final Bindings.OfState bindings;
    private final UserCall call;
    private final byte @Nullable [] root;
    private final boolean writes;
    private final BindingScope scope;
    private final @Nullable Defaults defaults;
    private final List<Attached> tables = new ArrayList<>();
    private long usedBytes;
    private long changedBytes;

    /**
     * @param initial the state if the data has none. Its rows are added to each table that the data does not know
     * @param indexes those of the tables that have indexes
     * @param writes whether the changes will be stored
     */
    WorkingCopy(
            Bindings.OfState bindings,
            Supplier<? extends S> initial,
            List<DeclaredIndexes> indexes,
            UserCall call,
            @Nullable Defaults defaults,
            boolean writes) {
        this.bindings = bindings;
        this.call = call;
        this.writes = writes;
        this.defaults = defaults;
        this.scope = new BindingScope(BindingScope.Use.ROW, defaults);
        this.root = call.data.table(TableSet.ROOT).rows().get("");
        if (root != null && call instanceof QueryCall query) {
            query.charge(RowMap.decodedCostOf("", root));
        }
        JsonNode storedRoot = root == null ? null : parsed(root);
        this.state = storedRoot == null
                ? initial.get()
                : (S) requireNonNull(scope.readPart(bindings.root(), storedRoot, "the state"));
        for (Binding.OfTable table : bindings.tables()) {
            tables.add(new Attached(table, storedRoot == null ? null : storedRoot.get(table.name)));
        }
        for (DeclaredIndexes each : indexes) {
            tables.get(bindings.tables().indexOf(each.cache().table)).attach(each);
        }
    }

    private static JsonNode parsed(byte[] root) {
        Map.Entry<byte[], JsonNode> latest = latestRoot.get();
        if (latest == null || latest.getKey() != root) {
            latest = Map.entry(root, BindingScope.parse(root, 0));
            latestRoot = new WeakReference<>(latest);
        }
        return latest.getValue();
    }

    /** Returns the name under which the data has a table. */
    static String nameOf(Binding.OfTable table) {
        return table.storedName;
    }

    /** Counts memory that the command retains, and ends a call that was abandoned. */
    synchronized void charge(long bytes) {
        usedBytes += bytes;
        if (call.isAbandoned()) {
            throw new UnstorableException("The call has exceeded its time limit. Do less in one call");
        } else if (usedBytes > MAX_USED_BYTES) {
            throw new UnstorableException("It uses more than " + MAX_USED_BYTES
                    + " bytes of rows, events and timers. Use a range of keys, or divide it into several commands");
        }
    }

    /** Returns the rows that differ from the stored ones. */
    List<TableSet.Change> changes(boolean limited) {
        charge(0);
        List<TableSet.Change> changes = new ArrayList<>();
        for (Attached table : tables) {
            if (table.binding.in(state) != table.table) {
                throw new UnstorableException(
                        "It has replaced the table " + table.binding.field.getName() + ". Call clear() on it instead");
            }
            TableRows rows = table.table.rows;
            int first = changes.size();
            for (String key : rows.removed) {
                if (!rows.touched.containsKey(key) && table.stored.rows().containsKey(key)) {
                    changes.add(new TableSet.Change(nameOf(table.binding), key, null));
                }
            }
            for (TableRows.Decoded row : rows.touched.values().toArray(new TableRows.Decoded[0])) {
                if (row.isPut) {
                    Object _ = table.keyOf(row.stored); // Fails if the stored key would find another row.
                }
                try {
                    addIfChanged(changes, table, row);
                } catch (UnstorableException e) {
                    throw e.in(table.binding.field.getName() + "[" + row.getKey() + "]");
                }
                if (limited && changedBytes > MAX_CHANGED_BYTES) {
                    throw new UnstorableException("It changes more than " + MAX_CHANGED_BYTES
                            + " bytes of rows. Store a shared value once, or divide it into several commands");
                }
            }
            if (table.indexes != null && changes.size() > first) {
                List<TableSet.Change> own = changes.subList(first, changes.size());
                table.indexes.checkChanges(table.storedIndexes(), own, rowDefaults());
            }
        }
        byte[] fields = scope.write(bindings.root(), state, "the state", BindingScope.MAX_ROW_BYTES);
        if (!Arrays.equals(fields, root)) {
            add(changes, new TableSet.Change(TableSet.ROOT, "", fields), bindings.root(), "the state");
        }
        scope.requireNothingLost();
        return changes;
    }

    private Defaults rowDefaults() {
        return Objects.requireNonNullElse(defaults, Defaults.NONE);
    }

    private void addIfChanged(List<TableSet.Change> changes, Attached table, TableRows.Decoded row) {
        byte[] bytes = scope.write(table.binding.rows, row.getValue(), "", BindingScope.MAX_ROW_BYTES);
        byte[] before = row.bytes == null ? table.stored.rows().get(row.stored) : row.bytes;
        TableSet.Change change = new TableSet.Change(nameOf(table.binding), row.stored, bytes);
        if (!Arrays.equals(bytes, before)
                && (row.isPut
                        || changedBytes + change.size() < MAX_CONVERTED_BYTES
                        || !table.isOnlyConverted(before, bytes))) {
            add(changes, change, table.binding.rows, "");
        }
    }

    private void add(List<TableSet.Change> changes, TableSet.Change row, Binding binding, String path) {
        // An unreadable row would fail all later calls that use it.
        JsonNode json = BindingScope.parse(requireNonNull(row.value()), 0);
        Object _ = new BindingScope(BindingScope.Use.CHECK).readPart(binding, json, path);
        changedBytes += row.size();
        changes.add(row);
    }

    private final class Attached implements TableRows.Source {
        final Binding.OfTable binding;
        final Table<?, ?> table;
        final RowMap stored;

        @Nullable
        IndexCache indexes;

        Attached(Binding.OfTable binding, @Nullable JsonNode signature) {
            this.binding = binding;
            this.table = (Table<?, ?>) requireNonNull(binding.in(state));
            this.stored = call.data.table(nameOf(binding));
            if (signature != null
                    && !stored.rows().isEmpty()
                    && !signature.asString("").equals(binding.keys.signature())) {
                throw new UnstorableException("The data has " + binding.name + " as a " + signature.asString("")
                        + ", but this release as a " + binding.keys.signature() + ". Use the release that wrote it");
            }
            table.rows.attach(stored, this, signature == null && stored.rows().isEmpty());
        }

        void attach(DeclaredIndexes declared) {
            indexes = declared.cache();
            for (int i = 0; i < declared.fields().size(); i++) {
                int position = i;
                TableIndex<?, ?, ?> index = (TableIndex<?, ?, ?>)
                        requireNonNull(Bindings.valueOf(declared.fields().get(i), state));
                index.attach(
                        declared.cache().rules.get(i), () -> storedIndexes().get(position));
            }
        }

        List<IndexTree> storedIndexes() {
            return requireNonNull(indexes).treesOf(call.data, rowDefaults(), writes, () -> charge(0));
        }

        /** Returns whether these bytes differ from the stored row only because this release has written them. */
        boolean isOnlyConverted(byte @Nullable [] before, byte[] bytes) {
            if (before == null) {
                return false;
            }
            BindingScope fresh = new BindingScope(BindingScope.Use.ROW, defaults);
            Object row = fresh.readPart(binding.rows, BindingScope.parse(before, 0), "");
            return Arrays.equals(bytes, fresh.write(binding.rows, row, "", BindingScope.MAX_ROW_BYTES));
        }

        @Override
        public Object keyOf(String key) {
            return binding.keys.decode(key);
        }

        @Override
        public Object rowOf(String key, byte[] bytes) {
            JsonNode json = BindingScope.parse(bytes, 0);
            BindingScope reader = writes ? scope : new BindingScope(BindingScope.Use.RESULT, defaults);
            synchronized (reader) {
                try {
                    return requireNonNull(reader.readPart(binding.rows, json, "[]"));
                } catch (UnstorableException e) {
                    throw e.in(binding.field.getName());
                }
            }
        }

        @Override
        public void charge(long bytes) {
            if (call instanceof QueryCall query) {
                query.charge(bytes);
            } else {
                WorkingCopy.this.charge(bytes);
            }
        }

        @Override
        public boolean retainsRows() {
            return writes || call instanceof QueryCall;
        }

        @Override
        public @Nullable QueryCall query() {
            return call instanceof QueryCall query ? query : null;
        }

        @Override
        public boolean isUnchanged(String key, Object row, byte[] bytes) {
            try {
                byte[] current = encoded(row);
                // Another release can have written the same row with other bytes.
                return Arrays.equals(current, bytes) || Arrays.equals(current, encoded(rowOf(key, bytes)));
            } catch (UnstorableException e) {
                return false;
            }
        }

        private byte[] encoded(Object row) {
            return new BindingScope(BindingScope.Use.ROW).write(binding.rows, row, "", BindingScope.MAX_MESSAGE_BYTES);
        }
    }
}
