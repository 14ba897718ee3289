package io.jangada.testkit.explore;

import io.jangada.core.harness.CoreGroup;
import io.jangada.core.log.LongQueue;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Numbers graphs of objects by their content, and creates a copy from a number.
 *
 * <p>The codec finds all fields by reflection, so a new field is part of the state without a change here. The same
 * bytes serve as the identity and as the source of copies. Times are rounded up to the next step of the clock, which is
 * the first moment at which a node can see them pass.
 */
final class StateCodec {
    // The first number of an object. Higher numbers are those of shapes.
    private static final int NULL = 0;
    private static final int VALUE = 1;
    private static final int VISITED = 2;
    private static final int FIRST_SHAPE = 3;

    private static final long TIME_RANGE_NANOS = 10_000 * CoreGroup.EXPLORED_STEP_NANOS;
    private static final Method PUT = putMethod();

    private final IdentityHashMap<Class<?>, Shape> shapeOfClass = new IdentityHashMap<>();
    private final List<Shape> shapes = new ArrayList<>();

    private final Dictionary graphs = new Dictionary();
    private final Varints buffer = new Varints();
    private int graph;

    private final Dictionary valueContents = new Dictionary();
    private final List<Object> values = new ArrayList<>();
    private final IdentityHashMap<Object, Integer> numberOfValue = new IdentityHashMap<>();
    /** The number of immutable objects that contain the object being written. */
    private int valueDepth;

    /** Returns the number of the current content of this object and of all that it refers to. */
    int numberOf(Object root) {
        graph++;
        buffer.clear();
        try {
            write(root, buffer);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read a state", e);
        }
        return graphs.numberOf(buffer);
    }

    /** Returns a new object with the content that has this number. */
    <T> T copy(int number, Class<T> type) {
        graph++;
        graphs.load(number, buffer);
        try {
            return type.cast(Objects.requireNonNull(read()));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create a state", e);
        }
    }

    /** Returns the number of distinct contents. They are numbered from 0. */
    int size() {
        return graphs.size();
    }

    // Writing

    private void write(@Nullable Object object, Varints out) throws ReflectiveOperationException {
        if (object == null) {
            out.write(NULL);
            return;
        }
        Shape shape = shapeOf(object);
        if (shape.immutable || shape.form == Shape.Form.CONSTANT) {
            int number = valueNumber(object, shape);
            out.write(VALUE);
            out.write(number);
            return;
        }
        if (valueDepth == 0 && hasIdentity(shape.form)) {
            int position = shape.positionOf(object, graph);
            if (position >= 0) {
                out.write(VISITED);
                out.write(shape.number);
                out.write(position);
                return;
            }
            shape.visit(object, graph);
        }
        writeContent(object, shape, out);
    }

    private static boolean hasIdentity(Shape.Form form) {
        return switch (form) {
            case SHARED, LONG, INTEGER, BYTES, FIXED_LIST, FIXED_SET, FIXED_MAP, CONSTRUCTED -> false;
            default -> true;
        };
    }

    private Shape shapeOf(Object object) {
        Shape shape = shapeOfClass.get(object.getClass());
        if (shape == null) {
            Shape created = new Shape(shapes.size(), object);
            shape = shapes.stream().filter(created::isStoredLike).findFirst().orElse(created);
            if (shape == created) {
                shapes.add(created);
            }
            shapeOfClass.put(object.getClass(), shape);
        }
        return shape;
    }

    private int valueNumber(Object value, Shape shape) throws ReflectiveOperationException {
        Integer known = numberOfValue.get(value);
        if (known != null) {
            return known;
        }
        Varints content = new Varints();
        valueDepth++;
        writeContent(value, shape, content);
        valueDepth--;
        int number = valueContents.numberOf(content);
        if (number == values.size()) {
            values.add(value);
            numberOfValue.put(value, number);
        }
        return number;
    }

    private void writeContent(Object object, Shape shape, Varints out) throws ReflectiveOperationException {
        if (valueDepth > 0 && object instanceof List) {
            // The class of a list in an immutable object makes no difference.
            out.write(VISITED);
        } else {
            out.write(FIRST_SHAPE + shape.number);
        }
        switch (shape.form) {
            case SHARED -> {}
            case CONSTANT -> out.write(values.size());
            case LONG -> writeLong((Long) object, out);
            case INTEGER -> out.write((Integer) object);
            case STRING -> ((String) object).chars().forEach(out::write);
            case BYTES -> writeBytes((byte[]) object, out);
            case STREAM -> writeBytes(((ByteArrayOutputStream) object).toByteArray(), out);
            case BITS -> writeBytes(((BitSet) object).toByteArray(), out);
            case LONGS -> writeLongs((long[]) object, out);
            case LONG_QUEUE -> writeQueue((LongQueue) object, out);
            case OBJECTS -> writeObjects((Object[]) object, out);
            case ARRAY_LIST, ARRAY_DEQUE, HASH_SET, TREE_SET, FIXED_LIST, FIXED_SET ->
                writeElements((Collection<?>) object, out);
            case HASH_MAP, LINKED_MAP, TREE_MAP, FIXED_MAP -> writeEntries((Map<?, ?>) object, out);
            case CONSTRUCTED, FIELDS -> writeFields(object, shape, out);
        }
    }

