package io.jangada.objects.json;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A record or class, stored as a JSON object with its fields in the order of their names.
 *
 * <p>Java 26 warns if reflection writes a final field. So a final collection is refilled, and another final field is
 * written only if its value differs from the initial one.
 */
final class FieldsBinding extends Binding {
    /**
     * @param refilled the class of the collection that the initializer of this final field creates, or null
     * @param order the {@linkplain ContainerKind#sortingOf sorting} of that collection
     */
    private record Part(
            String name,
            String step,
            int position,
            Field field,
            Binding binding,
            @Nullable Class<?> refilled,
            @Nullable Class<?> order) {}

    private static final Comparator<Part> BY_POSITION = Comparator.comparingInt(Part::position);

    final String name;

    /** The highest sealed type above this class, or the class itself. */
    final Class<?> family;

    /** The stored names of the superclasses. */
    final List<String> superclasses = new ArrayList<>();

    private final Map<String, Part> parts = new TreeMap<>();

    /** The values of {@link #parts}, which are slow to iterate. */
    private Part[] inOrder = {};

    private final ObjectFactory factory;
    private final boolean isRecord;
    private boolean mutable;

    FieldsBinding(String name, Class<?> type, ObjectFactory factory) {
        super(type);
        this.name = name;
        this.factory = factory;
        this.isRecord = type.isRecord();
        this.family = familyOf(type);
    }

    private static Class<?> familyOf(Class<?> type) {
        return Stream.<Class<?>>concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                .filter(Class::isSealed)
                .findFirst()
                .<Class<?>>map(FieldsBinding::familyOf)
                .orElse(type);
    }

    /** Adds a field. Those of a record come in the order of its constructor. */
    void add(String stored, Field field, Binding binding) {
        boolean isFinal = Modifier.isFinal(field.getModifiers());
        Class<?> refilled = null;
        Class<?> order = null;
        if (isFinal && !isRecord && factory.initializes && binding instanceof ContainerBinding) {
            Object initial = get(field, factory.initial());
            // A collection that two instances share belongs to a static field.
            if (initial != null && ContainerBinding.isRefillable(initial) && initial != get(field, factory.initial())) {
                refilled = initial.getClass();
                ContainerBinding.requireOnlyItems(refilled);
                order = ContainerKind.sortingOf(initial);
            }
        }
        mutable |= !isFinal;
        Part other = parts.put(
                stored, new Part(stored, "." + field.getName(), parts.size(), field, binding, refilled, order));
        if (other != null) {
            throw UnstorableException.sameName(other.field, field);
        }
        inOrder = parts.values().toArray(Part[]::new);
    }

