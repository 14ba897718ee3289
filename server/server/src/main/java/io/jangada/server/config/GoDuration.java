package io.jangada.server.config;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads durations in the format of etcd's settings, such as {@code 5s}, {@code 1h30m}, {@code 1.5h} or {@code 100ms}.
 */
public final class GoDuration {
    /** Go accepts the micro sign and the Greek letter. */
    private static final Pattern PART =
            Pattern.compile("(\\d{1,30}(?:\\.\\d{0,30})?|\\.\\d{1,30})(ns|[u\u00b5\u03bc]s|ms|s|m|h)");

    private static final Pattern ALL = Pattern.compile("[+-]?(?:0|(?:" + PART.pattern() + "){1,30})");

    private static final Pattern DAYS = Pattern.compile("(\\d{1,5})d((?:\\d.*)?)");
    private static final Duration MIN = Duration.ofMillis(1);

    /** Longer times have the same effect, and could overflow in a deadline. */
    private static final Duration MAX = Duration.ofDays(36_500);

    private GoDuration() {}

    /** Returns a time of at least a millisecond. */
    static Duration parse(String text) {
        long nanos = nanos(text)
                .orElseThrow(() -> new IllegalArgumentException("it must be a time such as 500ms, 5s, 10m or 1h30m"));
        if (nanos <= 0) {
            throw new IllegalArgumentException("it must be more than 0s");
        }
        if (nanos < MIN.toNanos()) {
            throw new IllegalArgumentException("it is less than 1ms. Write a time with its unit, such as 5s");
        }
        return Duration.ofNanos(nanos);
    }

    /** Returns the nanoseconds of a time, which can be negative, or empty if the text is no time. */
    public static Optional<Long> nanos(String text) {
        if (!ALL.matcher(text).matches()) {
            return Optional.empty();
        }
        BigDecimal sum = BigDecimal.ZERO;
        Matcher parts = PART.matcher(text);
        while (parts.find()) {
            sum = sum.add(new BigDecimal(parts.group(1)).multiply(BigDecimal.valueOf(nanosOf(parts.group(2)))));
        }
        long nanos = sum.min(BigDecimal.valueOf(MAX.toNanos())).longValue();
        return Optional.of(text.startsWith("-") ? -nanos : nanos);
    }

    /** Returns a time that can also start with days, as in {@code 7d} or {@code 1d12h}; empty if the text is none. */
    public static Optional<Duration> withDays(String text) {
        Matcher days = DAYS.matcher(text);
        return days.matches()
                ? nanos(days.group(2).isEmpty() ? "0" : days.group(2))
                        .map(rest ->
                                Duration.ofDays(Long.parseLong(days.group(1))).plusNanos(rest))
                : nanos(text).map(Duration::ofNanos);
    }

    private static long nanosOf(String unit) {
        return switch (unit) {
            case "ns" -> 1;
            case "ms" -> 1_000_000;
            case "s" -> 1_000_000_000;
            case "m" -> 60_000_000_000L;
            case "h" -> 3_600_000_000_000L;
            default -> 1_000;
        };
    }
}
