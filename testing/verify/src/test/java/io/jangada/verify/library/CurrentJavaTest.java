package io.jangada.verify.library;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.embedded.EmbeddedJangada;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.ports.FreePorts;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.HealthProbe;
import io.jangada.verify.process.StartScript;
import io.jangada.verify.process.Waiting;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs both servers on the newest installed Java, with the documented options and with {@code sun.misc.Unsafe} denied.
 * {@code -Djava.homes=FOLDER:FOLDER} selects other installations.
 */
@Tag("process")
final class CurrentJavaTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String UNSAFE = "--sun-misc-unsafe-memory-access=";
    private static final String[] WARNINGS = {"WARNING", "VM warning", "[warning]", "Unsafe"};

    private final Path folder;

    CurrentJavaTest(@TempDir Path folder) {
        this.folder = folder;
    }

    static Stream<Arguments> javas() {
        String chosen = System.getProperty("java.homes");
        Stream<Path> homes = chosen == null
                ? Stream.of(newestJava())
                : Stream.of(chosen.split(File.pathSeparator)).map(Path::of);
        return homes.flatMap(home -> Stream.of(false, true).map(denied -> Arguments.of(home, denied)));
    }

    private static Path newestJava() {
        Stream<Path> installed = Stream.ofNullable(new File("/usr/lib/jvm").listFiles())
                .flatMap(Stream::of)
                .map(File::toPath);
        return Stream.concat(Stream.of(Path.of(System.getProperty("java.home"))), installed)
                .filter(home -> Files.exists(home.resolve("release")))
                .max(Comparator.comparingInt(CurrentJavaTest::versionOf))
                .orElseThrow();
    }

    private static int versionOf(Path home) {
        return Integer.parseInt(
                SourceTree.read(home.resolve("release")).replaceFirst("(?s).*JAVA_VERSION=\"(\\d+).*", "$1"));
    }

    @ParameterizedTest
    @MethodSource("javas")
    void theServerPrintsNoWarning(Path home, boolean denied) throws IOException {
        int port = FreePorts.takeRange(2);
        String address = "127.0.0.1:" + port;
        String words = "server --data-dir data --listen-client-urls http://" + address
                + " --listen-peer-urls http://127.0.0.1:" + (port + 1);
        try (ChildProcess server = ChildProcess.start(
                StartScript.command(words.split(" ")),
                folder,
                Map.of("JAVA_HOME", home.toString(), "JANGADA_JAVA_OPTS", denied ? UNSAFE + "deny" : ""),
                folder.resolve("log"))) {
            Waiting.until("health", LIMIT, () -> !server.isAlive() || HealthProbe.isHealthy(address), server::log);
            Program.use(address);
            server.terminate();
            assertThat(server.awaitExit(LIMIT)).as(server.log()).isZero();
            assertThat(server.log()).doesNotContain(WARNINGS);
        }
    }

    @ParameterizedTest
    @MethodSource("javas")
    void theEmbeddedServerPrintsNoWarning(Path home, boolean denied) {
        List<String> command = new ArrayList<>(List.of(home.resolve("bin/java").toString(), "-XX:TieredStopAtLevel=1"));
        command.add("--enable-native-access=ALL-UNNAMED");
        if (denied) {
            command.add(UNSAFE + "deny");
        }
        // Without a configuration, Logback prints the debug lines of Netty.
        command.add("-Dlogback.configurationFile=io/jangada/server/logback.xml");
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Program.class.getName()));
        ChildProcess.Finished program = ChildProcess.run(command, folder, "", LIMIT);
        assertThat(program.exitCode()).as(program.output()).isZero();
        assertThat(program.output()).doesNotContain(WARNINGS);
    }

    /** Starts an embedded server with a data folder, and uses it. */
    static final class Program {
        private Program() {}

        public static void main(String[] args) throws IOException {
            try (EmbeddedJangada server =
                    EmbeddedJangada.builder().dataFolder(Path.of("data")).start()) {
                use(server.endpoint().getAuthority());
            }
        }

        /** Each of gRPC, JSON and the metrics has its own libraries. */
        static void use(String address) throws IOException {
            ByteString text = ByteString.copyFromUtf8("red");
            var _ = ServerEndpoint.parse(address, LIMIT)
                    .kv()
                    .put(PutRequest.newBuilder().setKey(text).setValue(text).build());
            URLConnection range =
                    URI.create("http://" + address + "/v3/kv/range").toURL().openConnection();
            range.setDoOutput(true);
            range.getOutputStream().write("{\"key\": \"cmVk\"}".getBytes(StandardCharsets.UTF_8));
            try (InputStream answer = range.getInputStream();
                    InputStream metrics =
                            URI.create("http://" + address + "/metrics").toURL().openStream()) {
                assertThat(answer).asString(StandardCharsets.UTF_8).contains("\"value\":\"cmVk\"");
                assertThat(metrics).asString(StandardCharsets.UTF_8).contains("etcd_server_has_leader");
            }
        }
    }
}
