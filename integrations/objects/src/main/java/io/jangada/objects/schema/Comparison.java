package io.jangada.objects.schema;

import static io.jangada.objects.schema.Layout.nameOf;

import io.jangada.objects.json.Advice;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The differences between a stored layout and that of a release. It pairs the classes by the fields that hold them. */
final class Comparison {
    private static final List<String> INTEGERS = List.of("Byte", "Short", "Integer", "Long", "BigInteger");

    /** The stored parts that the release lacks. They are harmless if it is an earlier release. */
    final Set<String> lacking = new LinkedHashSet<>();

    /** The differences that always need a migration. */
    final Set<String> conflicts = new LinkedHashSet<>();

    /** The classes with another name. Only a migration needs the names, to find the subjects of its steps. */
    final Set<String> renamed = new LinkedHashSet<>();

    /** The layout of the release with the defaults to store. */
    final Layout toStore;

    /** The layout of the release with all defaults that it has, or that the data has. */
    final Layout toRead;

    boolean adds;

    private final Layout stored;
    private final Layout own;
    private final boolean migrates;
    private final Set<List<Object>> visited = new HashSet<>();

    /** True if the current field fails only because the release has a narrower number. */
    private boolean narrows;

    /** @param migrates whether all keys are written again */
    Comparison(Layout stored, Layout own, boolean migrates) {
        this.stored = stored;
        this.own = own;
        this.migrates = migrates;
        this.toStore = own.withoutDefaults();
        this.toRead = own.copy();
        String state = stored.type().asString("");
        if (own.key().equals(Layout.STATE) && !own.type().asString("").equals(state)) {
            conflicts.add("the data belongs to the class " + state + ", not to "
                    + own.type().asString("")
                    + ". Check the folder. If you have renamed the class, give it @StoredName(\""
                    + state + "\")");
        } else {
            boolean _ = fits(stored.type(), own.type(), false);
        }
    }

    /** Returns false if the field that has these types needs a conversion. */
    private boolean fits(JsonNode from, JsonNode to, boolean isKey) {
        if (from.equals(Layout.ANY)) {
            return true;
        } else if (from.isArray() || to.isArray()) {
            return from.path(0).equals(to.path(0))
                    && IntStream.range(1, from.size()).allMatch(i -> fits(from.get(i), to.get(i), false));
        }
        String id = from.asString("");
        String ownId = to.asString("");
        String kind = stored.kindOf(id);
        if (!kind.equals(own.kindOf(ownId))) {
            return false;
        } else if (kind.isEmpty()) {
            return fitsSimple(id, ownId, isKey);
        } else if (!kind.equals("choice") && !nameOf(id).equals(nameOf(ownId))) {
            if (own.classes().has(nameOf(id)) || stored.classes().has(nameOf(ownId))) {
                return false;
            }
            renamed.add("the class " + nameOf(id) + " has another name. Add " + Advice.rename(nameOf(id), nameOf(ownId))
                    + " before the other steps");
        }
        if (visited.add(List.of(id, ownId, isKey))) {
            compareMembers(id, ownId, isKey);
        }
        // Keys are sorted by their bytes, which have the components in their order and without defaults.
        return !isKey
                || migrates
                || kind.equals("enum")
                || Layout.namesIn(stored.members(id)).equals(Layout.namesIn(own.members(ownId)));
    }

    private boolean fitsSimple(String from, String to, boolean isKey) {
        if (holds(to, from, isKey)) {
            adds |= !from.equals(to);
            return true;
        }
        narrows = holds(from, to, isKey);
        return false;
    }

    /** Returns whether a simple type can have each value of another one. */
    private static boolean holds(String wide, String narrow, boolean isKey) {
        int rank = INTEGERS.indexOf(simpleName(narrow));
        boolean fitsDouble = (rank >= 0 && rank <= INTEGERS.indexOf("Integer"))
                || simpleName(narrow).equals("Float");
        return (wide.contains(".") || !narrow.contains(".") || isKey)
                && (simpleName(wide).equals(simpleName(narrow))
                        || (rank >= 0 && INTEGERS.indexOf(simpleName(wide)) > rank)
                        || (fitsDouble && simpleName(wide).equals("Double")));
    }

