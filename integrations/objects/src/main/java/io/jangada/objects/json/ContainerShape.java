package io.jangada.objects.json;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A collection, map or {@code Optional}, stored as {@code ["KIND", items...]} in the order of its iteration. */
final class ContainerShape extends ValueShape {
    /** The shape of the elements, or those of the keys and values. */
    private final List<ValueShape> parts;

    private final ContainerKind usual;

    ContainerShape(String name, Class<?> type, List<ValueShape> parts) {
        super(name, type);
        this.parts = parts;
        this.usual =
                Stream.of(ContainerKind.values()).filter(this::fits).findFirst().orElseThrow(() -> refusal(type));
    }

    private boolean fits(ContainerKind kind) {
        return type.isAssignableFrom(kind.type);
    }

    static UnstorableException refusal(Class<?> container) {
        return new UnstorableException("this " + container.getName() + " can have another order or behaviour on another"
                + " member. Use ArrayList, ArrayDeque, TreeMap, TreeSet, LinkedHashMap or LinkedHashSet, without a"
                + " comparator or access order. For another order, make the keys Comparable");
    }

    private ContainerKind kindOf(Object value, JsonOut.Mode mode) {
        ContainerKind exact = ContainerKind.of(value);
        boolean lacksEnum = (exact == ContainerKind.ENUM_SET || exact == ContainerKind.ENUM_MAP)
                && !parts.get(0).type.isEnum()
                && ContainerKind.itemsOf(value).isEmpty();
        if (exact != null && !lacksEnum) {
            return exact;
        }
        // A message fixes the order of its sender, so all members get the same one.
        ContainerKind tree = ContainerKind.treeFor(value);
        boolean compares = tree == null && ContainerKind.hasComparator(value);
        ContainerKind similar = Objects.requireNonNullElse(tree, value instanceof Set ? ContainerKind.SET : usual);
        if (mode == JsonOut.Mode.STATE
                || !fits(similar)
                || (compares && (mode == JsonOut.Mode.COMMAND || value instanceof Queue))) {
            throw refusal(value.getClass());
        }
        return similar;
    }

    @Override
    void write(Object value, JsonOut out) throws IOException {
        ContainerKind kind = kindOf(value, out.mode);
        out.identities += kind.isMutable() ? 1 : 0;
        out.json.writeStartArray();
        out.writeString(kind.name());
        int position = 0;
        Object key = null;
        for (Object item : ContainerKind.itemsOf(value)) {
            try {
                long identities = out.identities;
                boolean isKey = position % parts.size() == 0;
                key = isKey ? item : key;
                out.write(parts.get(position % parts.size()), item);
                if (isKey && out.identities != identities && isLost(item, value)) {
                    throw changedKey();
                }
            } catch (UnstorableException e) {
                boolean named = parts.size() == 2 && parts.get(0) instanceof ScalarShape;
                throw e.in("[" + (named ? key : position / parts.size()) + "]");
            }
            position++;
        }
        out.json.writeEndArray();
    }

    private static boolean isLost(@Nullable Object key, Object container) {
        return container instanceof Map<?, ?> map
                ? !map.containsKey(key)
                : container instanceof Set<?> set && !set.contains(key);
    }

    private static UnstorableException changedKey() {
        return new UnstorableException("a key, or its order or equality, has changed after it was added. Use"
                + " immutable keys, and keep their compareTo, equals and the order of enum values");
    }

    @Override
    Object read(JsonIn in) throws IOException {
        ContainerKind kind = ContainerKind.valueOf(in.readTag());
        List<?> items = in.readItems(parts);
        in.require(fits(kind));
        Object value = kind.create(items, parts.get(0).type);
        Iterator<?> restored = ContainerKind.itemsOf(value).iterator();
        for (Object item : items) {
            if (!restored.hasNext() || (restored.next() != item && in.mode != JsonOut.Mode.RESULT)) {
                throw changedKey();
            }
        }
        return value;
    }

    @Override
    boolean isNumbered() {
        return true;
    }

    @Override
    @Nullable
    Object empty() {
        return usual == ContainerKind.ENTRY ? null : usual.create(List.of(), parts.get(0).type);
    }

    @Override
    boolean isEmpty(@Nullable Object value) {
        if (value == null || !ContainerKind.itemsOf(value).isEmpty()) {
            return false;
        }
        ContainerKind kind = kindOf(value, JsonOut.Mode.COMMAND);
        return kind == usual || !kind.isMutable();
    }

    @Override
    void describe(SchemaWalk schema) {
        if (schema.inState && (type == HashMap.class || type == HashSet.class)) {
            throw refusal(type);
        }
        parts.forEach(part -> schema.visit(part, "[]"));
    }

    /** Returns whether the declared type leaves the order of the elements open. */
    boolean hasOpenOrder() {
        return fits(ContainerKind.TREE_SET) || fits(ContainerKind.TREE_MAP) || fits(ContainerKind.HEAP);
    }
}
