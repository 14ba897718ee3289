package io.jangada.objects.formatone;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.json.Binding;
import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.ContainerKind;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.TableSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.ObjectNode;

/** A state of format 1 as one object of the new classes. Its collections become tables. */
final class FormatOneState {
    final Object object;
    final ReplayChecks checks;

    /** The rows that have a copy of an object that was in several places. */
    final Set<String> copies = new TreeSet<>();

    private final NewClasses classes;
    private final OldSchema schema;
    private final String name;

    /** @param json empty if the group has no state yet */
    FormatOneState(NewClasses classes, OldSchema schema, byte[] json) {
        this.classes = classes;
        this.schema = schema;
        Object initial = classes.initial().get();
        this.name = initial.getClass().getSimpleName();
        ObjectNode all = json.length == 0
                ? JsonNodeFactory.instance.objectNode()
                : (ObjectNode) schema.resolve(schema.stateType, BindingScope.parse(json, 0));
        ObjectNode fields = all.objectNode().setAll(all);
        classes.state().tables().forEach(table -> fields.remove(table.name));
        this.object = json.length == 0
                ? initial
                : requireNonNull(readOld(classes.state().root(), fields, name));
        this.checks = new ReplayChecks(classes, object);
        noteShared(classes.state().root(), object, schema.sharedIn(fields, ""), name);
        classes.state().tables().forEach(table -> fill(table, all.path(table.name)));
        schema.releaseValues();
    }

    static @Nullable Object read(Binding binding, JsonNode json, String path) {
        return new BindingScope(BindingScope.Use.ROW).readPart(binding, json, path);
    }

    private @Nullable Object readOld(Binding binding, JsonNode json, String path) {
        return new BindingScope(BindingScope.Use.ROW, classes.stateDefaults()).readPart(binding, json, path);
    }

    static byte[] write(BindingScope scope, Binding binding, Object value, String path, int maxBytes) {
        return scope.write(binding, value, path, maxBytes);
    }

    /** Returns JSON in which each place has a copy of a shared object. */
    static JsonNode treeOf(Binding binding, Object value, String path) {
        return BindingScope.parse(
                write(new BindingScope(BindingScope.Use.RESULT), binding, value, path, BindingScope.MAX_MESSAGE_BYTES),
                0);
    }

    private void noteShared(Binding binding, Object holder, List<String> pointers, String path) {
        if (!pointers.isEmpty()) {
            copies.add(path);
            checks.keepUnchanged(binding, holder, pointers, path);
        }
    }

    private void fill(Binding.OfTable table, JsonNode items) {
        String path = name + "." + table.field.getName();
        Map<Object, Object> rows = (Map<Object, Object>) requireNonNull(table.in(object));
        if (!items.isMissingNode()) {
            rows.clear();
        }
        ContainerKind kind = Stream.of(ContainerKind.values())
                .filter(each -> each.name().equals(items.path(0).asString("")))
                .filter(each -> each != ContainerKind.OPTIONAL && each != ContainerKind.ENTRY)
                .findAny()
                .orElse(null);
        boolean isMap = kind != null && Map.class.isAssignableFrom(kind.type);
        boolean isSet = kind != null && (Set.class.isAssignableFrom(kind.type) || kind == ContainerKind.HEAP);
        boolean isShared = schema.shared.contains(items);
        boolean hasPositions = table.keys.signature().endsWith(" integer");
        if (kind == null ? !items.isNull() && !items.isMissingNode() : !isMap && !isSet && !hasPositions) {
            throw misfit(path);
        }
        checks.watch(table, kind, isShared);
        for (int i = 1; i < items.size(); i += isMap ? 2 : 1) {
            Object key =
                    readOld(table.keysAsJson, isMap || isSet ? items.get(i) : LongNode.valueOf(i - 1L), path + "[]");
            String rowPath = path + "[" + key + "]";
            JsonNode json = isSet ? BooleanNode.TRUE : items.get(isMap ? i + 1 : i);
            Object row = readOld(table.rows, json, rowPath);
            if (key == null || row == null || rows.containsKey(key)) {
                throw new UnstorableException(rowPath + ": a table cannot hold null or a repeated key. Remove it with"
                        + " a command under release 0.7.0");
            } else if (isSet && !(row instanceof Boolean)) {
                throw misfit(path);
            }
            try {
                rows.put(key, row);
            } catch (RuntimeException e) {
                throw new UnstorableException(path + ": " + e.getMessage() + ". Change that key under release 0.7.0");
            }
            if ((isMap || isSet) && items.get(i).isObject()) {
                schema.compare(schema.itemTypesOf(table.name).get(0), treeOf(table.keysAsJson, key, rowPath));
            }
            noteShared(table.rows, row, isShared ? List.of("") : schema.sharedIn(json, ""), rowPath);
        }
    }

    private static UnstorableException misfit(String path) {
        return new UnstorableException(path + ": the stored value does not fit this table. Keep the types of a map."
                + " Use Map<E, Boolean> for a set or priority queue, and Map<Long, E> for a list or deque");
    }

    /** Returns the stored form of the object, and compares its fields with the old ones. */
    TableSet rows() {
        BindingScope scope = new BindingScope(BindingScope.Use.ROW);
        List<TableSet.Change> changes = new ArrayList<>();
        changes.add(new TableSet.Change(
                TableSet.ROOT, "", row(scope, classes.state().root(), schema.stateType, object, name)));
        for (Binding.OfTable table : classes.state().tables()) {
            List<String> types = schema.itemTypesOf(table.name);
            classes.rowsOf().apply(requireNonNull(table.in(object))).touched.forEach((key, row) -> {
                String path = name + "." + table.field.getName() + "[" + row.getKey() + "]";
                byte[] bytes = row(scope, table.rows, types.get(types.size() - 1), row.getValue(), path);
                changes.add(new TableSet.Change("." + table.name, key, bytes));
            });
        }
        return TableSet.EMPTY.with(changes);
    }

    private byte[] row(BindingScope scope, Binding binding, String oldType, Object value, String path) {
        byte[] bytes;
        try {
            bytes = write(scope, binding, value, path, BindingScope.MAX_ROW_BYTES);
        } catch (UnstorableException e) {
            // The tail has stored an object twice. A copy fails again for any other reason.
            Object copy = requireNonNull(read(binding, treeOf(binding, value, path), path));
            bytes = write(new BindingScope(BindingScope.Use.ROW), binding, copy, path, BindingScope.MAX_ROW_BYTES);
            copies.add(path);
        }
        // An unreadable row would fail all later calls that use it.
        Object _ = new BindingScope(BindingScope.Use.CHECK)
                .readPart(binding, schema.compare(oldType, BindingScope.parse(bytes, 0)), path);
        return bytes;
    }
}
