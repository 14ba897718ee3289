package io.jangada.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a member with a new address is found within seconds. */
@Tag("process")
class NameCacheTest {
    private static final String NAME = "n2.peer";

    /** Resolves the name before and after its address changes, in a process that reads host names from a file. */
    static final class MovingHost {
        private MovingHost() {}

        public static void main(String[] args) throws IOException, InterruptedException {
            Path hosts = Path.of(args[0]);
            NameCache.shorten();
            String before = InetAddress.getAllByName(NAME)[0].getHostAddress();
            Files.writeString(hosts, "127.0.0.3 " + NAME + "\n");
            TimeUnit.SECONDS.sleep(2);
            System.out.println(before + " " + InetAddress.getAllByName(NAME)[0].getHostAddress());
        }
    }

    @Test
    void aNewAddressIsFoundAfterTwoSeconds(@TempDir Path folder) throws IOException, InterruptedException {
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.2 " + NAME + "\n");
        Process child = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Djdk.net.hosts.file=" + hosts,
                        "-cp",
                        System.getProperty("java.class.path"),
                        MovingHost.class.getName(),
                        hosts.toString())
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            String told = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(told.strip()).isEqualTo("127.0.0.2 127.0.0.3");
            assertThat(child.waitFor(30, TimeUnit.SECONDS)).isTrue();
        } finally {
            child.destroyForcibly();
        }
    }
}
