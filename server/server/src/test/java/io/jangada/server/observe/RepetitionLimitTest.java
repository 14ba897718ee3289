package io.jangada.server.observe;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that repeated messages are limited and counted, and that all other messages are logged. */
class RepetitionLimitTest {
    private final LoggerContext context = new LoggerContext();
    private final RepetitionLimit limit = new RepetitionLimit();
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final Logger log = context.getLogger("server.Calls");

    @BeforeEach
    void start() {
        limit.setContext(context);
        context.addTurboFilter(limit);
        lines.start();
        context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME).addAppender(lines);
        log.setLevel(Level.INFO);
    }

    @AfterEach
    void stop() {
        context.stop();
    }

    @Test
    void messagesOfOneTypeAreLimitedAndCounted() {
        for (int i = 0; i < 1_000; i++) {
            log.warn("slow request: {} took {} ms", "put", i);
        }
        log.warn("the disk is nearly full");
        assertThat(texts())
                .hasSize(RepetitionLimit.MAX_LINES + 1)
                .startsWith("slow request: put took 0 ms")
                .endsWith("slow request: put took 9 ms", "the disk is nearly full");
        limit.endMinute();
        assertThat(texts())
                .endsWith("left out in the last minute: 990 more messages like \"slow request: {} took {} ms\"");
        assertThat(lines.list).last().satisfies(line -> {
            assertThat(line.getLevel()).isEqualTo(Level.WARN);
            assertThat(line.getLoggerName()).isEqualTo("server.Calls");
        });
        log.warn("slow request: {} took {} ms", "get", 7);
        assertThat(texts()).endsWith("slow request: get took 7 ms");
    }

    @Test
    void stackTracesAreLimitedFurther() {
        for (int i = 0; i < 5; i++) {
            log.warn("{} broke", "a connection", new IOException("reset"));
            log.error("cannot write", new IOException("full"));
        }
        assertThat(texts()).containsExactly("a connection broke", "cannot write", "a connection broke", "cannot write");
    }

    @Test
    void messagesBelowTheLevelAreNotCounted() {
        for (int i = 0; i < 100; i++) {
            log.debug("looked again");
        }
        log.setLevel(Level.DEBUG);
        log.debug("looked again");
        limit.endMinute();
        assertThat(texts()).containsExactly("looked again");
    }

    @Test
    void messagesWithValuesInTheirTextsAreLimitedToo() {
        for (int i = 0; i < 10_000; i++) {
            log.info("value " + i);
        }
        assertThat(texts()).hasSizeLessThan(1_000);
    }

    private List<String> texts() {
        return lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
}
