package io.jangada.objects;

import io.jangada.objects.json.BindingScope;
import io.jangada.objects.outcome.TableSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import tools.jackson.databind.JsonNode;

/** Reads the completed migrations from the stored schema. Thread-safe. */
final class MigrationHistory {
    /** By the identity of the row of a schema. */
    private static final Map<Object, List<String>> STEPS = Collections.synchronizedMap(new WeakHashMap<>());

    private MigrationHistory() {}

    /** Returns all steps in their order, such as {@code rename Bank.users}. Each migration appends its own. */
    static List<String> stepsIn(TableSet data) {
        byte[] schema = data.table(TableSet.SCHEMA).rows().get("");
        return schema == null ? List.of() : STEPS.computeIfAbsent(schema, _ -> read(schema));
    }

    private static List<String> read(byte[] schema) {
        List<String> steps = new ArrayList<>();
        for (JsonNode migration : BindingScope.parse(schema, 0).path("migrations")) {
            migration.path("steps").forEach(step -> steps.add(step.asString("")));
        }
        return List.copyOf(steps);
    }
}
