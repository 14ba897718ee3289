package io.jangada.objects.json;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Describes a type and all its classes in the JSON of the schema. docs/internals/formats/transactions.md has it. */
public final class Description {
    public final ObjectNode json = BindingScope.TREES.createObjectNode();
    private final ObjectNode classes;

    /** The ids of the classes, by their bindings. An enum has several bindings, so its class is the key. */
    private final Map<Object, String> ids = new LinkedHashMap<>();

    /** @param kind state, event or command */
    public Description(String kind, Binding root) {
        this.classes = json.put("kind", kind).put("type", "").putObject("classes");
        json.set("type", root.describe(this));
    }

    JsonNode add(Object identity, String name, String kind, Consumer<ObjectNode> members) {
        String id = ids.get(identity);
        if (id == null) {
            id = name;
            for (int number = 2; classes.has(id); number++) {
                id = name + "#" + number;
            }
            ids.put(identity, id);
            ObjectNode target = classes.putObject(id).put("kind", kind);
            if (identity instanceof FieldsBinding fields) {
                fields.superclasses.forEach(
                        each -> target.withArrayProperty("extends").add(each));
                if (fields.type.getTypeParameters().length > 0) {
                    target.put("generic", true);
                }
            }
            members.accept(target.putObject("members"));
        }
        return StringNode.valueOf(id);
    }

    JsonNode container(String family, List<Binding> parts) {
        ArrayNode type = json.arrayNode().add(family);
        parts.forEach(part -> type.add(part.describe(this)));
        return type;
    }

    private void forEachClass(BiConsumer<FieldsBinding, ObjectNode> action) {
        ids.forEach((identity, id) -> {
            if (identity instanceof FieldsBinding fields) {
                action.accept(fields, (ObjectNode) classes.get(id));
            }
        });
    }

    /**
     * Runs the initializers. The first call makes their values the defaults, and a later one removes those that vary.
     */
    public void evaluateDefaults(Consumer<UnstorableException> onUnstorable) {
        forEachClass((fields, target) -> {
            ObjectNode values = json.objectNode();
            try {
                values = fields.initialValues();
            } catch (UnstorableException e) {
                onUnstorable.accept(e);
            }
            JsonNode earlier = target.replace("defaults", values);
            for (String name : List.copyOf(values.propertyNames())) {
                if (earlier != null && !values.get(name).equals(earlier.get(name))) {
                    values.remove(name);
                }
            }
        });
    }

    /** Replaces the default of a field such as {@code User.active}, and returns whether a class has that field. */
    public boolean declare(String field, @Nullable Object value) {
        List<JsonNode> found = new ArrayList<>();
        forEachClass((fields, target) -> {
            String member = field.substring(field.lastIndexOf('.') + 1);
            JsonNode declared = field.equals(fields.name + "." + member) ? fields.jsonFor(member, value) : null;
            if (declared != null) {
                found.add(((ObjectNode) target.get("defaults")).set(member, declared));
            }
        });
        return !found.isEmpty();
    }

    /** Returns the defaults that a copy of {@link #json} has. */
    public Defaults defaultsIn(JsonNode copy) {
        Map<Object, JsonNode> all = new HashMap<>();
        ids.forEach((identity, id) ->
                all.put(identity, copy.path("classes").path(id).path("defaults")));
        return new Defaults(all);
    }
}
