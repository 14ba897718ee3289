package io.jangada.objects.inspect;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.json.ContainerKind;
import io.jangada.objects.json.PlainScalar;
import io.jangada.objects.json.UnstorableException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Converts the values of one line between their stored JSON and the JSON that a person writes.
 *
 * @param classes those of the state's layout in the schema
 * @param kinds the kind of each collection that is not the usual one, by its path. Showing a value adds to them
 */
record PlainForm(JsonNode classes, ObjectNode kinds) {
    private static final int MAX_DEPTH = 100;

    /** The kinds of an {@code Optional} whose plain null does not mean that it is empty. */
    private static final String NULL = "NULL";

    private static final String PRESENT = "PRESENT";

    /** The kinds that hold at most one item, and their replacements for more. */
    private static final Map<String, String> LARGER = Map.of(
            "SET_OF", "FROZEN_SET",
            "SMALL_SET", "FROZEN_SET",
            "MAP_OF", "FROZEN_MAP",
            "SMALL_MAP", "FROZEN_MAP",
            "SMALL_LIST", "STREAM_LIST");

    static boolean isTable(JsonNode type) {
        return type.path(0).asString("").equals("Table");
    }

    /** Returns the plain form of a stored value, with the default of each field that it lacks. */
    JsonNode plain(JsonNode type, JsonNode stored, String path) {
        JsonNode members = classes.path(type.asString("")).path("members");
        if (type.path(0).asString("").equals("Optional")) {
            JsonNode value = stored.size() < 2 ? NullNode.instance : plain(type.get(1), stored.get(1), path + "?");
            if (value.isNull() && stored.size() != 1) {
                kinds.put(path, stored.isNull() ? NULL : PRESENT);
            }
            return value;
        } else if (type.isArray()) {
            return stored.isArray() ? plainItems(type, stored, path) : stored;
        } else if (stored.isArray() && members.has(stored.path(0).asString(""))) {
            String option = stored.get(0).asString("");
            return kinds.objectNode().set(option, plain(members.get(option), stored.get(1), step(path, option)));
        } else if (!stored.isObject()) {
            PlainScalar scalar = PlainScalar.of(type.asString(""));
            return scalar == null ? stored : scalar.plain(stored);
        }
        ObjectNode object = kinds.objectNode();
        for (String field : namesIn(members)) {
            JsonNode value = stored.has(field) ? stored.get(field) : defaultOf(type, field);
            if (!value.isMissingNode() && !isTable(members.get(field))) {
                object.set(field, plain(members.get(field), value, step(path, field)));
            }
        }
        namesIn(stored).stream()
                .filter(field -> !members.has(field))
                .forEach(field -> object.set(field, stored.get(field)));
        return object;
    }

    private JsonNode plainItems(JsonNode type, JsonNode stored, String path) {
        String family = type.get(0).asString("");
        int first = family.equals("Array") ? 0 : 1;
        if (first == 1 && !stored.get(0).asString("").equals(family.toUpperCase(Locale.ROOT))) {
            kinds.set(path, stored.get(0));
        }
        ArrayNode items = kinds.arrayNode();
        if (!family.equals("Map")) {
            for (int i = first; i < stored.size(); i++) {
                items.add(plain(partOf(type, items.size()), stored.get(i), path + "/" + items.size()));
            }
            return items;
        }
        boolean hasNames = PlainScalar.of(type.get(1).asString("")) != null
                || kindOf(type.get(1)).equals("enum");
        for (int i = 1; i < stored.size(); i += 2) {
            hasNames &= !stored.get(i).isNull();
        }
        ObjectNode named = kinds.objectNode();
        for (int i = 1; i < stored.size(); i += 2) {
            String pair = path + "/" + items.size();
            JsonNode key = plain(type.get(1), stored.get(i), pair + "/0");
            if (hasNames) {
                named.set(key.asString(""), plain(type.get(2), stored.get(i + 1), step(path, key.asString(""))));
            } else {
                items.addArray().add(key).add(plain(type.get(2), stored.get(i + 1), pair + "/1"));
            }
        }
        return hasNames ? named : items;
    }

