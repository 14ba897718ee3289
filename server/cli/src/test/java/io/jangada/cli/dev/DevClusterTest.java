package io.jangada.cli.dev;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.StartException;
import io.jangada.server.net.PortCheck;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a local cluster whose server processes cannot start. */
@Tag("slow")
class DevClusterTest {
    private static final String SERVER_CLASS_PATH = "jangada.server.jar";

    /** A UDP socket claims each port until the JVM ends, so that no other test, in any process, gets it too. */
    private static final List<DatagramSocket> CLAIMS = new ArrayList<>();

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
        DevCluster cluster = new DevCluster(DevLayout.fromBasePort(folder.resolve("dev"), freePort()), SILENT);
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

    /** Returns the first of many free ports, below those that the system gives to outgoing connections. */
    private static int freePort() {
        return ThreadLocalRandom.current()
                .ints(10_000, 32_000)
                .filter(first -> IntStream.range(first, first + 30).allMatch(DevClusterTest::isFree))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isFree(int port) {
        try {
            CLAIMS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
        } catch (IOException e) {
            return false;
        }
        return PortCheck.problem(new HttpUrl(false, "127.0.0.1", port), "--base-port")
                .isEmpty();
    }
}
