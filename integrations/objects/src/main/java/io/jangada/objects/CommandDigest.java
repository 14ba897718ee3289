package io.jangada.objects;

import io.jangada.objects.json.Binding;
import io.jangada.objects.json.Description;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.WeakHashMap;
import tools.jackson.databind.JsonNode;

/**
 * Computes a digest that equal commands share, in any JVM and release. It ignores the classes of collections, the order
 * in sets and maps, and empty fields, which an earlier release may lack. Digests are stored, so these rules must stay.
 */
final class CommandDigest {
    private static final Map<Binding, JsonNode> LAYOUTS = Collections.synchronizedMap(new WeakHashMap<>());
    private static final Set<String> PRIMITIVES =
            Set.of("boolean", "byte", "short", "char", "int", "long", "float", "double");
    private static final Set<String> ZEROS = Set.of("false", "0", "0x0.0p0", "\0");

    private final JsonNode classes;

    private CommandDigest(JsonNode classes) {
        this.classes = classes;
    }

    /** Returns the digest of JSON that the binding has read without an error. */
    static byte[] of(Binding commands, JsonNode json) throws NoSuchAlgorithmException {
        JsonNode layout = LAYOUTS.computeIfAbsent(commands, each -> new Description("", each).json);
        String text = new CommandDigest(layout.path("classes")).textOf(layout.path("type"), json);
        return MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8));
    }

    /** It needs the type, because an array of strings can look like a set. */
    private String textOf(JsonNode type, JsonNode value) {
        JsonNode members = classes.path(type.asString("")).path("members");
        if (value.isArray() && type.isArray()) {
            return itemsOf(type, value).toString();
        } else if (value.isArray() && members.has(value.path(0).asString(""))) {
            return value.path(0) + textOf(members.path(value.path(0).asString("")), value.path(1));
        } else if (!value.isObject() || members.isMissingNode()) {
            return value.toString();
        }
        Map<String, String> fields = new TreeMap<>();
        value.propertyNames().forEach(name -> {
            // The binding accepts an unknown field only if it is empty.
            JsonNode declared = members.path(name);
            JsonNode field = value.path(name);
            boolean isZero = PRIMITIVES.contains(declared.asString("")) && ZEROS.contains(field.asString(""));
            if (!declared.isMissingNode() && !field.isNull() && !isZero) {
                fields.put(name, textOf(declared, field));
            }
        });
        fields.values().removeIf("[]"::equals);
        return fields.toString();
    }

    private List<String> itemsOf(JsonNode type, JsonNode value) {
        boolean isArray = type.path(0).asString("").equals("Array");
        List<String> items = new ArrayList<>();
        for (int i = isArray ? 0 : 1; i < value.size(); i += type.size() - 1) {
            String item = textOf(type.path(1), value.path(i));
            items.add(type.size() == 2 ? item : item + "=" + textOf(type.path(2), value.path(i + 1)));
        }
        String kind = isArray ? "" : value.path(0).asString("");
        if (kind.contains("SET") || kind.contains("MAP") || kind.equals("HEAP")) {
            Collections.sort(items);
        }
        return items;
    }
}
