package io.jangada.server.observe;

import ch.qos.logback.classic.pattern.ThrowableHandlingConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import io.jangada.api.internal.SafeText;
import java.io.StringWriter;

/**
 * Formats the message of a log event as one {@linkplain SafeText escaped} line, followed by the stack trace if there is
 * one. It applies to the events of all libraries in the process.
 */
public final class SafeMessage extends ThrowableHandlingConverter {
    static final int MAX_CHARS = 10_000;

    @Override
    public String convert(ILoggingEvent event) {
        StringWriter text = new StringWriter();
        SafeLines lines = new SafeLines(text);
        lines.println(SafeText.escape(event.getFormattedMessage(), MAX_CHARS));
        if (event.getThrowableProxy() instanceof ThrowableProxy failure) {
            failure.getThrowable().printStackTrace(lines);
        }
        return text.toString();
    }
}
