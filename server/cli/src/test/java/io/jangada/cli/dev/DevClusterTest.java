package io.jangada.cli.dev;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.ports.FreePorts;
import io.jangada.server.config.StartException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a local cluster whose server processes cannot start. */
@Tag("process")
class DevClusterTest {
    private static final String SERVER_CLASS_PATH = "jangada.server.jar";

    private static final DevScreen SILENT = new DevScreen() {
        @Override
        public void starting(DevLayout layout) {}

        @Override
        public void progress(String event) {}

        @Override
        public void running(DevLayout layout, String leader, Map<String, Long> pids) {}

        @Override
        public void line(String text) {}
    };

    @AfterEach
    void restoreClassPath() {
        System.clearProperty(SERVER_CLASS_PATH);
    }

    /** The servers miss the library of the client port, which they need after the threads of the node have started. */
    @Test
    @Timeout(120)
    void aServerWithAMissingLibraryEndsTheCluster(@TempDir Path folder) throws IOException {
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        System.setProperty(
                SERVER_CLASS_PATH,
                Arrays.stream(classPath.split(File.pathSeparator, -1))
                        .filter(entry -> !entry.contains("etcd-proto"))
                        .map(entry -> withoutLibraries(Path.of(entry), folder))
                        .collect(Collectors.joining(File.pathSeparator)));
        DevCluster cluster =
                new DevCluster(DevLayout.fromBasePort(folder.resolve("dev"), FreePorts.takeRange(30)), SILENT);
        try {
            assertThatThrownBy(() -> cluster.run(false))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("stopped with exit code 5. The end of its log")
                    .hasMessageContaining("a part of the program cannot be loaded");
        } finally {
            cluster.stop();
        }
    }

    /** Copies the jar of the server, because it also uses the libraries in the folder beside it. */
    private static String withoutLibraries(Path entry, Path folder) {
        String name = entry.getFileName().toString();
        if (!name.matches("jangada-(server|cli)-.*\\.jar")) {
            return entry.toString();
        }
        try {
            return Files.copy(entry, folder.resolve(name)).toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
