package io.jangada.objects.schema;

import io.jangada.objects.json.BindingScope;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.StreamSupport;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * The classes of the state, of one event or of one command, as a {@link io.jangada.objects.json.Description} writes
 * them. A type is the id of a class, the name of a simple type, or an array with a kind of container and its parts.
 * Only copies are changed.
 */
record Layout(ObjectNode json) {
    static final String STATE = "state";
    static final String EVENT = "event";
    static final String COMMAND = "command";

    /** The type of a value that a step of a migration computes, or that data without a schema has. */
    static final JsonNode ANY = StringNode.valueOf("");

    /** The layout of a class that neither the schema nor the release has. */
    static final Layout NONE =
            new Layout(BindingScope.TREES.createObjectNode().set("classes", BindingScope.TREES.createObjectNode()));

    Layout copy() {
        return new Layout(json.deepCopy());
    }

    Layout withoutDefaults() {
        Layout copy = copy();
        copy.classes().forEach(each -> ((ObjectNode) each).remove("defaults"));
        return copy;
    }

    JsonNode type() {
        return json.path("type");
    }

    ObjectNode classes() {
        return (ObjectNode) json.get("classes");
    }

    /** Returns {@code class}, {@code enum} or {@code choice}, or an empty string if there is no such class. */
    String kindOf(String id) {
        return classes().path(id).path("kind").asString("");
    }

    /** Returns the stored name in an id. Classes can share it, and a generic class has an id for each use. */
    static String nameOf(String id) {
        int end = id.indexOf('#');
        return end < 0 ? id : id.substring(0, end);
    }

    List<String> idsOf(String name) {
        return namesIn(classes()).stream().filter(id -> nameOf(id).equals(name)).toList();
    }

    /** Returns the fields, enum values or subtypes of a class, with their types. */
    ObjectNode members(String id) {
        return classes().path(id).path("members") instanceof ObjectNode members ? members : json.objectNode();
    }

    JsonNode defaults(String id) {
        return classes().path(id).path("defaults");
    }

    /** Returns {@code state}, or the kind and the name of the event or command. */
    String key() {
        String kind = json.path("kind").asString("");
        return kind.equals(STATE) ? kind : kind + " " + String.join("", namesIn(members(type().asString(""))));
    }

    boolean isCommand() {
        return json.path("kind").asString("").equals(COMMAND);
    }

    static List<String> namesIn(JsonNode object) {
        return new ArrayList<>(object.propertyNames());
    }

    static boolean isTable(JsonNode type) {
        return type.path(0).asString("").equals("Table");
    }

    /** Returns whether a value of a type can contain an object of the class with this name. */
    boolean reaches(JsonNode type, String name, Set<String> visited) {
        JsonNode parts = type.isArray() || !visited.add(type.asString("")) ? type : members(type.asString(""));
        return nameOf(type.asString("")).equals(name)
                || StreamSupport.stream(parts.spliterator(), false).anyMatch(part -> reaches(part, name, visited));
    }

    /** Replaces each value of a class in a stored value, the inner ones first. It skips the results of steps. */
    JsonNode map(JsonNode type, JsonNode value, BiFunction<String, JsonNode, JsonNode> action) {
        if (type.isArray() && value instanceof ArrayNode items) {
            int first = type.get(0).asString("").equals("Array") ? 0 : 1;
            for (int i = first; i < items.size(); i++) {
                items.set(i, map(type.get(1 + (i - first) % (type.size() - 1)), items.get(i), action));
            }
        } else if (classes().has(type.asString("")) && !value.isNull() && !value.isPojo()) {
            ObjectNode members = members(type.asString(""));
            if (value instanceof ArrayNode option && option.size() == 2) {
                option.set(1, map(members.path(option.get(0).asString("")), option.get(1), action));
            }
            for (String field : namesIn(value)) {
                ((ObjectNode) value).set(field, map(members.path(field), value.get(field), action));
            }
            return action.apply(type.asString(""), value);
        }
        return value;
    }

    /** Adds the defaults to the objects of a stored value that lack a field. */
    JsonNode complete(JsonNode type, JsonNode value) {
        return map(type, value, (id, each) -> {
            for (String field : namesIn(defaults(id))) {
                JsonNode member = members(id).path(field);
                if (each instanceof ObjectNode object && !object.has(field) && !isTable(member)) {
                    object.set(field, complete(member, defaults(id).get(field).deepCopy()));
                }
            }
            return each;
        });
    }

    /** Gives a class another id, also as a subtype. */
    void renameClass(String id, String name) {
        move(classes(), id, name);
        json.set("type", renamed(type(), id, name));
        for (String each : namesIn(classes())) {
            ObjectNode members = members(each);
            namesIn(members).forEach(member -> members.set(member, renamed(members.get(member), id, name)));
            if (kindOf(each).equals("choice")) {
                move(members(each), id, name);
            }
        }
    }

    private static JsonNode renamed(JsonNode type, String id, String name) {
        for (int i = 1; i < type.size(); i++) {
            ((ArrayNode) type).set(i, renamed(type.get(i), id, name));
        }
        return type.asString("").equals(id) ? StringNode.valueOf(name) : type;
    }

    static void move(ObjectNode object, String from, String to) {
        if (object.has(from)) {
            object.set(to, object.remove(from));
        }
    }
}
