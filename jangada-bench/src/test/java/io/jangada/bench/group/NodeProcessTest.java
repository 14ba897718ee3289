package io.jangada.bench.group;

import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeProcessTest {
    @Test
    void aNodeThatCannotStartReportsItsReason(@TempDir Path folder) throws IOException {
        List<String> command = Library.JANGADA.command(64, "-XX:+NoSuchOption");
        try (NodeProcess node = NodeProcess.start(command, 1, folder, List.of())) {
            node.handle().onExit().join();
            assertThatIOException().isThrownBy(() -> node.ask("leads")).withMessageContaining("NoSuchOption");
        }
    }
}
