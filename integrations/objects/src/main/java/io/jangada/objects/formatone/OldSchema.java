package io.jangada.objects.formatone;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeType;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** The types of the old classes, from the lines that they have stored. It walks JSON by these types. */
final class OldSchema {
    private static final Set<String> FLOATING = Set.of("double", "Double", "float", "Float");

    /** The hexadecimal text of a floating-point number. Only a field with a type of number accepts it. */
    private static final class HexNumber extends StringNode {
        private static final long serialVersionUID = 1L;

        HexNumber(String text) {
            super(text);
        }

        @Override
        public JsonNodeType getNodeType() {
            return JsonNodeType.NUMBER;
        }
    }

    final Set<String> lines;
    final String stateType;

    /** The values that the state has in several places. */
    final Set<JsonNode> shared = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The fields, such as {@code Order.note}, that have a value which is not null, 0, false or empty. */
    final Set<String> filled = new HashSet<>();

    /** The fields that the new classes lack. */
    final Set<String> lacking = new TreeSet<>();

    /** The types of the fields of each class. */
    private final Map<String, Map<String, String>> classes = new HashMap<>();

    private final Map<String, List<String>> arguments = new HashMap<>();
    private final Map<String, String> options = new HashMap<>();
    private final List<JsonNode> numbered = new ArrayList<>();

    OldSchema(String text) {
        lines = text.lines().collect(Collectors.toSet());
        String state = "";
        for (String line : lines) {
            state = line.startsWith("state ") ? line.substring("state ".length()) : state;
            if (line.startsWith("class ")) {
                classes.put(line.substring("class ".length()), new HashMap<>());
            }
        }
        stateType = state;
        for (String line : lines) {
            int colon = line.indexOf(": ");
            // A stored name can have dots.
            for (int dot = line.lastIndexOf('.', colon); dot > 0; dot = line.lastIndexOf('.', dot - 1)) {
                Map<String, String> fields = classes.get(line.substring(0, dot));
                if (fields != null) {
                    fields.put(line.substring(dot + 1, colon), line.substring(colon + 2));
                    break;
                }
            }
        }
    }

    /** Returns the types of the elements, or of the keys and values, of a field of the state. */
    List<String> itemTypesOf(String field) {
        return argumentsOf(classes.getOrDefault(stateType, Map.of()).getOrDefault(field, ""));
    }

    /** Returns whether a name of {@code discardFields} means this field. Most classes can have a new name. */
    boolean isNamed(String field, String name) {
        String owner = name.substring(0, name.lastIndexOf('.') + 1);
        return name.equals(field)
                || (field.endsWith("." + name.substring(owner.length()))
                        && classes.keySet().stream().noneMatch(type -> owner.equals(rawOf(type) + "."))
                        && !owner.isEmpty());
    }

    /** Replaces each reference by the value that it means. Values are numbered in the order of their ends. */
    JsonNode resolve(String type, JsonNode json) {
        if (json.isInt() && (type.endsWith("[]") || type.endsWith(">") || classes.containsKey(type))) {
            shared.add(numbered.get(json.intValue()));
            return numbered.get(json.intValue());
        } else if (json.isString() && FLOATING.contains(type)) {
            return new HexNumber(json.asString(""));
        }
        replaceParts(type, json, this::resolve);
        if (json.isContainer() ? optionOf(type, json) == null : json.isString() && type.equals("byte[]")) {
            numbered.add(json);
        }
        if (json.isObject()) {
            json.propertyNames().forEach(field -> {
                if (!isEmpty(
                        json.get(field), classes.getOrDefault(type, Map.of()).getOrDefault(field, ""))) {
                    filled.add(rawOf(type) + "." + field);
                }
            });
        }
        return json;
    }

    /** Frees the JSON of the state, which is several times as large as its objects. */
    void releaseValues() {
        numbered.clear();
        shared.clear();
    }

    private static boolean isEmpty(JsonNode json, String type) {
        if (json.isArray()) {
            return json.size() == (type.endsWith("[]") ? 0 : 1);
        } else if (type.equals("byte[]")) {
            return json.isNull() || json.asString("").isEmpty();
        }
        return json.isNull()
                || (!type.equals("String") && Set.of("0", "false", "0x0.0p0").contains(json.asString("")));
    }

    /** Records the old fields that are absent from the JSON of a new class. */
    JsonNode compare(String type, JsonNode json) {
        for (String field :
                json.isObject() ? classes.getOrDefault(type, Map.of()).keySet() : Set.<String>of()) {
            if (!json.has(field)) {
                lacking.add(rawOf(type) + "." + field);
            }
        }
        replaceParts(type, json, this::compare);
        return json;
    }

    private void replaceParts(String type, JsonNode json, BiFunction<String, JsonNode, JsonNode> change) {
        if (json instanceof ObjectNode object) {
            Map<String, String> fields = classes.getOrDefault(type, Map.of());
            object.propertyNames()
                    .forEach(field ->
                            object.set(field, change.apply(fields.getOrDefault(field, ""), object.get(field))));
        } else if (json instanceof ArrayNode array) {
            boolean isArray = type.endsWith("[]");
            String only = isArray ? type.substring(0, type.length() - 2) : optionOf(type, json);
            List<String> types = only != null ? List.of(only) : argumentsOf(type);
            int first = isArray ? 0 : 1;
            for (int i = first; i < array.size(); i++) {
                array.set(i, change.apply(types.get((i - first) % types.size()), array.get(i)));
            }
        }
    }

    /** Returns the class of a value of a sealed type, or null for any other value. */
    private @Nullable String optionOf(String type, JsonNode json) {
        String name = json.path(0).asString("");
        String line = type + " " + name;
        if (!lines.contains(line)) {
            return null;
        }
        // The line lacks the type arguments of the class. They come from those of the sealed type.
        return options.computeIfAbsent(
                line,
                any -> classes.keySet().stream()
                        .filter(each -> rawOf(each).equals(name))
                        .max(Comparator.comparing(
                                        (String each) -> argumentsOf(type).equals(argumentsOf(each)))
                                .thenComparing(each -> argumentsOf(type).containsAll(argumentsOf(each))))
                        .orElse(name));
    }

    private static String rawOf(String type) {
        return type.indexOf('<') < 0 ? type : type.substring(0, type.indexOf('<'));
    }

    /** Returns the type arguments, or one empty text if there are none. */
    private List<String> argumentsOf(String type) {
        return arguments.computeIfAbsent(type, any -> {
            List<String> found = new ArrayList<>();
            int depth = 0;
            int start = rawOf(type).length() + 1;
            for (int i = start; i < type.length(); i++) {
                depth += type.charAt(i) == '<' ? 1 : type.charAt(i) == '>' ? -1 : 0;
                if (depth < 0 || (depth == 0 && type.charAt(i) == ',')) {
                    found.add(type.substring(start, i));
                    start = i + 1;
                }
            }
            return found.isEmpty() ? List.of("") : found;
        });
    }

    /** Returns the JSON pointers of the shared values in this one. */
    List<String> sharedIn(JsonNode json, String pointer) {
        if (shared.isEmpty() || shared.contains(json)) {
            return shared.isEmpty() ? List.of() : List.of(pointer);
        }
        List<String> found = new ArrayList<>();
        json.propertyNames()
                .forEach(field -> found.addAll(sharedIn(
                        json.get(field),
                        pointer + "/" + field.replace("~", "~0").replace("/", "~1"))));
        for (int i = 0; json.isArray() && i < json.size(); i++) {
            found.addAll(sharedIn(json.get(i), pointer + "/" + i));
        }
        return found;
    }
}