    /** Returns the stored form of a plain value. Fails with its path if it does not fit the type. */
    JsonNode stored(JsonNode type, JsonNode plain, String path) {
        PlainScalar scalar = PlainScalar.of(type.asString(""));
        if (path.length() > MAX_DEPTH
                && path.chars().filter(each -> each == '/').count() >= MAX_DEPTH) {
            throw new UnstorableException("it is nested more than " + MAX_DEPTH + " levels deep. Divide it").in(path);
        } else if (type.path(0).asString("").equals("Optional")) {
            String kind = kinds.path(path).asString("");
            ArrayNode optional = kinds.arrayNode().add(ContainerKind.OPTIONAL.name());
            if (!plain.isNull() || kind.equals(PRESENT)) {
                JsonNode value = stored(type.get(1), plain, path + "?");
                return value.isNull() ? optional : optional.add(value);
            }
            return kind.equals(NULL) ? plain : optional;
        } else if (plain.isNull() && (scalar == null || !scalar.isPrimitive())) {
            return plain;
        } else if (type.isArray()) {
            return storedItems(type, plain, path);
        } else if (classes.has(type.asString(""))) {
            return storedClass(type, plain, path);
        }
        try {
            return scalar == null ? plain : scalar.stored(plain);
        } catch (UnstorableException e) {
            throw e.in(path);
        }
    }

    private JsonNode storedClass(JsonNode type, JsonNode plain, String path) {
        JsonNode members = classes.get(type.asString("")).path("members");
        List<String> given = namesIn(plain);
        if (kindOf(type).equals("enum")) {
            require(plain.isString() && members.has(plain.asString("")), plain, path, "one of ", members);
            return plain;
        } else if (kindOf(type).equals("choice")) {
            boolean fits = given.size() == 1 && members.has(given.getFirst()) && plain.hasNonNull(given.getFirst());
            require(fits, plain, path, "an object whose only field is one of ", members);
            String option = given.getFirst();
            JsonNode value = stored(members.get(option), plain.get(option), step(path, option));
            return kinds.arrayNode().add(option).add(value);
        }
        require(plain.isObject(), plain, path, "an object with the fields ", members);
        Map<String, JsonNode> fields = new TreeMap<>();
        for (String field : given) {
            fields.put(field, storedField(type, field, plain.get(field), path));
        }
        for (String field : namesIn(members)) {
            if (fields.computeIfAbsent(field, any -> defaultOf(type, field)).isMissingNode()) {
                throw new UnstorableException("it is missing, and has no default. Add it").in(step(path, field));
            }
        }
        return kinds.objectNode().setAll(fields);
    }

    /** Returns the stored form of one field of a class. */
    JsonNode storedField(JsonNode type, String field, JsonNode plain, String path) {
        JsonNode members = classes.path(type.asString("")).path("members");
        if (!members.has(field) || isTable(members.get(field))) {
            List<String> known = namesIn(members);
            known.removeIf(each -> isTable(members.get(each)));
            throw new UnstorableException(type.asString("") + " has no such field. Use one of " + known)
                    .in(step(path, field));
        }
        return stored(members.get(field), plain, step(path, field));
    }

