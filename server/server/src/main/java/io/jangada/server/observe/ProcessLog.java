package io.jangada.server.observe;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.Layout;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.rolling.RollingFileAppender;
import io.jangada.server.config.ConfigException;
import io.jangada.server.config.LogRotation;
import io.jangada.server.config.LogSettings;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Applies the log settings to a server process. Its file {@code logback.xml} has their defaults. Each output has an
 * {@link OutputQueue}, so a thread that logs never waits for it.
 */
public final class ProcessLog {
    /** Equal to the pattern in {@code logback.xml}. */
    private static final String TEXT = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0}: %safeMessage";

    private ProcessLog() {}

    /**
     * Changes the log of this process. Default settings have no effect, so they keep a user's Logback configuration.
     *
     * @throws ConfigException if a file cannot be written
     */
    public static void configure(LogSettings settings) {
        if (!settings.equals(LogSettings.DEFAULT)) {
            configure((LoggerContext) LoggerFactory.getILoggerFactory(), settings);
        }
    }

    static void configure(LoggerContext context, LogSettings settings) {
        List<OutputStreamAppender<ILoggingEvent>> appenders = settings.outputs().stream()
                .map(output -> appender(context, output, settings))
                .toList();
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.detachAndStopAllAppenders();
        appenders.forEach(each -> root.addAppender(each instanceof FileAppender ? new QueuedFile(each) : each));
        Level level = Level.convertAnSLF4JLevel(settings.level());
        root.setLevel(level);
        // Some libraries have their own level, to be quieter than the rest.
        for (Logger logger : context.getLoggerList()) {
            if (logger.getLevel() != null && !logger.getLevel().isGreaterOrEqual(level)) {
                logger.setLevel(level);
            }
        }
        if (settings.rotation() != null && appenders.stream().noneMatch(FileAppender.class::isInstance)) {
            context.getLogger(ProcessLog.class)
                    .warn("--enable-log-rotation has no effect, because --log-outputs contains no file");
        }
    }

    private static OutputStreamAppender<ILoggingEvent> appender(
            LoggerContext context, String output, LogSettings settings) {
        Layout<ILoggingEvent> layout = settings.json() ? new JsonLogLine() : text();
        layout.setContext(context);
        layout.start();
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.setLayout(layout);
        encoder.start();
        OutputStreamAppender<ILoggingEvent> appender = switch (output) {
            case LogSettings.STDERR -> console("System.err");
            case LogSettings.STDOUT -> console("System.out");
            default -> file(output, settings.rotation());
        };
        appender.setContext(context);
        appender.setName(output);
        appender.setEncoder(encoder);
        appender.start();
        return appender;
    }

    /** Passes events to the appender of a file on the thread of a queue, because a rotation also waits for the disk. */
    private static final class QueuedFile extends AppenderBase<ILoggingEvent> {
        private final Appender<ILoggingEvent> file;
        private final OutputQueue queue;

        QueuedFile(Appender<ILoggingEvent> file) {
            this.file = file;
            this.queue = OutputQueue.ofProcess(file.getName());
            setContext(file.getContext());
            start();
        }

        @Override
        protected void append(ILoggingEvent event) {
            event.prepareForDeferredProcessing();
            queue.add(String.valueOf(event.getFormattedMessage()).length(), 1, () -> file.doAppend(event));
        }

        @Override
        public void stop() {
            super.stop();
            queue.add(0, 0, file::stop);
            queue.close();
        }
    }

    private static Layout<ILoggingEvent> text() {
        PatternLayout layout = new PatternLayout();
        layout.getInstanceConverterMap().put("safeMessage", SafeMessage::new);
        layout.setPattern(TEXT);
        return layout;
    }

    private static ConsoleAppender<ILoggingEvent> console(String target) {
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setTarget(target);
        return appender;
    }

    private static FileAppender<ILoggingEvent> file(String path, @Nullable LogRotation rotation) {
        try {
            // Logback would continue without the file and without a message.
            new FileOutputStream(path, true).close();
        } catch (IOException e) {
            throw new ConfigException("Cannot write the log to " + e.getMessage()
                    + ". Create its folder, permit this user to write there, or change --log-outputs.");
        }
        if (rotation == null) {
            FileAppender<ILoggingEvent> appender = new FileAppender<>();
            appender.setFile(path);
            return appender;
        }
        LogRollover rollover = new LogRollover(path, rotation);
        rollover.start();
        RollingFileAppender<ILoggingEvent> appender = new RollingFileAppender<>();
        appender.setFile(path);
        appender.setRollingPolicy(rollover);
        return appender;
    }
}
