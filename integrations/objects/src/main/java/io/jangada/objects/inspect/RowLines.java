package io.jangada.objects.inspect;

import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.PlainScalar;
import io.jangada.objects.json.TableKey;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.TableSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Converts rows to JSON lines and back, by the schema of one version of the data. Not thread-safe. */
final class RowLines {
    /** Starts the stored name of each table of the user. */
    static final String PREFIX = ".";

    static final String NEEDS_SCHEMA = "no schema, because release 0.7.0 wrote it. Start your program with this release"
            + " on that data, which stores the schema. Then ";

    private static final String SIGNATURE = "Table of ";

    /** Without a schema, only its text distinguishes a table from a string. */
    private static final Pattern ANY_SIGNATURE = Pattern.compile(SIGNATURE
            + "(string|integer|char|boolean|UUID|Instant|Duration|YearMonth|Local(Date|Time|DateTime)|\\(.*\\))");

    final ObjectNode state;
    final byte[] schema;
    private final JsonNode layout;
    private final Map<String, Function<String, JsonNode>> keyReaders = new HashMap<>();

    RowLines(TableSet data) {
        byte[] root = data.table(TableSet.ROOT).rows().get("");
        if (root == null) {
            throw new UnstorableException("The object has no data yet. Execute a command first");
        }
        this.state = (ObjectNode) BindingScope.parse(root, 0);
        this.schema = data.table(TableSet.SCHEMA).rows().getOrDefault("", new byte[0]);
        JsonNode layouts = schema.length == 0
                ? MissingNode.getInstance()
                : BindingScope.parse(schema, 0).path("layouts");
        this.layout = layouts.valueStream()
                .filter(each -> each.path("kind").asString("").equals("state"))
                .findFirst()
                .orElse(layouts);
    }

    boolean hasSchema() {
        return schema.length > 0;
    }

    private JsonNode typeOf(String field) {
        return layout.path("classes")
                .path(layout.path("type").asString(""))
                .path("members")
                .path(field);
    }

    List<String> tables() {
        return PlainForm.namesIn(state).stream().filter(this::isTable).sorted().toList();
    }

    private boolean isTable(String field) {
        return hasSchema()
                ? state.has(field) && PlainForm.isTable(typeOf(field))
                : ANY_SIGNATURE.matcher(state.path(field).asString("")).matches();
    }

    void requireTable(String name) {
        if (!isTable(name)) {
            throw new UnstorableException("The object has no table \"" + name + "\". Use one of " + tables());
        }
    }

    String keyType(String table) {
        return state.get(table).asString("").substring(SIGNATURE.length());
    }

    String rowType(String table) {
        return hasSchema() ? nameOf(typeOf(table).get(2)) : "unknown";
    }

    private static String nameOf(JsonNode type) {
        List<String> parts = type.valueStream().map(RowLines::nameOf).toList();
        return parts.isEmpty()
                ? type.asString("").replaceAll("^java\\..*\\.|#\\d+$", "").replace("one of", "sealed")
                : parts.getFirst() + "<" + String.join(", ", parts.subList(1, parts.size())) + ">";
    }

    JsonNode plainKey(String table, String stored) {
        return keyReaders
                .computeIfAbsent(
                        table, any -> TableKey.jsonReader(state.get(table).asString("")))
                .apply(stored);
    }

    /** Returns the key in an argument, which is JSON only if the keys are records. */
    JsonNode keyIn(String table, String argument) {
        try {
            return keyType(table).startsWith("(")
                    ? BindingScope.TREES.readTree(argument)
                    : StringNode.valueOf(argument);
        } catch (JacksonException e) {
            throw PlainScalar.mismatch(StringNode.valueOf(argument), "a JSON object with " + keyType(table), e)
                    .in("key");
        }
    }

    String storedKey(String table, JsonNode plain) {
        String key = formWith(state.objectNode()).key(typeOf(table).get(1), plain, "key");
        if (key.length() > TableKey.MAX_CHARS) {
            throw new UnstorableException(
                    "The key has " + key.length() + " characters. Use at most " + TableKey.MAX_CHARS);
        }
        return key;
    }

    private PlainForm formWith(ObjectNode kinds) {
        return new PlainForm(layout.path("classes"), kinds);
    }

    byte[] stateLine() {
        return line(
                state.objectNode(),
                "state",
                layout.path("type"),
                state.deepCopy().without(tables()));
    }

    byte[] rowLine(String table, String key, byte[] row) {
        ObjectNode line = state.objectNode().put("table", table).set("key", plainKey(table, key));
        return line(line, "row", typeOf(table).path(2), BindingScope.parse(row, 0));
    }

    private byte[] line(ObjectNode line, String field, JsonNode type, JsonNode stored) {
        ObjectNode kinds = state.objectNode();
        line.set(hasSchema() ? field : "stored", hasSchema() ? formWith(kinds).plain(type, stored, field) : stored);
        return BindingScope.TREES.writeValueAsBytes(kinds.isEmpty() ? line : line.set("kinds", kinds));
    }

    /** Returns the row of a line. For the state, it has only the fields that the line names. */
    TableSet.Change changeOf(ObjectNode line) {
        PlainForm form = formWith(line.remove("kinds") instanceof ObjectNode kinds ? kinds : state.objectNode());
        Set<String> fields = Set.copyOf(PlainForm.namesIn(line));
        if (fields.contains("stored")) {
            throw new UnstorableException("It was exported from data that has " + NEEDS_SCHEMA + "export again");
        } else if (fields.equals(Set.of("state")) && line.get("state") instanceof ObjectNode given) {
            ObjectNode stored = state.objectNode();
            for (String field : PlainForm.namesIn(given)) {
                stored.set(field, form.storedField(layout.get("type"), field, given.get(field), "state"));
            }
            return limited(TableSet.ROOT, "", stored);
        } else if (!fields.equals(Set.of("table", "key", "row")) || !line.hasNonNull("row")) {
            throw new UnstorableException("It has the fields " + PlainForm.namesIn(line)
                    + ". Write \"table\", \"key\" and a \"row\" that is not null, or only an object in \"state\"");
        }
        String table = line.get("table").asString("");
        requireTable(table);
        String key = storedKey(table, line.get("key"));
        return limited(PREFIX + table, key, form.stored(typeOf(table).get(2), line.get("row"), "row"));
    }

    static TableSet.Change limited(String table, String key, JsonNode row) {
        byte[] bytes = BindingScope.TREES.writeValueAsBytes(row);
        if (bytes.length > BindingScope.MAX_ROW_BYTES) {
            throw new UnstorableException("The row has " + bytes.length + " bytes. Divide it into rows of at most "
                    + BindingScope.MAX_ROW_BYTES);
        }
        return new TableSet.Change(table, key, bytes);
    }
}
