package io.jangada.server.observe;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/**
 * Limits the messages of each type to {@value #MAX_LINES} per minute, and those with a stack trace to
 * {@value #MAX_TRACES}. At the end of the minute, one line reports how many were left out. Messages have the same type
 * if they have the same logger and the same text before its arguments are inserted.
 */
public final class RepetitionLimit extends TurboFilter {
    static final int MAX_LINES = 10;
    static final int MAX_TRACES = 2;

    /**
     * The limit for different types per minute. Above it, all further messages of a logger have one type, because their
     * texts contain values.
     */
    private static final int MAX_KINDS = 500;

    private static final int TEXT_CHARACTERS = 100;

    private record Kind(Logger logger, Level level, String text) {}

    private static final class Count {
        private int lines;
        private int traces;
        private int leftOut;
    }

    private final Map<Kind, Count> counts = new HashMap<>();
    private boolean minuteRuns;

    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String text,
            Object @Nullable [] arguments,
            @Nullable Throwable failure) {
        if (text == null || !level.isGreaterOrEqual(logger.getEffectiveLevel())) {
            return FilterReply.NEUTRAL;
        }
        boolean trace = failure != null
                || (arguments != null && arguments.length > 0 && arguments[arguments.length - 1] instanceof Throwable);
        return isWithinLimit(logger, level, text, trace) ? FilterReply.NEUTRAL : FilterReply.DENY;
    }

    private synchronized boolean isWithinLimit(Logger logger, Level level, String text, boolean trace) {
        if (!minuteRuns) {
            minuteRuns = true;
            getContext().getScheduledExecutorService().schedule(this::endMinute, 1, TimeUnit.MINUTES);
        }
        Kind kind = new Kind(logger, level, text);
        if (counts.size() >= MAX_KINDS && !counts.containsKey(kind)) {
            kind = new Kind(logger, level, "");
        }
        Count count = counts.computeIfAbsent(kind, _ -> new Count());
        if (count.lines >= MAX_LINES || (trace && count.traces >= MAX_TRACES)) {
            count.leftOut++;
            return false;
        }
        count.lines++;
        count.traces += trace ? 1 : 0;
        return true;
    }

    /** Reports the messages that were left out and resets the counters. */
    void endMinute() {
        Map<Kind, Count> ended;
        synchronized (this) {
            ended = Map.copyOf(counts);
            counts.clear();
            minuteRuns = false;
        }
        ended.forEach((kind, count) -> {
            if (count.leftOut > 0) {
                report(kind, count.leftOut);
            }
        });
    }

    /** Writes the line directly to the appenders, because the filters would count it too. */
    private static void report(Kind kind, int leftOut) {
        String text = kind.text().length() > TEXT_CHARACTERS
                ? kind.text().substring(0, TEXT_CHARACTERS) + "..."
                : kind.text();
        Object[] arguments = {leftOut, text};
        kind.logger()
                .callAppenders(new LoggingEvent(
                        RepetitionLimit.class.getName(),
                        kind.logger(),
                        kind.level(),
                        "left out in the last minute: {} more messages like \"{}\"",
                        null,
                        arguments));
    }
}
