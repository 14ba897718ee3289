package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests which libraries the process of a command starts. */
@Tag("process")
final class CommandStartTest {
    @Test
    void aClientLoadsNeitherLogbackNorNativeCode(@TempDir Path folder) throws Exception {
        try (Socket closedPort = new Socket(Proxy.NO_PROXY)) {
            closedPort.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
            String endpoint = "127.0.0.1:" + closedPort.getLocalPort();
            String log = "-Xlog:class+load:file=classes";
            assertThat(run(folder, log, Main.class.getName(), "get", "key", "--endpoints", endpoint))
                    .startsWith("jangada: ")
                    .contains("Cannot reach a server at " + endpoint);
        }
        assertThat(Files.readAllLines(folder.resolve("classes")))
                .filteredOn(line -> line.contains(" ch.qos.logback.") || line.contains(".epoll.Native "))
                .isEmpty();
    }

    @Test
    void warningsAndErrorsFollowTheConfigurationOfLogback(@TempDir Path folder) throws Exception {
        assertThat(run(folder, Lines.class.getName()))
                .contains("WARN  Loop: slow 1", "ERROR Part: failed 2", "IOException: the cause")
                .doesNotContain("hidden", "SLF4J");
    }

    @Test
    void aUserCanChooseTheLevel(@TempDir Path folder) throws Exception {
        assertThat(run(folder, "-Djangada.log.level=INFO", Lines.class.getName()))
                .contains("INFO  Part: hidden");
    }

    private static String run(Path folder, String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow"));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        Process process = builder.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        process.waitFor();
        return output;
    }

    /** Logs as the libraries of a command do. */
    static final class Lines {
        private Lines() {}

        public static void main(String[] args) {
            Main.prepareCommand("get");
            LoggerFactory.getLogger("io.jangada.Part").info("hidden");
            LoggerFactory.getLogger("software.amazon.Client").error("hidden credentials");
            LoggerFactory.getLogger("io.netty.Loop").warn("slow {}", 1);
            LoggerFactory.getLogger("io.jangada.Part").error("failed {}", 2, new IOException("the cause"));
        }
    }
}
