package io.jangada.server.config;

import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads durations in the format of etcd's settings, such as {@code 5s}, {@code 1h30m} or {@code 100ms}. */
final class GoDuration {
    private static final Pattern PART = Pattern.compile("(\\d{1,9})(ms|s|m|h)");
    private static final Pattern ALL = Pattern.compile("(?:" + PART.pattern() + ")+");

    private static final Duration MAX = Duration.ofDays(365);

    private GoDuration() {}

    static Duration parse(String text) {
        if (!ALL.matcher(text).matches()) {
            throw new IllegalArgumentException("it must be a time such as 500ms, 5s, 10m or 1h30m");
        }
        Duration sum = Duration.ZERO;
        Matcher parts = PART.matcher(text);
        while (parts.find()) {
            long count = Long.parseLong(parts.group(1));
            sum = sum.plus(
                    switch (parts.group(2)) {
                        case "ms" -> Duration.ofMillis(count);
                        case "s" -> Duration.ofSeconds(count);
                        case "m" -> Duration.ofMinutes(count);
                        default -> Duration.ofHours(count);
                    });
        }
        if (sum.isZero() || sum.compareTo(MAX) > 0) {
            throw new IllegalArgumentException("it must be more than 0s and at most 8760h, a year");
        }
        return sum;
    }
}
