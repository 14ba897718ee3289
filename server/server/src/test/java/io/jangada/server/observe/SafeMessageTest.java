package io.jangada.server.observe;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.status.Status;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the logging configuration of the server with text that tries to forge a line. */
class SafeMessageTest {
    private static final String FORGED = "é\n2030-01-01 INFO stopped\033[2J";
    private static final String ESCAPED = "é\\n2030-01-01 INFO stopped\\u001b[2J";

    @Test
    void anArgumentStaysInItsLine() throws JoranException {
        assertThat(logged(FORGED, null)).singleElement().asString().endsWith("WARN  Sample: user '" + ESCAPED + "'");
    }

    @Test
    void theMessagesOfAStackTraceStayInTheirLines() throws JoranException {
        Exception failure = new IOException(FORGED, new IllegalStateException(FORGED));
        failure.addSuppressed(new IllegalArgumentException(FORGED));
        assertThat(logged("a", failure))
                .contains(
                        "java.io.IOException: " + ESCAPED,
                        "\tSuppressed: java.lang.IllegalArgumentException: " + ESCAPED,
                        "Caused by: java.lang.IllegalStateException: " + ESCAPED)
                .anyMatch(line -> line.startsWith("\tat ") && line.contains("SafeMessageTest"))
                .noneMatch(line -> line.startsWith("2030"));
    }

    @Test
    void aLongMessageIsShortened() throws JoranException {
        assertThat(logged("a".repeat(1_000_000), null).get(0).length()).isLessThan(11_000);
    }

    private static List<String> logged(String argument, @Nullable Throwable failure) throws JoranException {
        LoggerContext context = new LoggerContext();
        try {
            JoranConfigurator configurator = new JoranConfigurator();
            configurator.setContext(context);
            configurator.doConfigure(SafeMessage.class.getResource("/io/jangada/server/logback.xml"));
            // Logback would print its warnings to standard output.
            assertThat(context.getStatusManager().getCopyOfStatusList())
                    .noneMatch(status -> status.getLevel() > Status.INFO);
            OutputStreamAppender<ILoggingEvent> appender = (OutputStreamAppender<ILoggingEvent>)
                    context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender("STDERR");
            LoggingEvent event = new LoggingEvent(
                    "", context.getLogger("Sample"), Level.WARN, "user '{}'", failure, new Object[] {argument});
            return new String(appender.getEncoder().encode(event), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } finally {
            context.stop();
        }
    }
}
