package io.jangada.objects.inspect;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.objects.formatone.BackupConversion;
import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.BackupRows;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.objects.outcome.RowMap;
import io.jangada.objects.outcome.TableSet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;

/**
 * The operations of {@code jangada object} on a backup or a running group. Bad input fails with an
 * {@link IllegalArgumentException} whose message has the remedy.
 */
public abstract sealed class ObjectInspection {
    /** Receives JSON lines in UTF-8, without their ends. */
    public interface Output {
        void line(byte[] json) throws IOException;
    }

    /** The schema, the state and the sizes at the start. */
    final Excerpt head;

    final RowLines lines;

    private ObjectInspection(Excerpt head) {
        this.head = head;
        this.lines = new RowLines(head.data());
    }

    /** Returns the name, the rows, the bytes, the type of the keys and the type of the rows for each table. */
    public List<List<Object>> tables() {
        List<List<Object>> tables = new ArrayList<>();
        for (String name : lines.tables()) {
            Excerpt.Size size = head.sizes().getOrDefault(RowLines.PREFIX + name, Excerpt.Size.NONE);
            tables.add(List.of(name, size.rows(), size.bytes(), lines.keyType(name), lines.rowType(name)));
        }
        return tables;
    }

    /** Writes the fields of the state that are no tables. */
    public void state(Output out) throws IOException {
        out.line(lines.stateLine());
    }

    /** Writes the first rows of a table and those with these keys, in key order. Returns the keys without a row. */
    public List<String> get(String table, int first, List<String> keys, Output out) throws IOException {
        lines.requireTable(table);
        Map<String, String> missing = new LinkedHashMap<>();
        for (String key : keys) {
            JsonNode plain = lines.keyIn(table, key);
            missing.put(lines.hasSchema() ? lines.storedKey(table, plain) : textOf(plain), key);
        }
        select(table, first, List.copyOf(missing.keySet()), (name, key, row) -> {
            missing.remove(identityOf(table, key));
            out.line(lines.rowLine(table, key, row));
        });
        return List.copyOf(missing.values());
    }

    /** Without a schema, keys are compared as text. */
    String identityOf(String table, String key) {
        return lines.hasSchema() ? key : textOf(lines.plainKey(table, key));
    }

    private static String textOf(JsonNode key) {
        return key.isObject() ? key.toString() : key.asString("");
    }

    abstract void select(String table, int first, List<String> keys, BackupRows.Visitor visitor) throws IOException;

    /** A backup file. Only an import holds its rows in memory. */
    public static final class OfBackup extends ObjectInspection {
        private final Path backup;

        /** Reads and verifies the whole file. */
        public OfBackup(Path backup) throws IOException {
            super(headOf(backup));
            this.backup = backup;
        }

        private static Excerpt headOf(Path backup) throws IOException {
            List<TableSet.Change> rows = new ArrayList<>();
            Map<String, Excerpt.Size> sizes = new HashMap<>();
            StateMachine<?> reader = BackupRows.reading((table, key, row) -> {
                sizes.merge(table, new Excerpt.Size(1, RowMap.costOf(key, row)), Excerpt.Size::plus);
                if (Excerpt.alwaysHas(table)) {
                    rows.add(new TableSet.Change(table, key, row));
                }
            });
            try {
                BackupConversion.restore(backup, reader);
            } catch (IOException e) {
                throw new IOException("Cannot read the backup " + backup + ": " + e.getMessage(), e);
            }
            return new Excerpt(TableSet.EMPTY.with(rows), sizes);
        }

        @Override
        void select(String table, int first, List<String> keys, BackupRows.Visitor visitor) throws IOException {
            String stored = RowLines.PREFIX + table;
            Set<String> wanted = Set.copyOf(keys);
            long[] position = {0};
            BackupConversion.restore(backup, BackupRows.reading((name, key, row) -> {
                if (name.equals(stored) && (position[0]++ < first || wanted.contains(identityOf(table, key)))) {
                    visitor.visit(name, key, row);
                }
            }));
        }

