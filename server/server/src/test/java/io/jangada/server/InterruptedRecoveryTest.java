package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.config.StartException;
import io.jangada.server.data.ForcedRecovery;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InterruptedRecoveryTest {
    @Test
    void aServerDoesNotStartBeforeItsRevisionIsRaised(@TempDir Path folder) throws IOException {
        try (TestServers servers = new TestServers(folder, 1, Map.of())) {
            servers.start(0);
            servers.stop(0);
            setRaising(servers.dataOf(0), true);
            assertThatThrownBy(() -> servers.start(0))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("Repeat that command");
            setRaising(servers.dataOf(0), false);
            servers.start(0);
        }
    }

    private static void setRaising(Path data, boolean raising) throws IOException {
        try (ForcedRecovery recovery = ForcedRecovery.open(data)) {
            recovery.setRaising(raising);
        }
    }
}
