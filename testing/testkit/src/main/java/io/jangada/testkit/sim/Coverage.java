package io.jangada.testkit.sim;

import io.jangada.api.RaftNode;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The methods and the options that one or more simulations have exercised. Missing ones are found by reflection, so a
 * new method or option is missing until a simulation uses it. Not thread-safe.
 */
public final class Coverage {
    /** Gives a proxy its type argument without an unchecked cast. */
    private interface IndexNode extends RaftNode<Long> {}

    private final Set<Method> methods = new HashSet<>();
    /** Up to two values of each option. */
    private final Map<String, Set<Object>> values = new HashMap<>();

    /**
     * Returns a node that forwards all calls to the target, and records each successful one. A call that returns a
     * future is recorded when the future succeeds.
     */
    public RaftNode<Long> recording(RaftNode<Long> target) {
        return (IndexNode) Proxy.newProxyInstance(
                IndexNode.class.getClassLoader(),
                new Class<?>[] {IndexNode.class},
                (self, method, arguments) -> forward(target, method, arguments));
    }

    /** Calls a method and records it if it succeeds. */
    private @Nullable Object forward(Object target, Method method, Object @Nullable [] arguments) throws Throwable {
        Object result;
        try {
            result = method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
        if (!(result instanceof CompletableFuture<?> future)) {
            methods.add(method);
        } else if (!methods.contains(method)) {
            future.thenRun(() -> methods.add(method));
        }
        return result;
    }

    /**
     * Records a successful call of a public method.
     *
     * @throws IllegalArgumentException if the type has no such method
     */
    public void called(Class<?> type, String name, Class<?>... parameters) {
        try {
            methods.add(type.getMethod(name, parameters));
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException("Cannot record a call of " + e.getMessage() + ": no such method", e);
        }
    }

    /**
     * Records the value of each component of a configuration, and of the records of the same package in it. Functions
     * are left out: record their results with {@link #used}.
     */
    public void configured(Record config) {
        for (RecordComponent option : config.getClass().getRecordComponents()) {
            if (option.getType().isAnnotationPresent(FunctionalInterface.class)) {
                continue;
            }
            Object value = valueOf(option, config);
            used(config.getClass(), option.getName(), value);
            if (isNested(option)) {
                configured((Record) value);
            }
        }
    }

    private static Object valueOf(RecordComponent option, Record config) {
        try {
            return option.getAccessor().invoke(config);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("Cannot read the option " + option + ". Use a public record", e);
        }
    }

    private static boolean isNested(RecordComponent option) {
        String parent = option.getDeclaringRecord().getPackageName();
        return option.getType().isRecord() && option.getType().getPackageName().equals(parent);
    }

    /** Records a value of one option. */
    public void used(Class<?> type, String option, Object value) {
        used(type.getSimpleName() + "." + option, value);
    }

    private void used(String option, Object value) {
        Set<Object> known = values.computeIfAbsent(option, any -> new HashSet<>());
        if (known.size() < 2) {
            known.add(value);
        }
    }

    /** Adds the records of another simulation. */
    void add(Coverage other) {
        methods.addAll(other.methods);
        other.values.forEach((option, known) -> known.forEach(value -> used(option, value)));
    }

    /** Returns the public methods of a type without a successful call, such as {@code RaftNode.propose(byte[])}. */
    public List<String> missingMethods(Class<?> type) {
        return Arrays.stream(type.getMethods())
                .filter(method -> method.getDeclaringClass() != Object.class && !methods.contains(method))
                .map(method -> type.getSimpleName() + "." + method.getName() + parametersOf(method))
                .sorted()
                .toList();
    }

    private static String parametersOf(Method method) {
        return Arrays.stream(method.getParameterTypes())
                .map(Class::getSimpleName)
                .collect(Collectors.joining(", ", "(", ")"));
    }

    /**
     * Returns the options of a configuration that have had fewer than two values, such as {@code Options.earlyStart}.
     */
    public List<String> missingOptions(Class<?> config) {
        List<String> missing = new ArrayList<>();
        for (RecordComponent option : config.getRecordComponents()) {
            String name = config.getSimpleName() + "." + option.getName();
            if (values.getOrDefault(name, Set.of()).size() < 2) {
                missing.add(name);
            }
            if (isNested(option)) {
                missing.addAll(missingOptions(option.getType()));
            }
        }
        return missing;
    }
}
