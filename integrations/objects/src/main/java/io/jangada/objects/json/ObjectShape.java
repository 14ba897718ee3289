package io.jangada.objects.json;

import com.fasterxml.jackson.core.io.SerializedString;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A record or class, stored as a JSON object with all its fields in the order of their names. */
final class ObjectShape extends ValueShape {
    private record Part(SerializedString name, String line, int position, Field field, ValueShape shape) {
        @Nullable
        Object get(Object owner) {
            try {
                return field.get(owner);
            } catch (IllegalAccessException e) {
                throw new UnstorableException("Java does not allow reading it", e);
            }
        }

        void set(Object owner, @Nullable Object value) {
            try {
                field.set(owner, value);
            } catch (IllegalAccessException e) {
                throw new UnstorableException("Java does not allow writing " + field + ". Remove final", e);
            }
        }

        String step() {
            return "." + field.getName();
        }
    }

    private static final Object ABSENT = new Object();

    private final Map<String, Part> parts = new TreeMap<>();
    private final ObjectFactory factory;
    private final boolean isRecord;
    private final boolean hasEquals;

    ObjectShape(String name, Class<?> type, ObjectFactory factory) throws NoSuchMethodException {
        super(name, type);
        this.factory = factory;
        this.isRecord = type.isRecord();
        this.hasEquals = type.getMethod("equals", Object.class).getDeclaringClass() != Object.class;
    }

    /** Adds a field. Those of a record come in the order of its constructor. */
    void add(String stored, Field field, ValueShape shape) {
        String line = name + "." + stored + ": " + shape.name;
        Part other = parts.put(stored, new Part(new SerializedString(stored), line, parts.size(), field, shape));
        if (other != null) {
            throw SchemaWalk.sameName(other.field, field);
        }
    }

    @Override
    void write(Object value, JsonOut out) throws IOException {
        if (value.getClass() != type) {
            throw new UnstorableException("it holds a " + value.getClass().getName() + ". Store a " + name);
        }
        out.identities += hasEquals || factory.isSingleton ? 0 : 1;
        out.json.writeStartObject();
        for (Part part : parts.values()) {
            try {
                Object content = part.get(value);
                if (out.schema.test(part.line) && !(out.mode == JsonOut.Mode.COMMAND && part.shape.isEmpty(content))) {
                    out.json.writeFieldName(part.name);
                    out.write(part.shape, content);
                }
                out.identities += Modifier.isFinal(part.field.getModifiers()) || !out.schema.test(part.line) ? 0 : 1;
                out.separations += out.schema.test(part.line) ? 0 : 1;
            } catch (UnstorableException e) {
                throw e.in(part.step());
            }
        }
        out.json.writeEndObject();
    }

    @Override
    Object read(JsonIn in) throws IOException {
        in.require(in.json.isExpectedStartObjectToken());
        @Nullable Object[] values = new Object[parts.size()];
        Arrays.fill(values, ABSENT);
        for (String stored = in.json.nextFieldName(); stored != null; stored = in.json.nextFieldName()) {
            Part part = parts.get(stored);
            in.json.nextToken();
            if (part != null && in.schema.test(part.line)) {
                try {
                    values[part.position] = in.read(part.shape);
                } catch (UnstorableException e) {
                    throw e.in(part.step());
                }
            } else if (in.mode == JsonOut.Mode.RESULT) {
                in.json.skipChildren();
            } else {
                throw UnstorableException.unknown("the field " + name + "." + stored);
            }
        }
        return isRecord ? newRecord(values, in) : newObject(values, in.mode);
    }

    private Object newObject(@Nullable Object[] values, JsonOut.Mode mode) {
        Object object = factory.initial();
        for (Part part : parts.values()) {
            if (factory.isSingleton) {
                break;
            } else if (values[part.position] != ABSENT) {
                part.set(object, values[part.position]);
            } else if (!factory.initializes || mode == JsonOut.Mode.COMMAND) {
                part.set(object, part.shape.empty());
            }
        }
        return object;
    }

