package io.jangada.objects.schema;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.json.Binding;
import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.Defaults;
import io.jangada.objects.json.Description;
import io.jangada.objects.json.UnstorableException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.POJONode;
import tools.jackson.databind.node.StringNode;

/**
 * One step of a migration. It changes a layout and the JSON of that layout alike.
 *
 * <p>The result of a function stays an object in the JSON until the row is written. It has the classes of this release,
 * so later steps must not change its inside.
 *
 * @param subject a class, or a class and its member with a dot between them
 * @param name the new name of a rename
 * @param input the binding of the argument of the function, if it has one
 */
public record Step(
        Kind kind,
        String subject,
        String name,
        @Nullable Binding input,
        Function<@Nullable Object, ? extends @Nullable Object> function) {
    /** The methods of a migration. */
    public enum Kind {
        RENAME,
        CONVERT,
        CONVERT_KEYS,
        FILL,
        DROP
    }

    String title() {
        return kind.name().toLowerCase(Locale.ROOT) + " " + subject;
    }

    String owner() {
        return subject.substring(0, Math.max(0, subject.lastIndexOf('.')));
    }

    private String member() {
        return subject.substring(subject.lastIndexOf('.') + 1);
    }

    /** Returns the name after this step, or null if it is dropped. The prefix is empty for a class. */
    @Nullable
    String nameAfter(String prefix, String before) {
        if (!subject.equals(prefix + before)) {
            return before;
        }
        return kind == Kind.DROP ? null : kind == Kind.RENAME ? name : before;
    }

    /** Returns whether the layout has the subject, or the class of a field to fill. */
    boolean concerns(Layout layout) {
        return !targetsIn(layout).isEmpty();
    }

    /** Returns the ids of the classes that this step changes. */
    private List<String> targetsIn(Layout layout) {
        Stream<String> owners = layout.idsOf(owner()).stream();
        return kind == Kind.FILL
                ? owners.filter(id -> layout.kindOf(id).equals("class")).toList()
                : Stream.concat(owners.filter(id -> layout.members(id).has(member())), layout.idsOf(subject).stream())
                        .toList();
    }

    /** Adds a problem if this step could change a class that the user does not mean, or miss a subclass. */
    void findAmbiguity(Layout layout, List<Step> all, Set<String> problems) {
        List<String> targets = targetsIn(layout);
        if (targets.size() > 1
                && !targets.stream().allMatch(id -> layout.classes().get(id).has("generic"))) {
            problems.add("a step names " + subject + ", which fits several classes with that name."
                    + " Instead, convert each field or table that holds the one that you mean");
        }
        for (String id : kind == Kind.CONVERT ? Layout.namesIn(layout.classes()) : List.<String>of()) {
            String inherited = Layout.nameOf(id) + "." + member();
            for (JsonNode superclass : layout.classes().get(id).path("extends")) {
                if (superclass.asString("").equals(owner())
                        && all.stream().noneMatch(step -> step.kind == kind && step.subject.equals(inherited))) {
                    problems.add("a step converts " + subject + ", but not in its subclasses. Add" + " such a step for "
                            + inherited);
                }
            }
        }
    }

    /** Returns the reasons why this step cannot change a stored layout. */
    Stream<String> problemsWith(Layout layout) {
        return targetsIn(layout).stream().flatMap(id -> Stream.ofNullable(problemWith(layout, id)));
    }

    private @Nullable String problemWith(Layout layout, String id) {
        boolean isClass = Layout.nameOf(id).equals(subject);
        boolean isField = !isClass && layout.kindOf(id).equals("class");
        ObjectNode members = layout.members(id);
        if (kind == Kind.RENAME
                && (isField ? members.has(name) : isClass && layout.classes().has(name))) {
            return "the data also has " + name + ". Rename or drop that first";
        } else if (kind == Kind.FILL && members.has(member())) {
            return "the data has this field. Convert it, or drop it first";
        } else if (input != null && !isField) {
            return "it is no field. Convert the field that holds it";
        } else if (kind == Kind.CONVERT_KEYS && !Layout.isTable(members.path(member()))) {
            return "it is no table. Use convert";
        }
        JsonNode type = kind == Kind.FILL ? StringNode.valueOf(id) : members.path(member());
        JsonNode read = Layout.isTable(type) ? type.get(positionInTable()) : type;
        return input != null && readsDoubleAsText(layout, read, new Layout(new Description("", input).json))
                ? "it reads a double or float as a String. Use its stored type"
                : null;
    }

    /** The JSON shows any other wrong type. */
    private static boolean readsDoubleAsText(Layout stored, JsonNode type, Layout view) {
        BiPredicate<JsonNode, JsonNode> misreads = (from, to) -> to.asString("").equals(String.class.getName())
                && Set.of("Double", "Float").contains(Comparison.simpleName(from.asString("")));
        ObjectNode fields = view.members(view.type().asString(""));
        return misreads.test(type, view.type())
                || Layout.namesIn(fields).stream()
                        .anyMatch(each ->
                                misreads.test(stored.members(type.asString("")).path(each), fields.get(each)));
    }

    /** Returns whether this step converts a field to the type that it had, in the layout after the step. */
    boolean keepsType(Layout after) {
        String from = kind == Kind.CONVERT
                ? new Description("", requireNonNull(input)).json.path("type").asString("")
                : "";
        return !from.isEmpty()
                && resultTypesIn(after)
                        .anyMatch(to -> Comparison.simpleName(to.asString("")).equals(Comparison.simpleName(from)));
    }

    /** Returns whether a result of the function can contain an object of this class, in the layout after the step. */
    boolean creates(String owner, Layout after) {
        return kind != Kind.RENAME
                && kind != Kind.DROP
                && resultTypesIn(after)
                        .map(type -> Layout.isTable(type) ? type.get(positionInTable()) : type)
                        .anyMatch(type -> after.reaches(type, owner, new HashSet<>()));
    }

    private Stream<JsonNode> resultTypesIn(Layout after) {
        return after.idsOf(owner()).stream().map(id -> after.members(id).path(member()));
    }

    private int positionInTable() {
        return kind == Kind.CONVERT_KEYS ? 1 : 2;
    }

    /** Returns the layout after this step. */
    Layout after(Layout before) {
        Layout layout = before.withoutDefaults();
        for (String id : targetsIn(before)) {
            ObjectNode members = layout.members(id);
            boolean isClass = Layout.nameOf(id).equals(subject);
            if (isClass && kind == Kind.RENAME) {
                layout.renameClass(id, name + id.substring(subject.length()));
            } else if (isClass) {
                Layout.namesIn(layout.classes()).stream()
                        .filter(each -> layout.kindOf(each).equals("choice"))
                        .forEach(each -> layout.members(each).remove(subject));
            } else if (kind == Kind.RENAME) {
                Layout.move(members, member(), name);
            } else if (kind == Kind.DROP) {
                members.remove(member());
            } else if (Layout.isTable(members.path(member()))) {
                ((ArrayNode) members.get(member())).set(positionInTable(), Layout.ANY);
            } else {
                members.set(member(), Layout.ANY);
            }
        }
        return layout;
    }

    /** Returns the step that leads to the names before this one, and to no type for the value that it reads. */
    Step inverse() {
        String prefix = subject.substring(0, subject.length() - member().length());
        return switch (kind) {
            case RENAME -> new Step(kind, prefix + name, member(), null, function);
            case DROP -> new Step(Kind.FILL, subject, name, null, function);
            case FILL -> new Step(Kind.DROP, subject, name, null, function);
            case CONVERT, CONVERT_KEYS -> this;
        };
    }

    /** Returns one value of a class after this step. */
    JsonNode apply(Layout before, String id, JsonNode value) {
        if (kind == Kind.RENAME
                && value instanceof ArrayNode option
                && option.path(0).asString("").equals(subject)) {
            option.set(0, StringNode.valueOf(name));
        } else if (kind == Kind.RENAME
                && value.isString()
                && subject.equals(Layout.nameOf(id) + "." + value.asString(""))) {
            return StringNode.valueOf(name);
        } else if (Layout.nameOf(id).equals(owner()) && value instanceof ObjectNode object) {
            change(object, before.members(id).path(member()));
        }
        return value;
    }

    private void change(ObjectNode object, JsonNode type) {
        JsonNode stored = object.get(member());
        if (stored == null) {
            if (kind == Kind.FILL) {
                object.set(member(), resultFor(input == null ? null : read(object)));
            }
        } else if (kind == Kind.RENAME && object.has(name)) {
            throw new UnstorableException("an object has both " + subject + " and " + name + ". Drop one of them");
        } else if (kind == Kind.RENAME) {
            Layout.move(object, member(), name);
        } else if (kind == Kind.DROP) {
            object.remove(member());
        } else if (kind == Kind.CONVERT && !Layout.isTable(type)) {
            object.set(member(), converted(stored, type));
        }
    }

    /** Converts the key or the value in a row of the table that is the subject. */
    JsonNode applyToRow(JsonNode type, JsonNode row) {
        int at = positionInTable();
        if (input != null && kind != Kind.FILL) {
            ((ArrayNode) row).set(at, converted(row.get(at), type.path(at)));
        }
        return row;
    }

    private JsonNode converted(JsonNode stored, JsonNode type) {
        // Without a schema, some rows can have the new type already. Reading them as that type decides.
        boolean isUntyped = type.equals(Layout.ANY) && !stored.isPojo();
        Object old;
        try {
            old = read(stored);
        } catch (UnstorableException e) {
            if (isUntyped) {
                return stored;
            }
            throw e;
        }
        // An int or long is never stored as a string.
        return isUntyped && stored.isString() && (old instanceof Long || old instanceof Integer)
                ? stored
                : resultFor(old);
    }

    private @Nullable Object read(JsonNode stored) {
        try {
            return new BindingScope(BindingScope.Use.RESULT, Defaults.NONE).readPart(requireNonNull(input), stored, "");
        } catch (UnstorableException e) {
            String fields = stored.isObject() ? ", which has the fields " + Layout.namesIn(stored) : "";
            throw new UnstorableException(
                    "the class that the step for " + subject + " names cannot hold the stored value" + fields
                            + ". Correct that class",
                    e);
        }
    }

    private JsonNode resultFor(@Nullable Object old) {
        try {
            Object result = function.apply(old);
            return result == null ? NullNode.getInstance() : new POJONode(result);
        } catch (Exception | AssertionError | LinkageError | StackOverflowError e) {
            throw new UnstorableException("the function for " + subject + " throws " + e + ". Correct it", e);
        }
    }
}
