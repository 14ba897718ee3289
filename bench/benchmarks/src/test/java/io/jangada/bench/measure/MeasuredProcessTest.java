package io.jangada.bench.measure;

import static org.assertj.core.api.Assertions.assertThatIOException;

import io.jangada.bench.group.Cluster;
import io.jangada.bench.group.Library;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MeasuredProcessTest {
    @Test
    void aNodeThatCannotStartReportsItsReason(@TempDir Path folder) throws IOException {
        List<String> command = Library.JANGADA.command(64, "-XX:+NoSuchOption");
        try (MeasuredProcess node = MeasuredProcess.start(command, 1, folder, List.of())) {
            node.handle().onExit().join();
            assertThatIOException().isThrownBy(() -> node.ask("leads")).withMessageContaining("NoSuchOption");
        }
    }

    @Test
    @Tag("slow")
    void aNodeWithoutMemoryEndsAndReportsThat(@TempDir Path folder) throws Exception {
        try (Cluster cluster = Cluster.start(Library.JANGADA.command(64), 1, folder)) {
            assertThatIOException()
                    .isThrownBy(() -> cluster.run(Load.closed(1, 128 << 20, 1)))
                    .withMessageContaining("a node has ended; check --heap")
                    .withMessageContaining("Terminating due to java.lang.OutOfMemoryError");
        }
    }
}
