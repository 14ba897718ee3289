package io.jangada.objects.inspect;

import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.RowMap;
import io.jangada.objects.outcome.TableSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The schema, the fields of the state, the sizes of the tables and some rows, from one version of the data.
 *
 * @param sizes by the stored names of the tables
 */
public record Excerpt(TableSet data, Map<String, Size> sizes) {
    private static final long MAX_BYTES = 4 << 20;

    /** @param bytes as they count towards {@code maxStateBytes} */
    record Size(long rows, long bytes) {
        static final Size NONE = new Size(0, 0);

        Size plus(Size other) {
            return new Size(rows + other.rows, bytes + other.bytes);
        }
    }

    static boolean alwaysHas(String table) {
        return table.equals(TableSet.ROOT) || table.equals(TableSet.SCHEMA);
    }

    /** Returns the request for the first rows of a table, and for those with these stored keys. */
    static byte[] request(String table, int first, List<String> keys) {
        ObjectNode request = BindingScope.TREES.createObjectNode().put("table", table);
        keys.forEach(request.put("first", first).putArray("keys")::add);
        return BindingScope.TREES.writeValueAsBytes(request);
    }

    /** Answers a request on a member. */
    public static byte[] answer(byte[] bytes, TableSet data) {
        JsonNode request = BindingScope.parse(bytes, 0);
        ObjectNode reply = BindingScope.TREES.createObjectNode();
        ArrayNode sizes = reply.putArray("sizes");
        ArrayNode rows = reply.putArray("rows");
        data.tables().forEach((name, table) -> {
            sizes.addArray().add(name).add(table.rows().size()).add(table.bytes());
            if (alwaysHas(name)) {
                rows.addArray().add(name).add("").add(table.rows().get(""));
            }
        });
        String name = request.path("table").asString("");
        Map<String, byte[]> table = data.table(name).rows();
        List<String> named = new ArrayList<>();
        request.path("keys").forEach(key -> named.add(key.asString("")));
        Stream<String> keys = Stream.concat(
                named.stream(),
                table.keySet().stream().limit(request.path("first").asInt(0)));
        long[] total = {0};
        keys.filter(table::containsKey).forEach(key -> {
            total[0] += RowMap.costOf(key, table.get(key));
            if (total[0] > MAX_BYTES) {
                throw new UnstorableException(
                        "The rows have more than " + MAX_BYTES + " bytes. Get fewer, or use 'jangada object export'");
            }
            rows.addArray().add(name).add(key).add(table.get(key));
        });
        return BindingScope.TREES.writeValueAsBytes(reply);
    }

    static Excerpt read(JsonNode reply) {
        Map<String, Size> sizes = new HashMap<>();
        for (JsonNode size : reply.path("sizes")) {
            sizes.put(
                    size.get(0).asString(""),
                    new Size(size.get(1).asLong(0), size.get(2).asLong(0)));
        }
        List<TableSet.Change> rows = new ArrayList<>();
        for (JsonNode row : reply.path("rows")) {
            rows.add(new TableSet.Change(
                    row.get(0).asString(""), row.get(1).asString(""), row.get(2).binaryValue()));
        }
        return new Excerpt(TableSet.EMPTY.with(rows), sizes);
    }
}
