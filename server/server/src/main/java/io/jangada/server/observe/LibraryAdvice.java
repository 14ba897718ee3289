package io.jangada.server.observe;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;

/** Drops the library's lines for the events that {@link FinalStop} reports, because their advice is for programs. */
public final class LibraryAdvice extends TurboFilter {
    @Override
    public FilterReply decide(
            @Nullable Marker marker,
            Logger logger,
            Level level,
            @Nullable String text,
            Object @Nullable [] arguments,
            @Nullable Throwable failure) {
        if (text == null || arguments == null || arguments.length == 0 || !level.isGreaterOrEqual(Level.WARN)) {
            return FilterReply.NEUTRAL;
        }
        boolean reported = text.contains("refuses this node because of its incarnation")
                || Arrays.stream(arguments).anyMatch(LibraryAdvice::isRefusalOfThisNode)
                || text.contains("was removed from its group, and rejects")
                || (arguments[arguments.length - 1] instanceof Throwable cause && FinalStop.isFinal(cause));
        return reported ? FilterReply.DENY : FilterReply.NEUTRAL;
    }

    private static boolean isRefusalOfThisNode(@Nullable Object argument) {
        return argument instanceof String end && end.startsWith("refused with") && end.contains("wiped or replaced");
    }
}
