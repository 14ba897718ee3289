package io.jangada.testkit.state;

import io.jangada.api.StateMachine;
import io.jangada.session.SessionStateMachine;
import java.io.File;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Describes the data in an object as lines of text. Each line has the path to a value, such as {@code owner.name} or
 * {@code prices["tea"]}, and the value.
 *
 * <p>Objects with equal data have equal lines: hash codes and the order of hash tables have no influence. Fields that
 * hold no data, such as locks, threads, paths and loggers, are left out, and so are static and transient fields.
 */
public final class StateText {
    private static final String ANY_PROJECT = "*";

    private final SortedMap<String, String> lines = new TreeMap<>();
    /** The objects that contain the current one, to detect cycles. */
    private final Set<Object> outer = Collections.newSetFromMap(new IdentityHashMap<>());

    private boolean complete = true;

    private StateText() {}

    /**
     * Returns the lines of an object, or empty if Java does not allow this module to read one of its fields.
     *
     * @param state the object; if the project of its class has other classes, their fields are read too
     */
    public static Optional<SortedMap<String, String>> of(@Nullable Object state) {
        StateText text = new StateText();
        text.add("", state, state == null ? "" : projectOf(state.getClass()));
        return text.complete ? Optional.of(text.lines) : Optional.empty();
    }

    /** Returns the lines of data that a user has selected. The fields of all classes outside Java itself are read. */
    public static SortedMap<String, String> ofView(@Nullable Object data) {
        StateText text = new StateText();
        text.add("", data, ANY_PROJECT);
        if (!text.complete) {
            throw new IllegalStateException("Cannot read the fields of " + data + ". Return collections or strings");
        }
        return text.lines;
    }

    /** Returns the first two names of the package, which the classes of one project usually share. */
    private static String projectOf(Class<?> type) {
        String name = type.getPackageName();
        int second = name.indexOf('.', name.indexOf('.') + 1);
        return second < 0 ? name : name.substring(0, second);
    }

    private void add(String path, @Nullable Object value, String project) {
        if (value == null) {
            lines.put(path, "null");
        } else if (isSimple(value)) {
            lines.put(path, value instanceof CharSequence ? "\"" + value + "\"" : value.toString());
        } else if (!outer.add(value)) {
            lines.put(path, "(contains itself)");
        } else {
            addParts(path, value, project);
            outer.remove(value);
        }
    }

    private static boolean isSimple(Object value) {
        boolean comparable = value instanceof Comparable && !(value instanceof File);
        return value instanceof Enum
                || value instanceof Class
                || (isOfJava(value)
                        && (comparable
                                || value instanceof Number
                                || value instanceof AtomicBoolean
                                || value instanceof BitSet));
    }

    /** Returns whether the class is one of the public classes of Java, not one of its hidden implementations. */
    private static boolean isOfJava(Object value) {
        return value.getClass().getName().startsWith("java.");
    }

    private void addParts(String path, Object value, String project) {
        if (value instanceof byte[] bytes) {
            lines.put(path, BytesText.of(bytes));
        } else if (value instanceof ByteBuffer buffer) {
            byte[] bytes = new byte[buffer.remaining()];
            buffer.duplicate().get(bytes);
            lines.put(path, BytesText.of(bytes));
        } else if (value.getClass().isArray()) {
            for (int i = 0; i < Array.getLength(value); i++) {
                add(path + "[" + i + "]", Array.get(value, i), project);
            }
            count(path, Array.getLength(value));
        } else if (value instanceof Map<?, ?> map) {
            map.forEach((key, each) -> add(path + "[" + inOneLine(key, project) + "]", each, project));
            count(path, map.size());
        } else if (value instanceof Collection<?> elements) {
            addElements(path, elements, project);
        } else if (value instanceof Optional<?> optional) {
            add(path, optional.orElse(null), project);
        } else if (value instanceof AtomicReference<?> reference) {
            add(path, reference.get(), project);
        } else {
            addObject(path, value, project);
        }
    }

    private void count(String path, int size) {
        lines.put(path, size + (size == 1 ? " element" : " elements"));
    }

    /** Numbers the elements of lists. The elements of sets and priority queues have no reliable order. */
    private void addElements(String path, Collection<?> elements, String project) {
        boolean ordered = elements instanceof List || elements instanceof Deque;
        int number = 0;
        for (Object element : elements) {
            if (ordered) {
                add(path + "[" + number++ + "]", element, project);
            } else {
                lines.merge(path + " has " + inOneLine(element, project), "yes", (one, other) -> one + ", " + other);
            }
        }
        count(path, elements.size());
    }

    private String inOneLine(@Nullable Object value, String project) {
        StateText inner = new StateText();
        inner.outer.addAll(outer);
        inner.add("", value, project);
        complete &= inner.complete;
        String only = inner.lines.get("");
        return only != null && inner.lines.size() == 1 ? only : inner.lines.toString();
    }

    private void addObject(String path, Object value, String project) {
        Class<?> type = value.getClass();
        if (type.isHidden() || type.isSynthetic()) {
            return; // A lambda
        }
        if (projectOf(type).equals(project) || (project.equals(ANY_PROJECT) && !isOfJava(value))) {
            addFields(path, value, project);
        } else if (value instanceof StateMachine<?>) {
            // The state machine of the user in one of the library, such as SessionStateMachine.
            addFields(path, value, projectOf(type));
        } else if (!type.getName().matches("(java|javax|jdk|sun|com\\.sun)\\..*") && describesItself(type)) {
            lines.put(path, value.toString());
        }
    }

    private static boolean describesItself(Class<?> type) {
        try {
            return type.getMethod("equals", Object.class).getDeclaringClass() != Object.class
                    && type.getMethod("toString").getDeclaringClass() != Object.class;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(type + " lacks a method of Object", e);
        }
    }

    private void addFields(String path, Object value, String project) {
        for (Class<?> type = value.getClass(); type != null && type != Object.class; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!isState(field)) {
                    continue;
                }
                String name = path.isEmpty() ? field.getName() : path + "." + field.getName();
                addField(lines.containsKey(name) ? name + " of " + type.getSimpleName() : name, field, value, project);
            }
        }
    }

    /** Returns whether a field can hold data of the user. The tables of sessions have unused elements that differ. */
    private static boolean isState(Field field) {
        boolean ofSessions = field.getDeclaringClass() == SessionStateMachine.class;
        return !Modifier.isStatic(field.getModifiers())
                && !Modifier.isTransient(field.getModifiers())
                && !field.isSynthetic()
                && (!ofSessions || field.getType() == StateMachine.class);
    }

    private void addField(String path, Field field, Object value, String project) {
        if (!field.trySetAccessible()) {
            complete = false;
            return;
        }
        try {
            add(path, field.get(value), project);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("Cannot read " + field + " although Java allows it", e);
        }
    }
}
