package io.jangada.objects.json;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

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

    private final Map<String, Part> parts = new TreeMap<>();
    private final String name;
    private final ObjectFactory factory;
    private final boolean isRecord;

    /** The names such as {@code Order.note} whose stored values are dropped. */
    private final Set<String> discarded;

    private boolean mutable;

    FieldsBinding(String name, Class<?> type, ObjectFactory factory, Set<String> discarded) {
        super(type);
        this.name = name;
        this.factory = factory;
        this.isRecord = type.isRecord();
        this.discarded = discarded;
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
                order = ContainerKind.sortingOf(initial);
            }
        }
        mutable |= !isFinal;
        Part other = parts.put(
                stored, new Part(stored, "." + field.getName(), parts.size(), field, binding, refilled, order));
        if (other != null) {
            throw UnstorableException.sameName(other.field, field);
        }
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

    /** Returns whether an absent field can get another value than an empty one. */
    boolean hasInitializers() {
        return factory.initializes;
    }

    UnstorableException unknownField(String field, String problem) {
        return new UnstorableException(problem + name + "." + field + ", which this release does not know. Upgrade all"
                + " members. If you have removed the field, pass its name to discardFields on the builder");
    }

    @Override
    void write(Object value, @Nullable JsonNode previous, BindingScope out) throws IOException {
        if (value.getClass() != type) {
            throw new UnstorableException("it holds a " + value.getClass().getName() + ", which would be restored as a "
                    + name + ". Declare " + type.getSimpleName() + " sealed, with its subclasses");
        } else if (mutable) {
            out.claim(value);
        }
        out.json().writeStartObject();
        for (Part part : parts.values()) {
            Object content = get(part.field, value);
            out.json().writeFieldName(part.name);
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
                out.writePart(part.binding, content, previous == null ? null : previous.get(part.name), part.step);
            }
        }
        out.writeUnknown(this, value, previous);
        out.json().writeEndObject();
    }

    @Override
    Object read(JsonNode json, BindingScope in) {
        require(json.isObject());
        Map<String, JsonNode> unknown = new LinkedHashMap<>();
        for (Iterator<String> fields = json.fieldNames(); fields.hasNext(); ) {
            String field = fields.next();
            if (!parts.containsKey(field) && !discarded.contains(name + "." + field)) {
                if (in.use == BindingScope.Use.COMMAND && !BindingScope.isEmpty(json.get(field))) {
                    throw unknownField(field, "it has a value in ");
                }
                unknown.put(field, json.get(field));
            }
        }
        Object value = isRecord ? newRecord(json, in) : newObject(json, in);
        in.loaded(this, value, json, unknown);
        return value;
    }

    /**
     * Restores plain fields, then collections in their declared order, then views, because these refer to the others.
     */
    private Object newObject(JsonNode json, BindingScope in) {
        Object object = factory.initial();
        List<Part> refills = new ArrayList<>();
        List<Runnable> views = new ArrayList<>();
        List<Object> refilledItems = new ArrayList<>();
        for (Part part : parts.values()) {
            JsonNode stored = json.get(part.name);
            if (stored == null && factory.initializes && in.use != BindingScope.Use.COMMAND) {
                continue;
            } else if (stored != null && !stored.isNull() && part.refilled != null) {
                refills.add(part);
                continue;
            }
            Object value = stored == null ? part.binding.empty() : in.readPart(part.binding, stored, part.step);
            Object initial = Modifier.isFinal(part.field.getModifiers()) ? get(part.field, object) : null;
            if (part.binding instanceof OfTable || (initial != null && isSame(part.binding, initial, value))) {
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
        refills.sort(Comparator.comparingInt(Part::position));
        for (Part part : refills) {
            try {
                Object container = requireNonNull(get(part.field, object));
                refilledItems.addAll(((ContainerBinding) part.binding).refill(container, json.get(part.name), in));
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
        for (Part part : parts.values()) {
            JsonNode stored = json.get(part.name);
            if (initial != null && (stored == null || part.binding instanceof OfTable)) {
                components[part.position] = get(part.field, initial);
            } else {
                components[part.position] =
                        stored == null ? part.binding.empty() : in.readPart(part.binding, stored, part.step);
            }
        }
        Object record = factory.create(components);
        for (Part part : parts.values()) {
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
