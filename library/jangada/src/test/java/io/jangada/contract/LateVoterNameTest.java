package io.jangada.contract;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.MemberList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The name of a new pod can resolve after its start. Only a JVM of its own can read names from a file. */
@Timeout(120)
@Tag("process")
class LateVoterNameTest {
    private static final List<String> VOTERS = List.of("shop-2.peers:7000");

    @Test
    void onlyAnIpAddressWithThePortOfAVoterWaitsForItsName(@TempDir Path folder) throws Exception {
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djdk.net.hosts.file=" + folder.resolve("hosts"),
                        "-cp",
                        System.getProperty("java.class.path"),
                        getClass().getName())
                .redirectErrorStream(true)
                .start();
        try {
            assertThat(new String(process.getInputStream().readAllBytes(), UTF_8).lines())
                    .contains(
                            "127.0.1.12:7000 is shop-2.peers:7000",
                            "127.0.1.13:7000 is a client",
                            "127.0.1.12:7001 is a client",
                            "shop-5.peers:7000 is a client");
        } finally {
            process.destroyForcibly();
        }
    }

    public static void main(String[] arguments) throws Exception {
        Security.setProperty("networkaddress.cache.ttl", "0");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        for (String self : List.of("127.0.1.12:7000", "127.0.1.13:7000", "127.0.1.12:7001", "shop-5.peers:7000")) {
            publish("");
            FutureTask<Optional<String>> found =
                    new FutureTask<>(() -> MemberList.of(VOTERS).self(self).findSelfAmong(VOTERS));
            Thread search = new Thread(found);
            search.start();
            while (search.isAlive() && search.getState() != Thread.State.TIMED_WAITING) {
                Thread.sleep(10);
            }
            publish("127.0.1.12 shop-2.peers\n127.0.1.12 shop-5.peers\n");
            System.out.println(self + " is " + found.get().orElse("a client"));
        }
    }

    private static void publish(String records) throws IOException {
        Files.writeString(Path.of(System.getProperty("jdk.net.hosts.file")), "127.0.0.1 localhost\n" + records);
    }
}
