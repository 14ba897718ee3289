package io.jangada.contract;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Records the log lines of one logger, from the level INFO, until it is closed. */
final class NodeLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Logger logger;

    NodeLog(String name) {
        // SLF4J returns substitutes while another thread initializes it.
        while (!(LoggerFactory.getLogger(name) instanceof Logger)) {
            Thread.onSpinWait();
        }
        logger = (Logger) LoggerFactory.getLogger(name);
        start();
        logger.setLevel(Level.INFO);
        logger.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
        lines.add(event.getFormattedMessage());
    }

    List<String> with(String text) {
        return lines.stream().filter(line -> line.contains(text)).toList();
    }

    /** Keeps the level, because a concurrent test can record the same logger. */
    @Override
    public void close() {
        logger.detachAppender(this);
    }
}
