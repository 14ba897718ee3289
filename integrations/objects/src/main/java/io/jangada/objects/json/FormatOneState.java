package io.jangada.objects.json;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Reads a state of the deprecated mode into the classes of the transactional mode. Collections become tables. */
public final class FormatOneState {
    private FormatOneState() {}

    /** Returns a new state with the stored values. It holds the parsed JSON of only one row at a time. */
    public static Object read(Bindings.OfState state, byte[] json) {
        BindingScope scope = new BindingScope(BindingScope.Use.ROW);
        String path = state.root().type.getSimpleName();
        Map<String, Binding.OfTable> tables = new HashMap<>();
        state.tables().forEach(table -> tables.put(table.name, table));
        Map<Binding.OfTable, Map<Object, Object>> rows = new HashMap<>();
        ObjectNode fields = BindingScope.TREES.createObjectNode();
        try (JsonParser in = BindingScope.JSON.createParser(json)) {
            state.root().require(in.nextToken() == JsonToken.START_OBJECT);
            for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
                Binding.OfTable table = tables.get(name);
                in.nextToken();
                if (table == null) {
                    fields.set(name, valueAt(in));
                } else {
                    rows.put(table, readRows(table, in, scope, path + "." + table.field.getName()));
                }
            }
        } catch (IOException e) {
            throw new UnstorableException("reading it throws " + e + ". Export another backup", e).in(path);
        }
        Object filled = requireNonNull(scope.readPart(state.root(), fields, path));
        rows.forEach((table, content) -> {
            Map<Object, Object> target = (Map<Object, Object>) requireNonNull(table.in(filled));
            target.clear();
            try {
                target.putAll(content);
            } catch (RuntimeException e) {
                throw new UnstorableException(e.getMessage() + ". Change that key in the old group", e)
                        .in(path + "." + table.field.getName());
            }
        });
        return filled;
    }

    private static JsonNode valueAt(JsonParser in) throws IOException {
        return BindingScope.TREES.readValue(in, JsonNode.class);
    }

    private static Map<Object, Object> readRows(Binding.OfTable table, JsonParser in, BindingScope scope, String path)
            throws IOException {
        Map<Object, Object> rows = new HashMap<>();
        if (in.hasToken(JsonToken.VALUE_NULL)) {
            return rows;
        } else if (in.hasToken(JsonToken.VALUE_NUMBER_INT)) {
            throw shared().in(path);
        }
        ContainerKind kind = in.isExpectedStartArrayToken() ? ContainerBinding.kindNamed(in.nextTextValue()) : null;
        boolean isMap = kind != null && Map.class.isAssignableFrom(kind.type);
        boolean isSet = kind != null && (Set.class.isAssignableFrom(kind.type) || kind == ContainerKind.HEAP);
        boolean hasPositions = table.keysAsJson.type == Long.class || table.keysAsJson.type == Integer.class;
        if (kind == null || !(isMap || (isSet ? table.rows.type == Boolean.class : hasPositions))) {
            throw new UnstorableException("the stored value does not fit this table. Keep the types of a map. Use"
                            + " Map<E, Boolean> for a set or priority queue, and Map<Long, E> for a list or deque")
                    .in(path);
        }
        while (in.nextToken() != JsonToken.END_ARRAY) {
            JsonNode keyJson = isMap || isSet ? valueAt(in) : LongNode.valueOf(rows.size());
            if (isMap) {
                in.nextToken();
            }
            Object key = scope.readPart(table.keysAsJson, keyJson, path + "[]");
            String rowPath = path + "[" + key + "]";
            Object row = scope.readPart(table.rows, isSet ? BooleanNode.TRUE : valueAt(in), rowPath);
            if (key == null || row == null || rows.put(key, row) != null) {
                throw new UnstorableException(
                                "a table cannot hold null or a repeated key. Remove it with a command in the old group")
                        .in(rowPath);
            }
        }
        return rows;
    }

    static UnstorableException shared() {
        return new UnstorableException("this mutable object is also stored in another place, and would become two"
                + " objects. In the old group, replace it by its key or a copy with a command");
    }
}
