package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.cli.client.ClusterClient;
import io.jangada.cli.client.KeyWatch;
import io.jangada.cli.client.StreamClient;
import io.jangada.etcd.admin.LogoutRequest;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.client.UserLogin;
import io.jangada.server.command.ExitCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The option {@code --user}, with a cluster that has users. */
class UserOptionTest {
    private final Path folder;

    UserOptionTest(@TempDir Path folder) {
        this.folder = folder;
    }

    /** Adds root with all permissions, and alice with those for keys that start with a. */
    private static void addUsers(TestTerminal terminal, String endpoint) {
        for (String command : List.of(
                "role add a",
                "role grant-permission a readwrite a b",
                "user add root:pw:root",
                "user add alice:\uFEFFpw:alice\r",
                "user grant-role alice a",
                "auth enable")) {
            terminal.succeeds((command + " --endpoints=" + endpoint).split(" ", -1));
        }
    }

    /** A logout stands for the expiry of the token, which has the same error. */
    @Test
    void aLongCommandLogsInAgain() throws Exception {
        try (TestCluster cluster = new TestCluster(folder, 1);
                TestTerminal terminal = new TestTerminal()) {
            ServerEndpoint server = ServerEndpoint.parse(cluster.endpoint(0), Duration.ofMinutes(1))
                    .as(new UserLogin("root", "pw"));
            ClusterClient client = new ClusterClient(List.of(server));
            long lease = client.grant(600).getID();
            Duration ttl = Duration.ofMinutes(10);
            for (String command : List.of("user add root:pw", "auth enable", "put a 1 --user=root:pw")) {
                terminal.succeeds((command + " --endpoints=" + server).split(" ", -1));
            }
            assertThat(client.keepAlive(lease, ttl).getTTL()).isPositive();

            assertThat(server.admin().logout(LogoutRequest.getDefaultInstance()))
                    .isNotNull();
            assertThat(client.keepAlive(lease, ttl).getTTL()).isPositive();

            assertThat(server.admin().logout(LogoutRequest.getDefaultInstance()))
                    .isNotNull();
            WatchCreateRequest watch = WatchCreateRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("a"))
                    .setStartRevision(1)
                    .build();
            List<Integer> events = new ArrayList<>();
            new KeyWatch(new StreamClient(List.of(server), notice -> {}), watch)
                    .run(response -> !events.add(response.getEventsCount()));
            assertThat(events).containsExactly(1);
        }
    }

    @Test
    void oneLoginWorksOnAllServers() throws Exception {
        try (TestCluster cluster = new TestCluster(folder, 3);
                TestTerminal terminal = new TestTerminal()) {
            cluster.awaitClientUrls();
            addUsers(terminal, cluster.endpoint(0));
            String alice = "--user=alice:pw:alice";
            String root = "--user=\uFEFFroot:pw:root\r";
            for (int i = 0; i < 3; i++) {
                terminal.succeeds("put", "--endpoints=" + cluster.endpoint(i), alice, "a" + i, "1");
            }
            String all = "--endpoints=" + cluster.endpoint(0) + "," + cluster.endpoint(1) + "," + cluster.endpoint(2);
            terminal.succeeds("get", all, alice, "--prefix", "a");
            assertThat(terminal.out.toString()).contains("a0", "a1", "a2");
            assertThat(terminal.run("get", all, alice, "b")).isEqualTo(ExitCode.FAILED);
            assertThat(terminal.err.toString()).contains("permission denied", "jangada role grant-permission");
            assertThat(terminal.run("get", all, "a0")).isEqualTo(ExitCode.FAILED);
            assertThat(terminal.err.toString()).contains("user name is empty", "log in with --user");
            assertThat(terminal.run("get", all, "--user=alice:wrong", "a0")).isEqualTo(ExitCode.FAILED);
            assertThat(terminal.err.toString()).contains("invalid user ID or password");
            terminal.succeeds("usage", all, alice, "a", "--limit=2");
            assertThat(terminal.out.toString())
                    .containsPattern("3 +9 B +0 +0 B +\\S+ +\\(total, with 1 more groups\\)");
            assertThat(terminal.run("usage", all, alice)).isEqualTo(ExitCode.FAILED);
            assertThat(terminal.run("usage", all, alice, "--depth=0")).isEqualTo(ExitCode.USAGE);
            String backup = folder.resolve("backup").toString();
            assertThat(terminal.run("snapshot", "save", all, alice, backup)).isEqualTo(ExitCode.FAILED);
            terminal.succeeds("snapshot", "save", all, root, backup);
            terminal.succeeds("status", all, alice);
            terminal.succeeds("transfer", all, root);
            terminal.succeeds("defrag", "--cluster", "--endpoints=" + cluster.endpoint(0), root);
            assertThat(terminal.out.toString().lines().filter(line -> line.startsWith("Finished defragmenting")))
                    .hasSize(3);
            cluster.stop(2);
            assertThat(terminal.run("status", "--endpoints=" + cluster.endpoint(0), root))
                    .isEqualTo(ExitCode.FAILED);
            assertThat(terminal.out.toString()).containsPattern("\\(n3\\) .* this voter is silent");
        }
    }
}
