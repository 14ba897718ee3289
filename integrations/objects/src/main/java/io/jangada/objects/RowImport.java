package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.json.Binding;
import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.CommandEffect;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.objects.outcome.TableSet;
import io.jangada.objects.outcome.UserCall;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The request that stores rows from JSON. The leader puts them into its tables, so all checks of a command apply. */
final class RowImport {
    private RowImport() {}

    static boolean isImport(byte[] request) {
        return request.length > RequestCodec.HEADER_BYTES && request[RequestCodec.HEADER_BYTES] == RequestCodec.IMPORT;
    }

    static <S> CommandEffect run(ObjectModel<S> model, byte[] request, UserCall call) {
        JsonNode json = BindingScope.parse(request, RequestCodec.HEADER_BYTES + 1);
        boolean writes = json.path("writes").asBoolean(false);
        if (json.path("schema").asInt(0)
                != Arrays.hashCode(call.data.table(TableSet.SCHEMA).rows().get(""))) {
            return rejected("The schema has changed during the import. Check that the file fits the new one");
        }
        WorkingCopy<S> copy = model.copyToChange(call);
        TableSet.Change root = null;
        for (JsonNode row : json.path("rows")) {
            try {
                if (row.get(1).asString("").equals(TableSet.ROOT)) {
                    root = stateWith(model, (ObjectNode) row.get(3), call.data);
                } else {
                    put(model, copy.state, row);
                }
            } catch (UnstorableException e) {
                return rejected("line " + row.get(0) + ": " + reasonOf(e));
            }
        }
        try {
            List<TableSet.Change> changes = copy.changes(true);
            if (root != null) {
                changes.removeIf(change -> change.table().equals(TableSet.ROOT));
                changes.add(root);
            }
            return new CommandEffect(RequestCodec.Reply.RESULT.withText(""), writes ? changes : List.of(), List.of());
        } catch (RuntimeException e) {
            return rejected(String.valueOf(e.getMessage()));
        }
    }

    private static <S> void put(ObjectModel<S> model, S state, JsonNode row) {
        String name = row.get(1).asString("");
        Binding.OfTable table = model.state.tables().stream()
                .filter(each -> WorkingCopy.nameOf(each).equals(name))
                .findAny()
                .orElseThrow(() -> olderRelease("the table " + name.substring(1)));
        ((Map<Object, Object>) requireNonNull(table.in(state)))
                .put(table.keys.decode(row.get(2).asString("")), decode(table.rows, row.get(3), "row"));
    }

    /** Returns the value of a row. Fails if it has fields that the classes of this release would lose. */
    private static Object decode(Binding binding, JsonNode json, String path) {
        BindingScope scope = new BindingScope(BindingScope.Use.ROW);
        Object value = requireNonNull(scope.readPart(binding, json, path));
        byte[] known = new BindingScope(BindingScope.Use.ROW).write(binding, value, path, BindingScope.MAX_ROW_BYTES);
        if (!Arrays.equals(known, scope.write(binding, value, path, BindingScope.MAX_ROW_BYTES))) {
            throw olderRelease("a field of this row");
        }
        return value;
    }

    /** Returns the row of the state with these fields replaced, as a command that does nothing would store it. */
    private static TableSet.Change stateWith(ObjectModel<?> model, ObjectNode fields, TableSet data) {
        ObjectNode state = (ObjectNode) BindingScope.parse(
                requireNonNull(data.table(TableSet.ROOT).rows().get("")), 0);
        TableSet.Change given =
                new TableSet.Change(TableSet.ROOT, "", BindingScope.TREES.writeValueAsBytes(state.setAll(fields)));
        return model.initialChanges(data.with(List.of(given))).stream()
                .filter(change -> change.table().equals(TableSet.ROOT))
                .findAny()
                .orElse(given);
    }

    /** The advice for a stored row does not fit a row from a file. */
    private static String reasonOf(UnstorableException failure) {
        return failure.getMessage().replace("Use the release and the Java that wrote it", "Correct the value");
    }

    private static UnstorableException olderRelease(String part) {
        return new UnstorableException("the release of the leader lacks " + part + ". Upgrade all members");
    }

    private static CommandEffect rejected(String reason) {
        return CommandEffect.none(RequestCodec.Reply.REJECTED.withText(reason));
    }
}