    private void compareMembers(String id, String ownId, boolean isKey) {
        ObjectNode before = stored.members(id);
        ObjectNode after = own.members(ownId);
        boolean isChoice = stored.kindOf(id).equals("choice");
        List<String> added = new ArrayList<>(Layout.namesIn(after));
        added.removeIf(before::has);
        adds |= !added.isEmpty();
        Layout.namesIn(stored.defaults(id))
                .forEach(name -> setDefault(ownId, name, stored.defaults(id).get(name)));
        for (String name : Layout.namesIn(before)) {
            String field = isChoice ? name : nameOf(id) + "." + name;
            if (!after.has(name)) {
                String other = added.stream()
                        .filter(each -> isChoice || after.get(each).equals(before.get(name)))
                        .findFirst()
                        .orElse(null);
                added.remove(other);
                lacking.add(Advice.lacking(field, other));
            } else if (Layout.isTable(before.get(name)) && Layout.isTable(after.get(name))) {
                compareField(
                        "convertKeys",
                        field,
                        before.get(name).get(1),
                        after.get(name).get(1),
                        true);
                compareField(
                        "convert",
                        field,
                        before.get(name).get(2),
                        after.get(name).get(2),
                        false);
            } else {
                compareField("convert", field, before.get(name), after.get(name), isKey);
            }
        }
        for (String name : own.kindOf(ownId).equals("class") ? added : List.<String>of()) {
            JsonNode value = own.defaults(ownId).get(name);
            if (value != null) {
                setDefault(ownId, name, value);
            } else if (Layout.isTable(after.get(name))) {
                conflicts.add("the constructor puts other rows into " + ownId + "." + name + " in each call. Put them"
                        + " with a command");
            } else {
                conflicts.add(Advice.noDefault(nameOf(ownId) + "." + name));
            }
        }
    }

    private void compareField(String method, String field, JsonNode from, JsonNode to, boolean isKey) {
        narrows = false;
        if (from.equals(Layout.ANY) && Layout.isTable(to)) {
            conflicts.add("a step cannot compute the table " + field + ". Add the table without a step, and put its"
                    + " rows with a command");
        } else if (!fits(from, to, isKey)) {
            String old = stored.classes().has(from.asString("")) ? "OLD_CLASS" : simpleName(from.asString(""));
            String advice = from.isArray()
                    ? "Rename it, fill the new field from it, and drop it, in one migration"
                    : Advice.convert(
                            method, field, stored.kindOf(from.asString("")).equals("enum") ? "String" : old);
            (narrows ? lacking : conflicts)
                    .add("the data has " + (method.equals("convert") ? "" : "the keys of ") + field + " as "
                            + textOf(stored, from) + ", and this release as " + textOf(own, to) + ". " + advice);
        }
    }

    private void setDefault(String ownId, String field, JsonNode value) {
        for (Layout layout : List.of(toStore, toRead)) {
            ObjectNode owner = (ObjectNode) layout.classes().get(ownId);
            (owner.get("defaults") instanceof ObjectNode all ? all : owner.putObject("defaults")).set(field, value);
        }
    }

    /** Returns the name of a simple type without its package, and that of the wrapper for a primitive. */
    static String simpleName(String type) {
        String name = type.substring(type.lastIndexOf('.') + 1);
        return switch (type) {
            case "" -> "";
            case "int" -> "Integer";
            case "char" -> "Character";
            default -> Character.toUpperCase(name.charAt(0)) + name.substring(1);
        };
    }

    private static String textOf(Layout layout, JsonNode type) {
        return type.isArray()
                ? IntStream.range(1, type.size())
                        .mapToObj(i -> textOf(layout, type.get(i)))
                        .collect(Collectors.joining(", ", type.get(0).asString("") + "<", ">"))
                : type.asString("").replaceFirst("^java\\.\\w+\\.", "")
                        + (layout.classes().has(type.asString(""))
                                ? Layout.namesIn(layout.members(type.asString("")))
                                : "");
    }
}
