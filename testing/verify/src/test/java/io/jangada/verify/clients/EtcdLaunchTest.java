package io.jangada.verify.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.ports.FreePorts;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.ServerCommand;
import io.jangada.verify.process.Waiting;
import io.netty.channel.epoll.Epoll;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts the command {@code etcd} as etcd's end-to-end tests do: with Unix sockets, and waiting for log lines. */
@Timeout(300)
@Tag("process")
final class EtcdLaunchTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final String[] READY = {
        "ready to serve client requests", "published", "enabled capabilities for version 3.6", "serving insecure client"
    };

    private final Path folder;
    private final List<Integer> ports = FreePorts.take(2);

    EtcdLaunchTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void theReadyLinesFollowTheElectionAndAKilledMemberReturns() {
        assumeTrue(Epoll.isAvailable(), "Unix sockets need epoll");
        try (ChildProcess first = start(0, "first")) {
            await(first, "listening for client requests on");
            assertThat(first.log()).doesNotContain(READY);
            try (ChildProcess second = start(1, "second")) {
                await(second, READY);
                second.kill9();
            }
            try (ChildProcess second = start(1, "again")) {
                await(first, READY);
                await(second, READY);
                jangada("put", "a", "b");
                Waiting.until(
                        "the sockets are listed",
                        LIMIT,
                        () -> jangada("member", "list").contains("unix://clients0"),
                        first::log);
                assertThat(jangada("status")).contains("e0");
                assertThat(jangada("member", "add", "e2", "--learner", "--peer-url", "unix://localhost:2"))
                        .contains("e0=unix://localhost:0", "listen-client-urls: unix://localhost:2.clients");
                second.terminate();
                assertThat(second.awaitExit(LIMIT)).isZero();
                assertThat(folder.resolve("localhost:1")).doesNotExist();
            }
        }
    }

    private ChildProcess start(int member, String log) {
        List<String> command = ServerCommand.etcd(
                "--name=e" + member,
                "--listen-client-urls=http://127.0.0.1:" + ports.get(member) + ",unix://clients" + member,
                "--advertise-client-urls=unix://clients" + member,
                "--listen-peer-urls=unix://localhost:" + member,
                "--initial-advertise-peer-urls=unix://localhost:" + member,
                "--initial-cluster=e0=unix://localhost:0,e1=unix://localhost:1");
        return ChildProcess.start(command, folder, Map.of(), folder.resolve(log + ".log"));
    }

    private static void await(ChildProcess server, String... lines) {
        for (String line : lines) {
            Waiting.until(line, LIMIT, () -> server.log().contains(line), server::log);
        }
    }

    private String jangada(String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--endpoints=127.0.0.1:" + ports.get(0), "--timeout=60000"));
        ChildProcess.Finished finished = LocalCommand.run(all.toArray(String[]::new));
        assertThat(finished.exitCode()).as(finished.output()).isZero();
        return finished.output();
    }
}
