package io.jangada.objects.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.jangada.objects.json.BindingScope;
import io.jangada.objects.outcome.TableSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The additions of a follower, which a leader without its classes stores: the schema, and the rows of new tables. */
public final class SchemaOffer {
    /** Starts such a request. Remote clients cannot send this letter, and no JSON starts with the last character. */
    private static final String START = "2L#";

    private SchemaOffer() {}

    /** Returns the request. The initial changes are those of a command that does nothing. */
    static byte[] request(Schema schema, TableSet data, List<TableSet.Change> initial) {
        ObjectNode offer = schema.json();
        ArrayNode rows = offer.putArray("rows");
        initial.forEach(row ->
                rows.addArray().add(row.table()).add(row.key()).add(new String(requireNonNull(row.value()), UTF_8)));
        return (START + Schema.checksumOf(Schema.rowIn(data)) + new String(bytesOf(offer), UTF_8)).getBytes(UTF_8);
    }

    /** Unlike {@code toString}, this keeps a lone surrogate. */
    static byte[] bytesOf(JsonNode json) {
        return BindingScope.TREES.writeValueAsBytes(json);
    }

    /** Returns the changes for an offer, or null if the request is a command. A changed schema leaves none. */
    public static @Nullable List<TableSet.Change> changesOf(byte[] request, TableSet data) {
        if (request.length < START.length() || request[1] != START.charAt(1) || request[2] != START.charAt(2)) {
            return null;
        }
        byte[] start = (START + Schema.checksumOf(Schema.rowIn(data))).getBytes(UTF_8);
        return Arrays.mismatch(request, start) == start.length
                ? changes(Arrays.copyOfRange(request, start.length, request.length), data)
                : List.of();
    }

    /** Commands may have run since the offer, so it only adds the fields and tables that the state lacks. */
    private static List<TableSet.Change> changes(byte[] offer, TableSet data) {
        List<TableSet.Change> changes =
                new ArrayList<>(List.of(Schema.read(offer).asChange()));
        byte[] root = requireNonNull(data.table(TableSet.ROOT).rows().get(""));
        ObjectNode state = (ObjectNode) BindingScope.parse(root, 0);
        for (JsonNode row : BindingScope.parse(offer, 0).path("rows")) {
            String table = row.get(0).asString("");
            byte[] value = row.get(2).asString("").getBytes(UTF_8);
            if (table.equals(TableSet.ROOT)) {
                JsonNode merged = ((ObjectNode) BindingScope.parse(value, 0)).setAll(state);
                changes.add(new TableSet.Change(table, "", bytesOf(merged)));
            } else if (!state.has(table.substring(1))) {
                changes.add(new TableSet.Change(table, row.get(1).asString(""), value));
            }
        }
        return changes;
    }
}
