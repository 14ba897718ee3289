package io.jangada.objects.json;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/** A class that a pair of functions of the user converts to a string and back. Each conversion is checked. */
public final class ValueBinding<T> extends Binding {
    private static final int MAX_SHOWN_CHARS = 100;

    private final Class<T> declared;
    private final Function<? super T, ? extends @Nullable String> format;
    private final Function<String, ? extends @Nullable T> parse;

    private ValueBinding(
            Class<T> type, Function<? super T, String> format, Function<String, ? extends @Nullable T> parse) {
        super(type);
        this.declared = type;
        this.format = requireNonNull(format, "format");
        this.parse = requireNonNull(parse, "parse");
    }

    /** Adds the binding of a class to those of a builder or a client. */
    public static <T> void addTo(
            Map<Class<?>, Binding> values,
            Class<T> type,
            Function<? super T, String> format,
            Function<String, ? extends T> parse) {
        if (Scalar.of(requireNonNull(type, "type")) != null || type.isPrimitive() || type.isEnum() || type.isArray()) {
            throw new IllegalArgumentException("Cannot register " + type.getTypeName()
                    + " as a value type: it has a fixed stored form. Remove the call, or wrap it in a class");
        } else if (values.putIfAbsent(type, new ValueBinding<T>(type, format, parse)) != null) {
            throw new IllegalArgumentException(
                    "The value type " + type.getName() + " is registered twice. Remove one call of value");
        }
    }

    @Override
    void write(Object value, BindingScope out) {
        String text = textOf(declared.cast(value));
        if (!value.equals(valueOf(text))) {
            throw failure(
                    "do not restore this " + value.getClass().getName() + " from " + shown(text)
                            + ", or that class needs a method equals",
                    null);
        }
        out.json().writeString(text);
    }

    @Override
    Object read(JsonNode json, BindingScope in) {
        require(json.isString());
        return valueOf(json.asString(""));
    }

    private String textOf(T value) {
        String text;
        try {
            text = format.apply(value);
        } catch (RuntimeException e) {
            throw failure("throw " + e, e);
        }
        if (text == null) {
            throw failure("return null as the string", null);
        }
        return text;
    }

    private T valueOf(String text) {
        T value;
        try {
            value = parse.apply(text);
        } catch (RuntimeException e) {
            throw failure("throw " + e + " for " + shown(text), e);
        }
        if (value == null) {
            throw failure("return null for " + shown(text), null);
        }
        // Otherwise, a command that only reads the row would replace a string that a lenient parser has misread.
        String again = textOf(value);
        if (!again.equals(text)) {
            throw failure("change " + shown(text) + " to " + shown(again), null);
        }
        return value;
    }

    private static String shown(String text) {
        return '"' + (text.length() > MAX_SHOWN_CHARS ? text.substring(0, MAX_SHOWN_CHARS) + "..." : text) + '"';
    }

    private UnstorableException failure(String problem, @Nullable Throwable cause) {
        return new UnstorableException(
                "the functions of the value type " + type.getSimpleName() + " " + problem
                        + ". Correct them or the value, or convert stored strings with a migration",
                cause);
    }

    @Override
    JsonNode describe(Description schema) {
        return StringNode.valueOf(String.class.getName());
    }
}
