package io.jangada.server.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.ports.FreePorts;
import io.jangada.server.IgnoredEvents;
import io.jangada.server.JangadaServer;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a server process ends if Java throws an error while the server starts, such as for a missing class. */
class StartErrorTest {

    /** The server needs this library for the client port, after the threads of the node have started. */
    private static final String MISSING = "etcd-proto";

    @Test
    @Tag("process")
    void aMissingLibraryEndsTheProcessWithAnExplanation(@TempDir Path folder) throws Exception {
        String classPath = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        String incomplete = Arrays.stream(classPath.split(File.pathSeparator, -1))
                .filter(entry -> !entry.contains(MISSING))
                .collect(Collectors.joining(File.pathSeparator));
        Path log = folder.resolve("log");
        List<Integer> ports = FreePorts.take(2);
        Process server = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Xmx128m",
                        "-cp",
                        incomplete,
                        ServerMain.class.getName(),
                        "--data-dir",
                        folder.resolve("data").toString(),
                        "--listen-client-urls",
                        "http://127.0.0.1:" + ports.get(0),
                        "--listen-peer-urls",
                        "http://127.0.0.1:" + ports.get(1))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            boolean ended = server.waitFor(60, TimeUnit.SECONDS);
            String output = Files.readString(log);
            assertThat(ended).as(output).isTrue();
            assertThat(server.exitValue()).as(output).isEqualTo(ExitCode.CANNOT_START);
            assertThat(output.lines().reduce("", (before, line) -> line))
                    .startsWith("jangada: cannot start member default (data folder " + folder.resolve("data"))
                    .contains("cannot be loaded", "io/jangada/etcd/", "install it again");
        } finally {
            server.destroyForcibly();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "peer-"})
    void aWrongTlsFileCreatesNoMember(String prefix, @TempDir Path folder) throws Exception {
        String wrong = Files.writeString(folder.resolve("wrong.pem"), "text").toString();
        List<String> addresses = FreePorts.addresses(2);
        String client = (prefix.isEmpty() ? "https://" : "http://") + addresses.get(0);
        String peer = (prefix.isEmpty() ? "http://" : "https://") + addresses.get(1);
        Map<String, String> flags = Map.of(
                "data-dir",
                folder.resolve("data").toString(),
                "listen-client-urls",
                client,
                "advertise-client-urls",
                client,
                "listen-peer-urls",
                peer,
                "initial-advertise-peer-urls",
                peer,
                prefix + "cert-file",
                wrong,
                prefix + "key-file",
                wrong,
                prefix + "trusted-ca-file",
                wrong);

        assertThatThrownBy(() -> JangadaServer.start(EtcdSettings.read(flags, Map.of(), _ -> {}), new IgnoredEvents()))
                .hasMessageContaining("contains no");
        assertThat(folder.resolve("data")).doesNotExist();
    }
}