    private JsonNode storedItems(JsonNode type, JsonNode plain, String path) {
        String family = type.get(0).asString("");
        if (family.equals("Array") && type.get(1).asString("").equals("byte")) {
            require(plain.isString(), plain, path, "a string in Base64");
            try {
                return StringNode.valueOf(kinds.binaryNode(plain.binaryValue()).asString(""));
            } catch (JacksonException e) {
                throw PlainScalar.mismatch(plain, "a string in Base64", e).in(path);
            }
        }
        boolean isMap = family.equals("Map");
        require(plain.isArray() || (isMap && plain.isObject()), plain, path, isMap ? "an object" : "an array");
        require(!family.equals("Entry") || plain.size() == 2, plain, path, "an array with a key and a value");
        ArrayNode items = kinds.arrayNode();
        for (String name : namesIn(plain)) {
            items.add(stored(type.get(1), StringNode.valueOf(name), step(path, name)));
            items.add(stored(type.get(2), plain.get(name), step(path, name)));
        }
        for (int i = 0; plain.isArray() && i < plain.size(); i++) {
            JsonNode item = plain.get(i);
            String at = path + "/" + i;
            if (isMap) {
                require(item.isArray() && item.size() == 2, item, at, "an array with a key and a value");
                items.add(stored(type.get(1), item.get(0), at + "/0")).add(stored(type.get(2), item.get(1), at + "/1"));
            } else {
                items.add(stored(partOf(type, i), item, at));
            }
        }
        Set<JsonNode> keys = new HashSet<>();
        for (int i = 0; (isMap || family.equals("Set")) && i < items.size(); i += isMap ? 2 : 1) {
            require(keys.add(items.get(i)), plain, path, "each key only once");
        }
        return family.equals("Array") ? items : items.insert(0, storedKind(type, items, path));
    }

    private String storedKind(JsonNode type, ArrayNode items, String path) {
        String family = type.get(0).asString("");
        String usual = family.toUpperCase(Locale.ROOT);
        String name = kinds.hasNonNull(path) ? kinds.get(path).asString("") : usual;
        boolean hasNull = items.valueStream().anyMatch(JsonNode::isNull);
        if (items.size() > type.size() - 1 || (hasNull && name.endsWith("_OF"))) {
            name = name.equals("LIST_OF") && hasNull ? "STREAM_LIST" : LARGER.getOrDefault(name, name);
        }
        String base = name.replaceFirst("^FROZEN_(?=SET$|MAP$)", "");
        boolean exists =
                Stream.of(ContainerKind.values()).anyMatch(kind -> kind.name().equals(base));
        // A field that is declared as a Collection has the family List, and can hold a set.
        boolean fits = family.equals("List")
                ? !base.contains("MAP") && !base.equals("ENTRY") && !base.equals("OPTIONAL")
                : base.contains(usual);
        boolean hasKeys = !base.startsWith("ENUM") || kindOf(type.get(1)).equals("enum");
        require(exists && fits && hasKeys, kinds.path(path), "kinds" + path, "a kind of " + family + ", or remove it");
        return name;
    }

    /** Returns the stored form of a plain key. */
    String key(JsonNode type, JsonNode plain, String path) {
        JsonNode members = classes.path(type.asString("")).path("members");
        require(!plain.isNull(), plain, path, "a key without null");
        if (kindOf(type).equals("class")) {
            require(plain.isObject() && plain.size() == members.size(), plain, path, "an object with ", members);
            StringBuilder key = new StringBuilder();
            namesIn(members).forEach(name -> key.append(key(members.get(name), plain.path(name), step(path, name))));
            return key.toString();
        }
        JsonNode checked = stored(type, plain, path);
        return kindOf(type).equals("enum")
                ? PlainScalar.keyOfEnum(checked)
                : requireNonNull(PlainScalar.of(type.asString(""))).key(plain);
    }

    private String kindOf(JsonNode type) {
        return classes.path(type.asString("")).path("kind").asString("");
    }

    private JsonNode defaultOf(JsonNode type, String field) {
        return classes.path(type.asString("")).path("defaults").path(field);
    }

    private static JsonNode partOf(JsonNode type, int position) {
        return type.get(1 + position % (type.size() - 1));
    }

    /** Extends a path as in a JSON Pointer. A question mark stands for the content of an {@code Optional}. */
    private static String step(String path, String name) {
        return path + "/" + name.replace("~", "~0").replace("/", "~1").replace("?", "~2");
    }

    static List<String> namesIn(JsonNode object) {
        return new ArrayList<>(object.propertyNames());
    }

    private static void require(boolean fits, JsonNode plain, String path, String expected, JsonNode members) {
        if (!fits) {
            throw PlainScalar.mismatch(plain, expected + namesIn(members), null).in(path);
        }
    }

    private static void require(boolean fits, JsonNode plain, String path, String expected) {
        if (!fits) {
            throw PlainScalar.mismatch(plain, expected, null).in(path);
        }
    }
}
