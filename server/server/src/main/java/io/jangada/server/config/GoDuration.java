package io.jangada.server.config;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads durations in the format of etcd's settings, such as {@code 5s}, {@code 1h30m}, {@code 1.5h} or {@code 100ms}.
 */
final class GoDuration {
    private static final Pattern PART = Pattern.compile("(\\d{1,19}(?:\\.\\d{0,19})?|\\.\\d{1,19})(ns|us|µs|ms|s|m|h)");
    private static final Pattern ALL = Pattern.compile("(?:" + PART.pattern() + "){1,7}");

    private static final Duration MIN = Duration.ofMillis(1);
    private static final Duration MAX = Duration.ofDays(365);

    private GoDuration() {}

    static Duration parse(String text) {
        if (!ALL.matcher(text).matches()) {
            throw new IllegalArgumentException("it must be a time such as 500ms, 5s, 10m or 1h30m");
        }
        BigDecimal nanos = BigDecimal.ZERO;
        Matcher parts = PART.matcher(text);
        while (parts.find()) {
            nanos = nanos.add(new BigDecimal(parts.group(1)).multiply(BigDecimal.valueOf(nanosOf(parts.group(2)))));
        }
        if (nanos.signum() == 0 || nanos.compareTo(BigDecimal.valueOf(MAX.toNanos())) > 0) {
            throw new IllegalArgumentException("it must be more than 0s and at most 8760h, a year");
        }
        if (nanos.longValue() < MIN.toNanos()) {
            throw new IllegalArgumentException("it is less than 1ms. Write a time with its unit, such as 5s");
        }
        return Duration.ofNanos(nanos.longValue());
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
