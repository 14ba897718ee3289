package io.jangada.objects.json;

import static java.util.Objects.requireNonNull;

import java.math.BigDecimal;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.DecimalNode;
import tools.jackson.databind.node.DoubleNode;
import tools.jackson.databind.node.FloatNode;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.StringNode;

/** Converts a simple value between its stored JSON and the JSON that a person writes. Thread-safe. */
public final class PlainScalar {
    /** Parsers limit the length of a number, so a longer one stays a string. */
    private static final int MAX_NUMBER_CHARS = 100;

    private static final Map<String, Optional<PlainScalar>> BY_NAME = new ConcurrentHashMap<>();
    private static final Bindings KEYS = new Bindings(element -> null, Void.class, Void.class);

    private final Scalar shape;
    private final boolean isNumber;
    private final boolean isBinary;

    private PlainScalar(Scalar shape) {
        this.shape = shape;
        this.isNumber = Number.class.isAssignableFrom(shape.boxed);
        this.isBinary = shape.boxed == Double.class || shape.boxed == Float.class;
    }

    /** Returns the converter for a type of the schema, or null if that is no simple type of Java. */
    public static @Nullable PlainScalar of(String name) {
        return BY_NAME.computeIfAbsent(name, PlainScalar::find).orElse(null);
    }

    private static Optional<PlainScalar> find(String name) {
        Class<?> type =
                name.startsWith("java.") ? Class.forName(Object.class.getModule(), name) : Class.forPrimitiveName(name);
        return Optional.ofNullable(type).map(Scalar::of).map(PlainScalar::new);
    }

    /** Returns whether the type excludes null. */
    public boolean isPrimitive() {
        return shape.type.isPrimitive();
    }

    /** Returns the plain form. A number stays a string only if a JSON number cannot hold it. */
    public JsonNode plain(JsonNode stored) {
        String text = stored.asString("");
        if (!isNumber || !stored.isString() || text.length() > MAX_NUMBER_CHARS) {
            return stored;
        } else if (!Binding.OfScalar.isDouble(text)) {
            return DecimalNode.valueOf(new BigDecimal(text));
        }
        double value = Double.parseDouble(text);
        if (!Double.isFinite(value) || Double.compare(value, -0.0) == 0) {
            return StringNode.valueOf(Double.toString(value));
        }
        return shape.boxed == Float.class ? FloatNode.valueOf((float) value) : DoubleNode.valueOf(value);
    }

    /** Returns the stored form. */
    public JsonNode stored(JsonNode plain) {
        Object value = parse(plain);
        if (value instanceof Long || value instanceof Integer) {
            return LongNode.valueOf(((Number) value).longValue());
        } else if (value instanceof Boolean flag) {
            return BooleanNode.valueOf(flag);
        }
        return StringNode.valueOf(isBinary ? Double.toHexString(((Number) value).doubleValue()) : value.toString());
    }

    /** Returns the stored form of a key, or of one of its components. */
    public String key(JsonNode plain) {
        return TableKey.of(shape.type, KEYS, 0).encode(parse(plain));
    }

    /** Returns the stored form of a key that is the name of an enum value. */
    public static String keyOfEnum(JsonNode name) {
        return requireNonNull(of(String.class.getName())).key(name);
    }

    /** Accepts numbers and booleans in quotes too, because the keys of a JSON object are strings. */
    private Object parse(JsonNode plain) {
        String text = plain.asString("");
        boolean isWhole = isNumber && !isBinary && shape.boxed != BigDecimal.class && text.endsWith(".0");
        boolean isFlag = shape.boxed == Boolean.class;
        RuntimeException cause = null;
        try {
            if (plain.isString() || (isNumber ? plain.isNumber() : plain.isBoolean() && isFlag)) {
                Object value = shape.parse(isWhole ? text.substring(0, text.length() - 2) : text);
                boolean mustBeSame = isFlag || value instanceof Character;
                boolean overflows =
                        isBinary && Double.isInfinite(((Number) value).doubleValue()) && !text.endsWith("Infinity");
                if (!overflows && (!mustBeSame || value.toString().equals(text))) {
                    return value;
                }
            }
        } catch (RuntimeException e) {
            cause = e;
        }
        throw mismatch(plain, "a value of the type " + shape.type.getSimpleName(), cause);
    }

    /** Returns the error for a plain value that does not fit its type. */
    public static UnstorableException mismatch(JsonNode plain, String expected, @Nullable Throwable cause) {
        String text = plain.isMissingNode() ? "missing" : plain.toString();
        return new UnstorableException(
                "it is " + (text.length() > MAX_NUMBER_CHARS ? text.substring(0, MAX_NUMBER_CHARS) + "..." : text)
                        + ". Write " + expected,
                cause);
    }
}
