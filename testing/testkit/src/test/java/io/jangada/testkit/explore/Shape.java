package io.jangada.testkit.explore;

import io.jangada.core.RaftStatus;
import io.jangada.core.event.Effects;
import io.jangada.core.harness.CoreGroup;
import io.jangada.core.log.LongQueue;
import io.jangada.testkit.check.Slot;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** How {@link StateCodec} stores the objects of one class. */
final class Shape {
    /** Statistics that no decision reads. They would make equal states differ, so they are 0 in each copy. */
    private static final Set<String> OMITTED =
            Set.of("TermGate.ignored", "CoreNode.installs", "CoreNode.latestWriteFrom");

    private static final Set<String> IMMUTABLE_PACKAGES = Set.of(
            "io.jangada.core.config", "io.jangada.core.message", "io.jangada.core.model", "io.jangada.core.step");

    /** The ways to store an object. */
    enum Form {
        /** No part of the state: all copies share one instance. */
        SHARED,
        /** Equal only to itself. */
        CONSTANT,
        LONG,
        INTEGER,
        STRING,
        BYTES,
        LONGS,
        LONG_QUEUE,
        OBJECTS,
        BITS,
        STREAM,
        ARRAY_LIST,
        ARRAY_DEQUE,
        HASH_SET,
        TREE_SET,
        FIXED_LIST,
        FIXED_SET,
        HASH_MAP,
        LINKED_MAP,
        TREE_MAP,
        FIXED_MAP,
        /** A record or a lambda, whose fields only the constructor can set. */
        CONSTRUCTED,
        FIELDS
    }

    private static final Map<Class<?>, Form> FORMS = Map.ofEntries(
            Map.entry(CoreGroup.class, Form.SHARED),
            // The core replaces its effects at the start of each step.
            Map.entry(Effects.class, Form.SHARED),
            // With the timing of an explored group, the random numbers change no decision.
            Map.entry(SplittableRandom.class, Form.SHARED),
            Map.entry(Long.class, Form.LONG),
            Map.entry(Integer.class, Form.INTEGER),
            Map.entry(String.class, Form.STRING),
            Map.entry(Boolean.class, Form.CONSTANT),
            Map.entry(byte[].class, Form.BYTES),
            Map.entry(long[].class, Form.LONGS),
            Map.entry(LongQueue.class, Form.LONG_QUEUE),
            Map.entry(BitSet.class, Form.BITS),
            Map.entry(ByteArrayOutputStream.class, Form.STREAM),
            Map.entry(ArrayList.class, Form.ARRAY_LIST),
            Map.entry(ArrayDeque.class, Form.ARRAY_DEQUE),
            Map.entry(HashSet.class, Form.HASH_SET),
            Map.entry(TreeSet.class, Form.TREE_SET),
            Map.entry(HashMap.class, Form.HASH_MAP),
            Map.entry(LinkedHashMap.class, Form.LINKED_MAP),
            Map.entry(TreeMap.class, Form.TREE_MAP),
            // Both have the same order, and an empty EnumMap does not show the class of its keys.
            Map.entry(EnumMap.class, Form.TREE_MAP));

    private static final Object UNSAFE = unsafe();

    final int number;
    final Class<?> type;
    final Form form;
    /** True if the objects never change, so that all states can share them. */
    final boolean immutable;

    final Field[] fields;
    final Class<?>[] fieldTypes;
    /** The first object that the codec has met. */
    final Object sample;

    private @Nullable Constructor<?> constructor;
    private @Nullable Method allocator;

    /** The objects of this class in the current graph, in the order of their first visit. */
    private Object[] visited = new Object[8];

    private int visitedCount;
    private int graph;

    Shape(int number, Object sample) {
        this.number = number;
        this.sample = sample;
        this.type = sample.getClass();
        this.fields =
                type.getName().startsWith("io.jangada.") && !(sample instanceof Enum) ? fieldsOf(type) : new Field[0];
        this.fieldTypes = Arrays.stream(fields).map(Field::getType).toArray(Class<?>[]::new);
        this.form = formOf(sample);
        this.immutable = form == Form.STRING
                || type == RaftStatus.class
                || type == Slot.class
                || ((form == Form.FIELDS || form == Form.CONSTRUCTED)
                        && IMMUTABLE_PACKAGES.contains(type.getPackageName()));
    }

    private Form formOf(Object object) {
        Form known = FORMS.get(type);
        if (known != null) {
            return known;
        } else if (object instanceof Enum || (type.isHidden() && fields.length == 0)) {
            return Form.CONSTANT;
        } else if (object instanceof Object[]) {
            return Form.OBJECTS;
        } else if (type.getName().startsWith("io.jangada.")) {
            return type.isRecord() || type.isHidden() ? Form.CONSTRUCTED : Form.FIELDS;
        } else if (type.getName().matches(".*(Immutable|Unmodifiable|Empty|SubList).*")) {
            if (object instanceof Collection) {
                return object instanceof Set ? Form.FIXED_SET : Form.FIXED_LIST;
            }
            return Form.FIXED_MAP;
        }
        throw new Unsupported("a state contains a " + type.getName() + "; add a form for that class to Shape");
    }

    private static Field[] fieldsOf(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> owner = type; owner != Object.class && owner != Record.class; owner = owner.getSuperclass()) {
            for (Field field : owner.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())
                        && !OMITTED.contains(owner.getSimpleName() + "." + field.getName())) {
                    field.setAccessible(true);
                    fields.add(field);
                }
            }
        }
        return fields.toArray(Field[]::new);
    }

    /** Returns whether copies of both classes have the same class. They must then be stored in the same bytes. */
    boolean isStoredLike(Shape other) {
        return form == other.form
                && (form == Form.FIXED_LIST
                        || form == Form.FIXED_SET
                        || form == Form.FIXED_MAP
                        || form == Form.TREE_MAP);
    }

    /** Returns the position of an object among those of its class in this graph; -1 if it is not among them. */
    int positionOf(Object object, int inGraph) {
        int count = graph == inGraph ? visitedCount : 0;
        for (int i = 0; i < count; i++) {
            if (visited[i] == object) {
                return i;
            }
        }
        return -1;
    }

    <T> T visit(T object, int inGraph) {
        if (graph != inGraph) {
            graph = inGraph;
            visitedCount = 0;
        }
        if (visitedCount == visited.length) {
            visited = Arrays.copyOf(visited, 2 * visitedCount);
        }
        visited[visitedCount++] = object;
        return object;
    }

    Object visitedAt(int position) {
        return visited[position];
    }

    Object construct(@Nullable Object[] arguments) throws ReflectiveOperationException {
        if (constructor == null) {
            constructor = type.getDeclaredConstructor(fieldTypes);
            constructor.setAccessible(true);
        }
        return constructor.newInstance(arguments);
    }

    /** Returns an object whose constructor has not run. */
    Object allocate() throws ReflectiveOperationException {
        if (allocator == null) {
            allocator = UNSAFE.getClass().getMethod("allocateInstance", Class.class);
        }
        return allocator.invoke(UNSAFE, type);
    }

    private static Object unsafe() {
        try {
            Field instance = Class.forName("sun.misc.Unsafe").getDeclaredField("theUnsafe");
            instance.setAccessible(true);
            return instance.get(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("the explorer needs the module jdk.unsupported", e);
        }
    }

    /** Thrown if a state contains something that the codec cannot store exactly. */
    static final class Unsupported extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Unsupported(String message) {
            super(message);
        }
    }
}
