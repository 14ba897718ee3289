package io.jangada.objects.json;

import java.io.IOException;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Currency;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** An immutable value of Java with one JSON token. Its text is the same in all versions of Java. */
final class ScalarShape extends ValueShape {
    /** Each version of Jackson reads this many. */
    private static final int MAX_STRING_CHARS = 4_000_000;

    /** Parsing a number takes quadratic time. */
    private static final int MAX_OTHER_CHARS = 10_000;

    /** Only a {@code URI} or a big number has a longer text, apart from strings. */
    private static final int MAX_SHORT_CHARS = 100;

    private static final Map<Class<?>, ScalarShape> ALL = new HashMap<>();

    static {
        add(Boolean.class, boolean.class, Boolean::valueOf);
        add(Byte.class, byte.class, Byte::valueOf);
        add(Short.class, short.class, Short::valueOf);
        add(Integer.class, int.class, Integer::valueOf);
        add(Long.class, long.class, Long::valueOf);
        add(Float.class, float.class, Float::valueOf);
        add(Double.class, double.class, Double::valueOf);
        add(Character.class, char.class, text -> text.charAt(0));
        add(String.class, text -> text);
        add(Void.class, Void.class::cast);
        add(BigInteger.class, BigInteger::new);
        add(BigDecimal.class, BigDecimal::new);
        add(UUID.class, UUID::fromString);
        add(URI.class, URI::create);
        add(Currency.class, Currency::getInstance);
        add(Instant.class, Instant::parse);
        add(Duration.class, Duration::parse);
        add(Period.class, Period::parse);
        add(LocalDate.class, LocalDate::parse);
        add(LocalTime.class, LocalTime::parse);
        add(LocalDateTime.class, LocalDateTime::parse);
        add(OffsetDateTime.class, OffsetDateTime::parse);
        add(ZonedDateTime.class, ZonedDateTime::parse);
        add(YearMonth.class, YearMonth::parse);
        add(Year.class, text -> Year.of(Integer.parseInt(text)));
        add(MonthDay.class, MonthDay::parse);
        add(OffsetTime.class, OffsetTime::parse);
        add(ZoneId.class, ZoneId::of);
        // It has the stored name and form of a ZoneId, but needs no data of the JDK.
        ALL.put(ZoneOffset.class, new ScalarShape(ZoneId.class, ZoneId.class, ZoneId::of));
    }

    final Class<?> boxed;
    private final Function<String, ?> parser;
    private final @Nullable Object zero;

    private ScalarShape(Class<?> type, Class<?> boxed, Function<String, ?> parser) {
        super(type.getSimpleName(), type);
        this.boxed = boxed;
        this.parser = parser;
        this.zero = Array.get(Array.newInstance(type, 1), 0);
    }

    private static <T> void add(Class<T> type, Function<String, T> parser) {
        add(type, type, parser);
    }

    private static <T> void add(Class<T> boxed, Class<T> primitive, Function<String, T> parser) {
        ALL.put(boxed, new ScalarShape(boxed, boxed, parser));
        ALL.put(primitive, new ScalarShape(primitive, boxed, parser));
    }

    static @Nullable ScalarShape of(Class<?> type) {
        return ALL.get(type != ZoneOffset.class && ZoneId.class.isAssignableFrom(type) ? ZoneId.class : type);
    }

    @Override
    void write(Object value, JsonOut out) throws IOException {
        if (!boxed.isInstance(value)) {
            throw new UnstorableException("it holds a " + value.getClass().getName() + ". Store a " + name);
        } else if (value instanceof Long || value instanceof Integer) {
            out.json.writeNumber(((Number) value).longValue());
            out.addToHash(((Number) value).longValue());
        } else if (value instanceof Boolean flag) {
            out.json.writeBoolean(flag);
            out.addToHash(flag ? 1 : 0);
        } else if (value instanceof Double || value instanceof Float) {
            // Java 19 has changed the decimal form, so members would have different digests.
            out.writeString(Double.toHexString(((Number) value).doubleValue()));
        } else {
            String text = limited(value.toString());
            if (out.sharesImmutables
                    && value.getClass() == boxed
                    && (boxed == String.class || text.length() > MAX_SHORT_CHARS)) {
                out.writeWithRuntimeShape(new PassedValue(value), value);
            } else {
                out.writeString(text);
            }
        }
    }

    @Override
    Object read(JsonIn in) throws IOException {
        if (boxed != Boolean.class && in.json.currentToken().isBoolean() && in.runtimeShapes.hasNext()) {
            return in.runtimeShapes.next().read(in);
        }
        in.require(
                boxed == Boolean.class
                        ? in.json.currentToken().isBoolean()
                        : in.json.currentToken().isScalarValue());
        return parser.apply(limited(in.json.getText()));
    }

    Object parse(String text) {
        return parser.apply(type == String.class ? text : limited(text));
    }

    private String limited(String text) {
        int limit = type == String.class ? MAX_STRING_CHARS : MAX_OTHER_CHARS;
        if (text.length() > limit) {
            throw new UnstorableException("it has " + text.length() + " characters. Use at most " + limit);
        }
        return text;
    }

    @Override
    @Nullable
    Object empty() {
        return zero;
    }
}
