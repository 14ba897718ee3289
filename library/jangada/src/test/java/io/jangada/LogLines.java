package io.jangada;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Records the log lines of a package, from the level INFO, until it is closed. */
public final class LogLines implements AutoCloseable {
    /** The open recorders, because tests run concurrently. */
    private static final List<LogLines> OPEN = new ArrayList<>();

    private final List<String> lines = new CopyOnWriteArrayList<>();
    /** The messages of the logged exceptions. */
    final List<String> causes = new CopyOnWriteArrayList<>();

    private final Logger logger;
    private final AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getThrowableProxy() != null) {
                causes.add(String.valueOf(event.getThrowableProxy().getMessage()));
            }
            lines.add(event.getFormattedMessage());
        }
    };

    public LogLines(String packageName) {
        // SLF4J returns substitutes while another thread initializes it.
        while (!(LoggerFactory.getLogger(packageName) instanceof Logger)) {
            Thread.onSpinWait();
        }
        logger = (Logger) LoggerFactory.getLogger(packageName);

        appender.start();
        synchronized (OPEN) {
            OPEN.add(this);
            logger.setLevel(Level.INFO);
        }
        logger.addAppender(appender);
    }

    List<String> all() {
        return List.copyOf(lines);
    }

    public List<String> with(String text) {
        return lines.stream().filter(line -> line.contains(text)).toList();
    }

    /** Waits for a line that contains all texts, and returns it. Concurrent tests log too, so name a unique text. */
    public String await(String... texts) throws InterruptedException {
        while (true) {
            for (String line : lines) {
                if (Stream.of(texts).allMatch(line::contains)) {
                    return line;
                }
            }
            Thread.sleep(10);
        }
    }

    @Override
    public void close() {
        logger.detachAppender(appender);
        synchronized (OPEN) {
            OPEN.remove(this);
            if (OPEN.stream().noneMatch(other -> other.logger.equals(logger))) {
                logger.setLevel(null);
            }
        }
    }
}
