package io.jangada.objects.json;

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
final class Scalar {
    /** Parsing a number takes quadratic time. */
    private static final int MAX_OTHER_CHARS = 10_000;

    private static final Map<Class<?>, Scalar> ALL = new HashMap<>();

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
        ALL.put(ZoneOffset.class, new Scalar(ZoneId.class, ZoneId.class, ZoneId::of));
    }

    final Class<?> type;
    final Class<?> boxed;
    private final Function<String, ?> parser;
    private final @Nullable Object zero;

    private Scalar(Class<?> type, Class<?> boxed, Function<String, ?> parser) {
        this.type = type;
        this.boxed = boxed;
        this.parser = parser;
        this.zero = Array.get(Array.newInstance(type, 1), 0);
    }

    private static <T> void add(Class<T> type, Function<String, T> parser) {
        add(type, type, parser);
    }

    private static <T> void add(Class<T> boxed, Class<T> primitive, Function<String, T> parser) {
        ALL.put(boxed, new Scalar(boxed, boxed, parser));
        ALL.put(primitive, new Scalar(primitive, boxed, parser));
    }

    static @Nullable Scalar of(Class<?> type) {
        return ALL.get(type != ZoneOffset.class && ZoneId.class.isAssignableFrom(type) ? ZoneId.class : type);
    }

    Object parse(String text) {
        if (type != String.class && text.length() > MAX_OTHER_CHARS) {
            throw new UnstorableException("it has " + text.length() + " characters. Use at most " + MAX_OTHER_CHARS);
        }
        return parser.apply(text);
    }

    @Nullable
    Object empty() {
        return zero;
    }
}