    private void writeLong(long value, Varints out) {
        long sinceStart = value - CoreGroup.EXPLORED_START_NANOS;
        if (sinceStart > -TIME_RANGE_NANOS && sinceStart < TIME_RANGE_NANOS) {
            if (valueDepth > 0) {
                throw new Shape.Unsupported("an immutable object contains a time, which a copy must round");
            }
            out.write(1);
            out.write(CoreGroup.roundUp(sinceStart) / CoreGroup.EXPLORED_STEP_NANOS);
        } else {
            // Adding 2 keeps the numbers 0 and 1 free for the marks.
            boolean marked = value < 0;
            if (marked) {
                out.write(0);
            }
            out.write(marked ? ~value : value + 2);
        }
    }

    private static void writeBytes(byte[] bytes, Varints out) {
        out.write(bytes.length);
        for (byte each : bytes) {
            out.write(each & 0xff);
        }
    }

    private void writeLongs(long[] array, Varints out) {
        int used = array.length;
        while (used > 0 && array[used - 1] == 0) {
            used--;
        }
        out.write(array.length);
        out.write(used);
        for (int i = 0; i < used; i++) {
            writeLong(array[i], out);
        }
    }

    private void writeQueue(LongQueue queue, Varints out) {
        out.write(queue.size());
        for (int i = 0; i < queue.size(); i++) {
            writeLong(queue.get(i), out);
        }
    }

    private void writeObjects(@Nullable Object[] array, Varints out) throws ReflectiveOperationException {
        int used = array.length;
        while (used > 0 && array[used - 1] == null) {
            used--;
        }
        out.write(array.length);
        out.write(used);
        for (int i = 0; i < used; i++) {
            write(array[i], out);
        }
    }

    private void writeElements(Collection<?> elements, Varints out) throws ReflectiveOperationException {
        if (elements instanceof SortedSet<?> sorted && sorted.comparator() != null) {
            throw new Shape.Unsupported("a state contains a set with a comparator");
        }
        out.write(elements.size());
        if (!elements.isEmpty()) {
            for (Object element : elements) {
                write(element, out);
            }
        }
    }

