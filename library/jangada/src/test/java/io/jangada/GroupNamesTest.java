package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.error.RaftException;
import io.jangada.core.config.Timing;
import io.jangada.core.model.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** The log lines and exceptions of a node on a host name its group. */
@Timeout(120)
@Isolated
class GroupNamesTest {
    private static final GroupId GROUP = new GroupId(77);
    private static final String PREFIX = "group " + GROUP + ": ";

    private static RaftHost host() throws IOException {
        return RaftHost.builder()
                .self(NodeId.of(1), "localhost:10001")
                .inMemory()
                .network(new LocalNetwork())
                .start();
    }

    @Test
    void logLinesNameTheGroup() throws IOException {
        Queue<String> lines = new ConcurrentLinkedQueue<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                lines.add(event.getFormattedMessage());
            }
        };
        appender.start();
        Logger logger = (Logger) LoggerFactory.getLogger("io.jangada.node");
        Level level = logger.getLevel();
        logger.setLevel(Level.INFO);
        logger.addAppender(appender);
        try (RaftHost host = host()) {
            RaftNode<String> node = host.group(GROUP, new Lines()).start();
            node.reconfigure(settings -> settings.withRequestTimeout(Duration.ofMinutes(1)));
            node.propose(new byte[1]).join();
            node.takeSnapshot().join();
        } finally {
            logger.detachAppender(appender);
            logger.setLevel(level);
        }
        assertThat(lines).allMatch(line -> line.startsWith(PREFIX));
        assertThat(String.join("\n", lines)).contains("LEADER", "took a snapshot", "requestTimeout");
    }

    @Test
    void eachLogStatementOfANodeCanNameAGroup() throws IOException {
        Pattern unnamed = Pattern.compile("LOG\\.(info|warn|error)\\(\\s*+(?!inGroup\\(|\"[^\"]*group \\{})");
        List<String> ofWholeProcess = List.of("GuardedExecutor.java", "LogProviderCheck.java");
        try (Stream<Path> files = Files.walk(Path.of("../node/src/main/java"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!ofWholeProcess.contains(file.getFileName().toString())
                        && !file.endsWith(Path.of("host").resolve(file.getFileName()))) {
                    assertThat(unnamed.matcher(Files.readString(file)).find())
                            .as("a line without inGroup in %s", file)
                            .isFalse();
                }
            }
        }
    }

    @Test
    void exceptionsNameTheGroup() throws IOException {
        try (RaftHost host = host()) {
            RaftNode<String> node = host.group(GROUP, new Lines())
                    .join()
                    .requestTimeout(Duration.ofMillis(50))
                    .start();
            assertNamed(node.propose(new byte[3 << 20]));
            assertNamed(node.propose(new byte[1]));
            assertNamed(node.readBarrier());
            assertThatThrownBy(() -> node.reconfigure(settings -> settings.withTiming(Timing.ofMillis(7, 300, 600))))
                    .hasMessageStartingWith(PREFIX);
            node.close();
            assertNamed(node.propose(new byte[1]));
            assertNamed(node.proposeAll(List.of(new byte[1])).get(0));
            assertNamed(node.stepDown());
            assertNamed(node.takeSnapshot());
        }
    }

    private static void assertNamed(CompletableFuture<?> request) {
        assertThatThrownBy(request::join)
                .cause()
                .hasMessageStartingWith(PREFIX)
                .isInstanceOfSatisfying(RaftException.class, failure -> assertThat(failure.group())
                        .contains(GROUP));
    }
}
