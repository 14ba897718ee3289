package io.jangada.verify.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.jangada.verify.process.EmbeddedTarget;
import io.jangada.verify.process.EtcdProcess;
import io.jangada.verify.process.KvTarget;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs the subcommands {@code user}, {@code role} and {@code auth} of Debian's etcdctl. The same test runs against
 * etcd, so its expectations are those of etcd.
 */
@Timeout(240)
@Tag("process")
final class EtcdctlUsersTest {
    private static final String ROOT = "--user=root:pw";
    private static final String ALICE = "--user=alice:pw";
    private static final String DENIED = "etcdserver: permission denied";

    private final Path folder;

    EtcdctlUsersTest(@TempDir Path folder) {
        this.folder = folder;
    }

    /** The server that runs. Jangada has three members, of which etcdctl uses any. */
    enum Server {
        ETCD,
        JANGADA
    }

    private KvTarget start(Server server) {
        return server == Server.JANGADA
                ? EmbeddedTarget.start(folder)
                : EtcdProcess.start(
                        EtcdProcess.program().orElseGet(() -> abort("etcd is not installed (package etcd-server)")),
                        folder);
    }

    @ParameterizedTest
    @EnumSource
    void usersAndRolesWork(Server server) {
        try (KvTarget target = start(server)) {
            Etcdctl etcdctl = new Etcdctl(folder, target.endpoints()).patient();
            addUsers(etcdctl);
            assertThat(etcdctl.fail("auth", "enable")).contains("etcdserver: root user does not exist");
            assertThat(etcdctl.call("user", "add", "root:pw")).isEqualTo("User root created\n");
            assertThat(etcdctl.call("auth", "enable")).isEqualTo("Authentication Enabled\n");
            useKeys(etcdctl);
            manageAsRoot(etcdctl);
            assertThat(etcdctl.call(ROOT, "auth", "disable")).isEqualTo("Authentication Disabled\n");
            assertThat(etcdctl.call("get", "app/a")).isEqualTo("app/a\n1\n");
        }
    }

    private static void addUsers(Etcdctl etcdctl) {
        assertThat(etcdctl.call("role", "add", "app")).isEqualTo("Role app created\n");
        assertThat(etcdctl.fail("role", "add", "app")).contains("etcdserver: role name already exists");
        assertThat(etcdctl.call("role", "grant-permission", "app", "readwrite", "--prefix", "app/"))
                .isEqualTo("Role app updated\n");
        assertThat(etcdctl.call("role", "grant-permission", "app", "read", "b", "c"))
                .isEqualTo("Role app updated\n");
        assertThat(etcdctl.call("role", "get", "app")).isEqualTo("""
                        Role app
                        KV Read:
                        \t[app/, app0) (prefix app/)
                        \t[b, c) (prefix b)
                        KV Write:
                        \t[app/, app0) (prefix app/)
                        """);
        assertThat(etcdctl.call("role", "revoke-permission", "app", "b", "c"))
                .isEqualTo("Permission of range [b, c) is revoked from role app\n");
        assertThat(etcdctl.fail("role", "revoke-permission", "app", "b", "c"))
                .contains("etcdserver: permission is not granted to the role");
        assertThat(etcdctl.call("user", "add", "alice:pw")).isEqualTo("User alice created\n");
        assertThat(etcdctl.call("user", "add", "robot", "--no-password")).isEqualTo("User robot created\n");
        assertThat(etcdctl.fail("user", "add", "alice:pw")).contains("etcdserver: user name already exists");
        assertThat(etcdctl.fail("user", "grant-role", "alice", "none")).contains("etcdserver: role name not found");
        assertThat(etcdctl.call("user", "grant-role", "alice", "app")).isEqualTo("Role app is granted to user alice\n");
        assertThat(etcdctl.call("user", "list")).isEqualTo("alice\nrobot\n");
    }

    private static void useKeys(Etcdctl etcdctl) {
        assertThat(etcdctl.fail("get", "app/a")).contains("etcdserver: user name is empty");
        assertThat(etcdctl.fail("--user=alice:wrong", "get", "app/a"))
                .contains("etcdserver: authentication failed, invalid user ID or password");
        assertThat(etcdctl.call(ALICE, "put", "app/a", "1")).isEqualTo("OK\n");
        assertThat(etcdctl.call(ALICE, "get", "--prefix", "app/")).isEqualTo("app/a\n1\n");
        assertThat(etcdctl.fail(ALICE, "get", "b")).contains(DENIED);
        assertThat(etcdctl.fail(ALICE, "get", "--prefix", "")).contains(DENIED);
        assertThat(etcdctl.fail(ALICE, "del", "app/a", "b")).contains(DENIED);
        assertThat(etcdctl.callWithInput("value(\"app/a\") = \"1\"\n\nget app/a\n\n\n", ALICE, "txn"))
                .isEqualTo("SUCCESS\n\napp/a\n1\n");
        assertThat(etcdctl.call(ALICE, "lock", "app/lock", "echo", "locked")).isEqualTo("locked\n");
        assertThat(etcdctl.call(ALICE, "endpoint", "health"))
                .contains("is healthy")
                .doesNotContain("unhealthy");
        assertThat(etcdctl.call(ALICE, "user", "get", "alice")).isEqualTo("User: alice\nRoles: app\n");
        assertThat(etcdctl.fail(ALICE, "user", "get", "root")).contains(DENIED);
        assertThat(etcdctl.fail(ALICE, "user", "list")).contains(DENIED);
        assertThat(etcdctl.fail(ALICE, "auth", "disable")).contains(DENIED);
    }

    private static void manageAsRoot(Etcdctl etcdctl) {
        assertThat(etcdctl.call(ROOT, "role", "list")).isEqualTo("app\nroot\n");
        assertThat(etcdctl.callWithInput("new\n", ROOT, "user", "passwd", "alice", "--interactive=false"))
                .isEqualTo("Password updated\n");
        assertThat(etcdctl.fail(ALICE, "get", "app/a")).contains("invalid user ID or password");
        assertThat(etcdctl.call("--user=alice:new", "get", "app/a")).isEqualTo("app/a\n1\n");
        assertThat(etcdctl.call(ROOT, "user", "revoke-role", "alice", "app"))
                .isEqualTo("Role app is revoked from user alice\n");
        assertThat(etcdctl.fail("--user=alice:new", "get", "app/a")).contains(DENIED);
        assertThat(etcdctl.fail(ROOT, "user", "delete", "root")).contains("etcdserver: invalid auth management");
        assertThat(etcdctl.call(ROOT, "user", "delete", "alice")).isEqualTo("User alice deleted\n");
        assertThat(etcdctl.call(ROOT, "role", "delete", "app")).isEqualTo("Role app deleted\n");
    }
}