        /** Writes the rows of these tables. Without names, it writes the state and all tables. */
        public void export(List<String> tables, Output out) throws IOException {
            tables.forEach(lines::requireTable);
            if (tables.isEmpty()) {
                state(out);
            }
            BackupConversion.restore(backup, BackupRows.reading((name, key, row) -> {
                String table = name.substring(1);
                if (name.startsWith(RowLines.PREFIX) && (tables.isEmpty() || tables.contains(table))) {
                    out.line(lines.rowLine(table, key, row));
                }
            }));
        }

        /** Writes a new backup that also has the rows of a file, and returns their number. */
        public int importInto(Path target, Path file) throws IOException {
            List<TableSet.Change> changes = ImportFile.read(file, lines).changes();
            StateMachine<?> editor = BackupRows.changing(changes);
            SnapshotMeta meta = BackupConversion.restore(backup, editor);
            try (StateSnapshot changed = editor.snapshot().orElseThrow()) {
                BackupConversion.publish(changed, new LogPosition(meta.index(), meta.term()), target);
            } catch (IOException e) {
                throw new IOException("Cannot write the backup " + target + ": " + e.getMessage(), e);
            }
            return changes.size();
        }
    }

    /** A running group. */
    public static final class OfGroup extends ObjectInspection {
        private final UnaryOperator<byte[]> member;

        /** @param member sends a request to a member, and returns its reply */
        public OfGroup(UnaryOperator<byte[]> member) {
            super(fetch(member, Excerpt.request("", 0, List.of())));
            this.member = member;
        }

        private static Excerpt fetch(UnaryOperator<byte[]> member, byte[] request) {
            return Excerpt.read(BindingScope.parse(member.apply(request), 0));
        }

        @Override
        void select(String table, int first, List<String> keys, BackupRows.Visitor visitor) throws IOException {
            if (!lines.hasSchema() && !keys.isEmpty()) {
                throw new UnstorableException("The data has " + RowLines.NEEDS_SCHEMA + "get the rows");
            }
            TableSet data = fetch(member, Excerpt.request(RowLines.PREFIX + table, first, keys))
                    .data();
            if (!data.table(TableSet.SCHEMA).hasSameRows(head.data().table(TableSet.SCHEMA))) {
                throw new UnstorableException("The schema has changed during the command. Repeat it");
            }
            for (Map.Entry<String, byte[]> row :
                    data.table(RowLines.PREFIX + table).rows().entrySet()) {
                visitor.visit(table, row.getKey(), row.getValue());
            }
        }

        /** Lets the leader check all rows of a file, and then store them in batches. Returns their number. */
        public int importFrom(Path file, long batchBytes) throws IOException {
            ImportFile content = ImportFile.read(file, lines);
            List<List<ImportFile.Line>> batches = content.batches(batchBytes);
            for (boolean writes : List.of(false, true)) {
                for (int i = 0; i < batches.size(); i++) {
                    List<ImportFile.Line> batch = batches.get(i);
                    send(file, batch, content.request(batch, writes), writes, writes && i > 0);
                }
            }
            return content.rows().size();
        }

        private void send(Path file, List<ImportFile.Line> batch, byte[] request, boolean writes, boolean hasWritten) {
            int first = batch.getFirst().number();
            String problem;
            boolean isUnknown = true;
            try {
                byte[] reply = member.apply(request);
                if (RequestCodec.Reply.of(reply) == RequestCodec.Reply.RESULT) {
                    return;
                }
                problem = RequestCodec.textOf(reply);
                isUnknown = RequestCodec.Reply.of(reply) == RequestCodec.Reply.UNKNOWN;
            } catch (RuntimeException e) {
                problem = String.valueOf(e.getMessage());
            }
            String range = "lines " + first + " to " + batch.getLast().number();
            String done = hasWritten ? "The rows before line " + first + " are imported" : "Nothing was imported";
            throw new UnstorableException("Cannot import " + file + ", "
                    + (problem.startsWith("line ") ? "" : range + ": ") + problem + ". " + done
                    + (writes && isUnknown ? ", except possibly all " + range : "")
                    + (writes ? ". A repeated import stores each row again" : ""));
        }
    }
}
