package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.core.model.NodeId;
import io.jangada.ports.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/**
 * After the first start, the members in the data folder count. If the builder names others, the node logs a warning.
 */
@Timeout(120)
@Isolated("other tests write to the same log")
class OtherMembersTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(Jangada.class);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @BeforeEach
    void listen() {
        logger.setLevel(Level.WARN);
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(log);
        logger.setLevel(null);
    }

    private static Jangada<String> alone(Path folder) {
        return Jangada.builder(new Lines()).directory(folder).self(NodeId.of(1), "127.0.0.1:0");
    }

    private List<String> warnings() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void theWarningNamesTheMembersInTheFolderAndInTheBuilder(@TempDir Path folder) throws Exception {
        startAndPropose(alone(folder));
        startAndPropose(alone(folder));
        assertThat(warnings()).isEmpty();
        startAndPropose(alone(folder).peer(NodeId.of(2), "127.0.0.1:" + FreePorts.next()));
        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("has the members [1], but self() and peer() name [1, 2]");
    }

    @Test
    void theWarningNamesAnAddressThatHasNoEffect(@TempDir Path folder) throws Exception {
        startAndPropose(onNetwork(folder, "first:1"));
        startAndPropose(onNetwork(folder, "second:1"));
        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("has the address first:1 for node 1, but the settings have second:1");
    }

    private static Jangada<String> onNetwork(Path folder, String address) {
        return Jangada.builder(new Lines())
                .directory(folder)
                .network(new LocalNetwork())
                .self(NodeId.of(1), address);
    }

    @Test
    void aNodeWarnsIfItsSettingsLackThePeersOfItsFirstStart(@TempDir Path folder) throws Exception {
        onNetwork(folder, "n1:1").peer(NodeId.of(2), "n2:1").start().close();
        onNetwork(folder, "n1:1").start().close();
        assertThat(warnings())
                .singleElement()
                .asString()
                .contains("has the members [1, 2], but self() and peer() name [1]");
    }

    @Test
    void aHostRestartsItsGroupsWithoutAWarning(@TempDir Path folder) throws Exception {
        try (RaftHost host = RaftHost.builder()
                .self(NodeId.of(1), "n1:1")
                .network(new LocalNetwork())
                .directory(folder)
                .start()) {
            host.group(new GroupId(7), new Lines())
                    .peer(NodeId.of(2), "n2:1")
                    .start()
                    .close();
            host.group(new GroupId(7), new Lines()).start().close();
        }
        assertThat(warnings()).isEmpty();
    }

    private static void startAndPropose(Jangada<String> builder) throws Exception {
        try (RaftNode<String> node = builder.start()) {
            assertThat(node.propose("line".getBytes(StandardCharsets.UTF_8)).get(60, TimeUnit.SECONDS))
                    .isNotNull();
        }
    }
}
