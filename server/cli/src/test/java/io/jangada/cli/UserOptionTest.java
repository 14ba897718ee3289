package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.etcd.auth.Permission;
import io.jangada.etcd.rpc.AuthEnableRequest;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.AuthRoleAddRequest;
import io.jangada.etcd.rpc.AuthRoleGrantPermissionRequest;
import io.jangada.etcd.rpc.AuthUserAddRequest;
import io.jangada.etcd.rpc.AuthUserGrantRoleRequest;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.command.ExitCode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The option {@code --user}, with a cluster that has users. */
class UserOptionTest {
    private final Path folder;

    UserOptionTest(@TempDir Path folder) {
        this.folder = folder;
    }

    /** Adds root with all permissions, and alice with those for keys that start with a. */
    private static void addUsers(String endpoint) {
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(
                ServerEndpoint.parse(endpoint, Duration.ofSeconds(20)).kv().getChannel());
        auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("a").build());
        auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName("a")
                .setPerm(Permission.newBuilder()
                        .setPermType(Permission.Type.READWRITE)
                        .setKey(ByteString.copyFromUtf8("a"))
                        .setRangeEnd(ByteString.copyFromUtf8("b")))
                .build());
        Map.of("root", "root", "alice", "a").forEach((user, role) -> {
            auth.userAdd(AuthUserAddRequest.newBuilder()
                    .setName(user)
                    .setPassword("pw:" + user)
                    .build());
            auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                    .setUser(user)
                    .setRole(role)
                    .build());
        });
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }

    @Test
    void oneLoginWorksOnAllServers() throws Exception {
        try (TestCluster cluster = new TestCluster(folder, 3);
                TestTerminal terminal = new TestTerminal()) {
            addUsers(cluster.endpoint(0));
            String alice = "--user=alice:pw:alice";
            String root = "--user=root:pw:root";
            for (int i = 0; i < 3; i++) {
                terminal.succeeds("put", "--endpoints=" + cluster.endpoint(i), alice, "a" + i, "1");
            }
            String all = "--endpoints=" + cluster.endpoint(0) + "," + cluster.endpoint(1) + "," + cluster.endpoint(2);
            terminal.succeeds("get", all, alice, "--prefix", "a");
            assertThat(terminal.out.toString()).contains("a0", "a1", "a2");
            assertThat(terminal.run("get", all, alice, "b")).isEqualTo(ExitCode.FAILED);
            assertThat(terminal.err.toString()).contains("permission denied");
            assertThat(terminal.run("get", all, "a0")).isEqualTo(ExitCode.FAILED);
            assertThat(terminal.err.toString()).contains("user name is empty");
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
            terminal.succeeds("status", all);
            terminal.succeeds("transfer", all, root);
        }
    }
}
