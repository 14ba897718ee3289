package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.error.RaftException;
import io.jangada.rig.Outcomes;
import io.jangada.rig.RealRig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Another part of the program fills the heap for a while. Each node then works, or reports that it has failed. */
@Tag("process")
class FullHeapTest {
    private static volatile @Nullable Object filling;

    @ParameterizedTest
    @ValueSource(strings = {"node", "host"})
    void aNodeWorksOrReportsItsFailure(String kind, @TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx48m",
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + folder,
                        "-cp",
                        System.getProperty("java.class.path"),
                        FullHeapTest.class.getName(),
                        kind)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            boolean ended = process.waitFor(4, TimeUnit.MINUTES);
            assertThat(ended && process.exitValue() == 0)
                    .as(Files.readString(output))
                    .isTrue();
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    public static void main(String[] arguments) {
        int status = 1;
        try {
            run(arguments[0].equals("host"));
            status = 0;
        } catch (Throwable e) {
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
        } finally {
            Runtime.getRuntime().halt(status);
        }
    }

    private static void run(boolean hosted) throws Exception {
        RealRig rig = RealRig.overTcp();
        RaftNode<String> node = rig.start(rig.replica(hosted, 1, rig.address(1), "data", new Lines()));
        List<NodeStatus.Health> reported = new CopyOnWriteArrayList<>();
        node.onStatusChange(status -> reported.add(status.health()));
        node.propose(new byte[1]).get(1, TimeUnit.MINUTES);

        fillHeap();

        try {
            node.propose(new byte[1]).get(1, TimeUnit.MINUTES);
        } catch (ExecutionException e) {
            assertThat(e).hasCauseInstanceOf(RaftException.class);
            assertThat(node.status().health()).isEqualTo(NodeStatus.Health.FAILED);
            Outcomes.until(() -> reported.contains(NodeStatus.Health.FAILED));
        }
        rig.stopAll();
    }

    private static void fillHeap() {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(3);
        int size = 1 << 16;
        while (endNanos - System.nanoTime() > 0 || size > 0) {
            try {
                filling = new Object[] {filling, new byte[size]};
            } catch (OutOfMemoryError e) {
                size /= 16;
            }
        }
        filling = null;
    }
}