    static @Nullable Object get(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new UnstorableException("Java does not allow reading " + field + ". Open its package", e);
        }
    }

    private static void set(Field field, Object owner, @Nullable Object value) {
        try {
            field.set(owner, value);
        } catch (IllegalAccessException e) {
            throw new UnstorableException("Java does not allow writing " + field + ". Remove final", e);
        }
    }

    @Override
    JsonNode describe(Description schema) {
        // The order of its components is a part of a key.
        return schema.add(
                this,
                name,
                "class",
                members -> parts.values().stream()
                        .sorted(BY_POSITION)
                        .forEach(part -> members.set(part.name, part.binding.describe(schema))));
    }

    /** Returns the fields of a new instance, or none if no constructor without parameters sets them. */
    ObjectNode initialValues() {
        return factory.initializes
                ? (ObjectNode) jsonOf(this, factory.initial(), name)
                : BindingScope.TREES.createObjectNode();
    }

    /** Returns the JSON of a value for a field, or null if this class lacks the field. */
    @Nullable
    JsonNode jsonFor(String field, @Nullable Object value) {
        Part part = parts.get(field);
        if (part != null && value == null && part.binding.type.isPrimitive()) {
            throw new UnstorableException(name + "." + field + " cannot be null. Pass a " + part.binding.type);
        }
        return part == null ? null : jsonOf(part.binding, value, name + "." + field);
    }

    private static JsonNode jsonOf(Binding binding, @Nullable Object value, String path) {
        return BindingScope.parse(
                new BindingScope(BindingScope.Use.ROW).write(binding, value, path, BindingScope.MAX_ROW_BYTES), 0);
    }

    UnstorableException unknownField(String field, String problem) {
        return new UnstorableException(
                problem + name + "." + field + ", which this release does not know. Use the release that has it");
    }

    @Override
    void write(Object value, BindingScope out) {
        if (value.getClass() != type) {
            throw new UnstorableException("it holds a " + value.getClass().getName() + ", which would be restored as a "
                    + name + ". Declare " + type.getSimpleName() + " sealed, with its subclasses");
        } else if (mutable) {
            out.claim(value);
        }
        out.json().writeStartObject();
        for (Part part : inOrder) {
            out.json().writeName(part.name);
            if (part.binding instanceof OfTable table) {
                table.write(value, out);
                continue;
            }
            Object content = get(part.field, value);
            if (content != null && part.refilled != null && ContainerKind.sortingOf(content) != part.order) {
                throw new UnstorableException("each copy would have the order that the constructor without"
                                + " parameters sets. Remove final (in Kotlin, use var), or use the same class and"
                                + " comparator")
                        .in(part.step);
            } else if (content != null && content.getClass() == part.refilled) {
                try {
                    ((ContainerBinding) part.binding).write(content, true, out);
                } catch (UnstorableException e) {
                    throw e.in(part.step);
                }
            } else {
                out.writePart(part.binding, content, part.step);
            }
        }
        out.writeUnknown(this, value);
        out.json().writeEndObject();
    }

    @Override
    Object read(JsonNode json, BindingScope in) {
        require(json.isObject());
        int known = 0;
        for (Part part : inOrder) {
            known += json.has(part.name) ? 1 : 0;
        }
        Map<String, JsonNode> unknown = known == json.size() ? Map.of() : unknownIn(json, in);
        Object value = isRecord ? newRecord(json, in) : newObject(json, in);
        in.loaded(this, value, unknown);
        return value;
    }

    private Map<String, JsonNode> unknownIn(JsonNode json, BindingScope in) {
        Map<String, JsonNode> unknown = new LinkedHashMap<>();
        for (String field : json.propertyNames()) {
            if (!parts.containsKey(field)) {
                if (in.use == BindingScope.Use.COMMAND && !BindingScope.isEmpty(json.get(field))) {
                    throw unknownField(field, "it has a value in ");
                }
                String other = parts.keySet().stream()
                        .filter(each -> !json.has(each))
                        .findFirst()
                        .orElse(null);
                if (in.use == BindingScope.Use.MIGRATION) {
                    throw UnstorableException.advising(Advice.lacking(name + "." + field, other));
                } else if (in.use == BindingScope.Use.RESULT && in.defaults == null && other != null) {
                    // No schema covers a result, and a renamed field would read as empty.
                    throw unknownField(field, "it lacks " + name + "." + other + ", and has ");
                }
                unknown.put(field, json.get(field));
            }
        }
        return unknown;
    }

    /** A table has no default. If the JSON lacks it, it has the rows that the constructor puts. */
    private @Nullable JsonNode stored(Part part, JsonNode json, BindingScope in) {
        return part.binding instanceof OfTable ? json.get(part.name) : in.fieldOf(this, json, part.name);
    }

    private @Nullable Object valueOf(Part part, @Nullable JsonNode stored, BindingScope in) {
        try {
            return stored == null ? part.binding.empty() : in.readPart(part.binding, stored, part.step);
        } catch (UnstorableException e) {
            throw in.use == BindingScope.Use.MIGRATION && stored != null && !stored.isPojo()
                    ? e.orAdvise(Advice.convert(name + "." + part.name, stored))
                    : e;
        }
    }

    /**
     * Restores plain fields, then collections in their declared order, then views, because these refer to the others.
     */
    private Object newObject(JsonNode json, BindingScope in) {
        Object object = factory.initial();
        List<Part> refills = new ArrayList<>();
        List<Runnable> views = new ArrayList<>();
        List<Object> refilledItems = new ArrayList<>();
        for (Part part : inOrder) {
            JsonNode stored = stored(part, json, in);
            if (stored == null && factory.initializes && in.use != BindingScope.Use.COMMAND) {
                continue;
            } else if (stored != null && !stored.isNull() && part.refilled != null) {
                refills.add(part);
                continue;
            }
            Object value = valueOf(part, stored, in);
            if (part.binding instanceof OfTable) {
                continue;
            }
            Object initial = Modifier.isFinal(part.field.getModifiers()) ? get(part.field, object) : null;
            if (initial != null && isSame(part.binding, initial, value)) {
                continue;
            } else if (isReadOnly(initial) && isReadOnly(value)) {
                views.add(() -> {
                    if (!((ContainerBinding) part.binding)
                            .shows(requireNonNull(initial), requireNonNull(value), refilledItems)) {
                        set(part.field, object, value);
                    }
                });
            } else if (value != null || get(part.field, object) != null) {
                set(part.field, object, value);
            }
        }
        refills.sort(BY_POSITION);
        for (Part part : refills) {
            try {
                Object container = requireNonNull(get(part.field, object));
                JsonNode stored = requireNonNull(stored(part, json, in));
                refilledItems.addAll(((ContainerBinding) part.binding).refill(container, stored, in));
            } catch (UnstorableException e) {
                throw e.in(part.step);
            }
        }
        views.forEach(Runnable::run);
        return object;
    }

    private static boolean isSame(Binding binding, Object initial, @Nullable Object stored) {
        return initial == stored || (isValue(binding) && initial.equals(stored));
    }

    private static boolean isReadOnly(@Nullable Object value) {
        return (value instanceof Collection || value instanceof Map) && !ContainerBinding.isRefillable(value);
    }

    static boolean isValue(Binding binding) {
        return binding instanceof OfScalar || binding instanceof OfEnum;
    }

    private Object newRecord(JsonNode json, BindingScope in) {
        Object initial = factory.initializes ? factory.initial() : null;
        @Nullable Object[] components = new Object[parts.size()];
        for (Part part : inOrder) {
            JsonNode stored = stored(part, json, in);
            if (initial != null && (stored == null || part.binding instanceof OfTable)) {
                components[part.position] = get(part.field, initial);
            } else {
                components[part.position] = valueOf(part, stored, in);
            }
        }
        Object record = factory.create(components);
        for (Part part : inOrder) {
            Object stored = components[part.position];
            if (stored != null
                    && isValue(part.binding)
                    && json.has(part.name)
                    && !stored.equals(get(part.field, record))) {
                throw new UnstorableException(
                                "the constructor changes the stored value. Compute it in a factory method")
                        .in(part.step);
            }
        }
        return record;
    }
}
