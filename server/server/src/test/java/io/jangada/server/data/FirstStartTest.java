package io.jangada.server.data;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.jangada.server.cluster.Identity;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Tests that the identity of a server comes from its data folder after the first start. */
@Isolated("other tests write to the same log")
class FirstStartTest {
    private final Logger logger = (Logger) LoggerFactory.getLogger(FirstStart.class);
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

    private static Identity start(Path folder, String cluster) throws IOException {
        Settings flags = new Settings();
        flags.put(Setting.NAME, "n1", "test");
        flags.put(Setting.INITIAL_CLUSTER, cluster, "test");
        flags.put(Setting.DATA_DIR, folder.toString(), "test");
        ServerConfig config = ConfigReader.read(null, flags, Map.of());
        try (DataFolder opened = DataFolder.open(folder)) {
            return FirstStart.identity(config, opened, null);
        }
    }

    private List<String> warnings() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    @Test
    void anotherInitialClusterHasNoEffectAndIsReported(@TempDir Path folder) throws IOException {
        Identity first = start(folder, "n1=http://127.0.0.1:1,n2=http://127.0.0.1:2");
        assertThat(start(folder, "n2=http://127.0.0.1:2,n1=http://127.0.0.1:1")).isEqualTo(first);
        assertThat(warnings()).isEmpty();
        assertThat(start(folder, "n1=http://127.0.0.1:1,n3=http://127.0.0.1:3")).isEqualTo(first);
        assertThat(warnings())
                .singleElement()
                .asString()
                .contains(
                        "was created for a cluster of", "n2", "but --initial-cluster contains", "n3", "jangada member");
    }
}