    private Object newRecord(@Nullable Object[] values, JsonIn in) {
        @Nullable Object[] components = values.clone();
        Object initial = factory.initializes ? factory.initial() : null;
        for (Part part : parts.values()) {
            if (values[part.position] == ABSENT) {
                components[part.position] = initial == null ? part.shape.empty() : part.get(initial);
            }
        }
        Object record = factory.create(components);
        for (Part part : parts.values()) {
            Object stored = values[part.position];
            Object kept = part.get(record);
            if (stored != ABSENT && !Objects.deepEquals(kept, stored)) {
                throw new UnstorableException(
                                "the constructor changes the stored value. Compute it in a factory method")
                        .in(part.step());
            } else if (in.mode != JsonOut.Mode.RESULT
                    && kept != stored
                    && (kept instanceof Map || kept instanceof Set)
                    && ContainerKind.of(kept) == null) {
                throw ContainerShape.refusal(kept.getClass()).in(part.step());
            } else if (kept != stored && stored != ABSENT && kept != null && part.shape.isNumbered()) {
                in.replace(stored, kept);
            }
        }
        return record;
    }

    @Override
    boolean isNumbered() {
        return true;
    }

    @Override
    void describe(SchemaWalk schema) {
        schema.claimName(this);
        schema.lines.add("class " + name);
        for (Part part : parts.values()) {
            schema.lines.add(part.line);
            schema.visit(part.shape, part.step());
        }
        if (schema.inState) {
            schema.stateClasses.add(this);
            Stream.of(type.getDeclaredFields()).forEach(this::refuseStaticVariable);
            if (factory.initializes) {
                // The initializers show the classes of the collections before any command runs.
                Set<Object> unused = JsonOut.mutableParts(this, factory.initial());
            }
        }
    }

    void requireAddableTo(Set<String> earlier) {
        for (Part added : parts.values()) {
            if (earlier.contains(added.line) || !earlier.contains("class " + name)) {
                continue;
            }
            if (!isRecord
                    && !factory.initializes
                    && added.shape instanceof ContainerShape open
                    && open.hasOpenOrder()) {
                throw new UnstorableException("old objects lack this collection, and its order is unknown. Add a "
                                + "constructor without parameters")
                        .in(name + added.step());
            } else if (factory.initializes && !Arrays.equals(initialBytes(added), initialBytes(added))) {
                throw new UnstorableException("its initial value would differ on each member. Set it in a command")
                        .in(name + added.step());
            } else if (factory.initializes && sharesWithStoredField(added, earlier)) {
                throw new UnstorableException(
                                "its initial value refers to an older field, which a restore replaces. Set it"
                                        + " in a command")
                        .in(name + added.step());
            }
        }
    }

    private byte[] initialBytes(Part part) {
        return JsonOut.write(
                part.shape, part.get(factory.initial()), JsonOut.Mode.STATE, JsonOut.ALL, Integer.MAX_VALUE);
    }

    private boolean sharesWithStoredField(Part added, Set<String> earlier) {
        Object fresh = factory.initial();
        Set<Object> own = JsonOut.mutableParts(added.shape, added.get(fresh));
        return parts.values().stream()
                .filter(part -> earlier.contains(part.line))
                .flatMap(part -> JsonOut.mutableParts(part.shape, part.get(fresh)).stream())
                .anyMatch(own::contains);
    }

    /** The properties of a Kotlin {@code object} are static too. */
    private void refuseStaticVariable(Field field) {
        Class<?> content = field.getType();
        boolean isValue = content == type || content.isEnum() || ScalarShape.of(content) != null;
        boolean varies = Modifier.isFinal(field.getModifiers())
                ? content == AtomicLong.class || content == AtomicInteger.class || (factory.isSingleton && !isValue)
                : content.isPrimitive() || factory.isSingleton;
        if (varies && Modifier.isStatic(field.getModifiers()) && !field.isSynthetic()) {
            throw new UnstorableException(
                            "a static variable is not replicated. Make it a constant, or a field of the state")
                    .in("." + field.getName());
        }
    }
}
