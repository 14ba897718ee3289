package io.jangada.objects;

import io.jangada.objects.json.BindingScope;
import io.jangada.objects.outcome.TimerRows;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The times of a repeating command. All derive from the first one, so late runs and retries cause no drift. */
record Repetition(long firstMillis, long periodMillis) {
    private static final String FIRST = "first";
    private static final String PERIOD = "period";
    private static final Duration LONGEST = Duration.ofDays(36_525);

    /** Returns the repetition in the notes of a timer, or null. */
    static @Nullable Repetition in(ObjectNode notes) {
        return notes.has(PERIOD)
                ? new Repetition(notes.path(FIRST).asLong(0), notes.path(PERIOD).asLong(0))
                : null;
    }

    static long millisOf(Duration period) {
        return millisOf("The period", period);
    }

    static long millisOf(String subject, Duration time) {
        if (!time.isPositive() || time.compareTo(LONGEST) > 0 || time.toNanosPart() % 1_000_000 != 0) {
            throw new IllegalArgumentException(
                    subject + " is " + time + ". Use whole milliseconds, from one millisecond to 100 years");
        }
        return time.toMillis();
    }

    ObjectNode notes(String name) {
        return BindingScope.TREES
                .createObjectNode()
                .put(TimerRows.NAME, name)
                .put(FIRST, firstMillis)
                .put(PERIOD, periodMillis);
    }

    /** Returns the earliest of its times that is not before this one. */
    long notBefore(long millis) {
        return firstMillis + Math.max(0, Math.ceilDiv(millis - firstMillis, periodMillis)) * periodMillis;
    }
}
