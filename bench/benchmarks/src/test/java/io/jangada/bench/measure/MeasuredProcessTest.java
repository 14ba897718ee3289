package io.jangada.bench.measure;

import static org.assertj.core.api.Assertions.assertThatIOException;

import io.jangada.bench.group.Cluster;
import io.jangada.bench.run.Contender;
import io.jangada.bench.run.Contender.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
final class MeasuredProcessTest {
    @Test
    void aNodeThatCannotStartReportsItsReason(@TempDir Path folder) throws IOException {
        List<String> command = node("-XX:+NoSuchOption");
        try (MeasuredProcess node = MeasuredProcess.start(command, 1, folder, List.of())) {
            node.handle().onExit().join();
            assertThatIOException().isThrownBy(() -> node.ask("leads")).withMessageContaining("NoSuchOption");
        }
    }

    @Test
    void aNodeWithoutMemoryEndsAndReportsThat(@TempDir Path folder) throws Exception {
        try (Cluster cluster = Cluster.start(node(), 1, folder, Duration.ZERO)) {
            assertThatIOException()
                    .isThrownBy(() -> cluster.run(Load.closed(1, 128 << 20, 1)))
                    .withMessageContaining("a node has ended")
                    .withMessageContaining("Terminating due to java.lang.OutOfMemoryError");
        }
    }

    private static List<String> node(String... javaOptions) throws IOException {
        return new Contender(Kind.JANGADA, Path.of("")).java("io.jangada.bench.group.JangadaNode", 64, javaOptions);
    }
}