    private void writeEntries(Map<?, ?> map, Varints out) throws ReflectiveOperationException {
        if (map instanceof SortedMap<?, ?> sorted && sorted.comparator() != null) {
            throw new Shape.Unsupported("a state contains a map with a comparator");
        } else if (map instanceof LinkedHashMap) {
            out.write(hasAccessOrder(map) ? 1 : 0);
        }
        out.write(map.size());
        if (!map.isEmpty()) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                write(entry.getKey(), out);
                write(entry.getValue(), out);
            }
        }
    }

    /** The map has no method that reports its order, so this tries it on a clone. */
    private static boolean hasAccessOrder(Map<?, ?> map) throws ReflectiveOperationException {
        Map<?, ?> probe = (Map<?, ?>) ((LinkedHashMap<?, ?>) map).clone();
        probe.clear();
        for (String key : List.of("first", "second", "first")) {
            PUT.invoke(probe, key, key);
        }
        return probe.keySet().iterator().next().equals("second");
    }

    private static Method putMethod() {
        try {
            return Map.class.getMethod("put", Object.class, Object.class);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(e);
        }
    }

    private void writeFields(Object object, Shape shape, Varints out) throws ReflectiveOperationException {
        for (int i = 0; i < shape.fields.length; i++) {
            Field field = shape.fields[i];
            Class<?> type = shape.fieldTypes[i];
            if (type == long.class) {
                writeLong(field.getLong(object), out);
            } else if (type == boolean.class) {
                out.write(field.getBoolean(object) ? 1 : 0);
            } else if (type == int.class) {
                out.write(field.getInt(object));
            } else {
                write(field.get(object), out);
            }
        }
    }

    // Reading

    private @Nullable Object read() throws ReflectiveOperationException {
        int first = buffer.readInt();
        return switch (first) {
            case NULL -> null;
            case VALUE -> values.get(buffer.readInt());
            case VISITED -> shapes.get(buffer.readInt()).visitedAt(buffer.readInt());
            default -> readContent(shapes.get(first - FIRST_SHAPE));
        };
    }

    private Object readContent(Shape shape) throws ReflectiveOperationException {
        return switch (shape.form) {
            case SHARED -> shape.sample;
            case CONSTANT, STRING -> throw new IllegalStateException(shape.type + " is stored as a value");
            case LONG -> Long.valueOf(readLong());
            case INTEGER -> Integer.valueOf(buffer.readInt());
            case BYTES -> readBytes();
            case STREAM -> {
                ByteArrayOutputStream stream = new ByteArrayOutputStream();
                stream.writeBytes(readBytes());
                yield shape.visit(stream, graph);
            }
            case BITS -> shape.visit(BitSet.valueOf(readBytes()), graph);
            case LONGS -> readLongs(shape);
            case LONG_QUEUE -> readQueue(shape.visit(new LongQueue(), graph));
            case OBJECTS -> readObjects(shape);
            case ARRAY_LIST -> readElements(shape.visit(new ArrayList<>(), graph));
            case ARRAY_DEQUE -> readElements(shape.visit(new ArrayDeque<>(2), graph));
            case HASH_SET -> readElements(shape.visit(new HashSet<>(), graph));
            case TREE_SET -> readElements(shape.visit(new TreeSet<>(), graph));
            case FIXED_LIST -> List.copyOf(readElements(new ArrayList<>()));
            case FIXED_SET -> Collections.unmodifiableSet(readElements(new LinkedHashSet<>()));
            case HASH_MAP -> readEntries(shape.visit(new HashMap<>(), graph));
            case LINKED_MAP -> readEntries(shape.visit(new LinkedHashMap<>(16, 0.75f, buffer.read() == 1), graph));
            case TREE_MAP -> readEntries(shape.visit(new TreeMap<>(), graph));
            case FIXED_MAP -> Collections.unmodifiableMap(readEntries(new LinkedHashMap<>()));
            case CONSTRUCTED -> construct(shape);
            case FIELDS -> readFields(shape);
        };
    }

    private long readLong() {
        long first = buffer.read();
        if (first == 1) {
            return CoreGroup.EXPLORED_START_NANOS + buffer.read() * CoreGroup.EXPLORED_STEP_NANOS;
        }
        return first == 0 ? ~buffer.read() : first - 2;
    }

    private byte[] readBytes() {
        byte[] bytes = new byte[buffer.readInt()];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) buffer.read();
        }
        return bytes;
    }

    private long[] readLongs(Shape shape) {
        long[] array = shape.visit(new long[buffer.readInt()], graph);
        for (int i = 0, used = buffer.readInt(); i < used; i++) {
            array[i] = readLong();
        }
        return array;
    }

    private LongQueue readQueue(LongQueue queue) {
        for (int left = buffer.readInt(); left > 0; left--) {
            queue.add(readLong());
        }
        return queue;
    }

    private Object readObjects(Shape shape) throws ReflectiveOperationException {
        Object array = shape.visit(Array.newInstance(shape.type.getComponentType(), buffer.readInt()), graph);
        for (int i = 0, used = buffer.readInt(); i < used; i++) {
            Array.set(array, i, read());
        }
        return array;
    }

    private <C extends Collection<Object>> C readElements(C elements) throws ReflectiveOperationException {
        for (int left = buffer.readInt(); left > 0; left--) {
            elements.add(read());
        }
        return elements;
    }

    private Map<Object, Object> readEntries(Map<Object, Object> map) throws ReflectiveOperationException {
        for (int left = buffer.readInt(); left > 0; left--) {
            map.put(read(), read());
        }
        return map;
    }

    private Object construct(Shape shape) throws ReflectiveOperationException {
        @Nullable Object[] arguments = new Object[shape.fields.length];
        for (int i = 0; i < arguments.length; i++) {
            arguments[i] = readField(shape.fieldTypes[i]);
        }
        return shape.construct(arguments);
    }

    private Object readFields(Shape shape) throws ReflectiveOperationException {
        Object object = shape.visit(shape.allocate(), graph);
        for (int i = 0; i < shape.fields.length; i++) {
            shape.fields[i].set(object, readField(shape.fieldTypes[i]));
        }
        return object;
    }

    private @Nullable Object readField(Class<?> type) throws ReflectiveOperationException {
        if (type == long.class) {
            return readLong();
        } else if (type == boolean.class) {
            return buffer.read() == 1;
        } else if (type == int.class) {
            return buffer.readInt();
        }
        return read();
    }
}
