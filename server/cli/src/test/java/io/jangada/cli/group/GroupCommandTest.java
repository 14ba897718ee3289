package io.jangada.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.jangada.LocalNetwork;
import io.jangada.RaftHost;
import io.jangada.admin.AdminServer;
import io.jangada.api.GroupId;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.cli.Main;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.storage.NodeFolder;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class GroupCommandTest {
    private static String run(int exitCode, AdminServer server, String line) {
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text, true);
        String[] words = (line + " --admin 127.0.0.1:" + server.address().getPort()).split(" ", -1);
        assertThat(Main.run(out, out, words)).as("%s", text).isEqualTo(exitCode);
        return text.toString();
    }

    private static RaftHost host(Path folder) throws IOException {
        StateMachine<String> constant = new StateMachine<>() {
            @Override
            public String apply(long index, long term, byte[] command) {
                return "";
            }

            @Override
            public Optional<StateSnapshot> snapshot() {
                return Optional.of(StateSnapshot.of(new byte[5]));
            }

            @Override
            public void restore(long index, long term, InputStream state) {}
        };
        return RaftHost.builder()
                .self(NodeId.of(11), "h:1")
                .network(new LocalNetwork())
                .directory(folder)
                .stateMachines(group -> constant)
                .start();
    }

    @Test
    void onlyTheSecretOfAnAdministratorOpensThePort(@TempDir Path folder) throws IOException {
        PrintWriter quiet = new PrintWriter(new StringWriter());
        String members = folder.resolve("members").toString();
        assertThat(Main.run(quiet, quiet, "secret", "create", members)).isZero();
        assertThat(Main.run(quiet, quiet, "secret", "create", members)).isOne();
        for (String role : List.of("admin", "client")) {
            assertThat(Main.run(quiet, quiet, "secret", role, members, members + "." + role))
                    .isZero();
        }
        try (RaftHost host = host(folder.resolve("host"));
                AdminServer server =
                        AdminServer.forHost(host).secret(Path.of(members)).start("127.0.0.1:0")) {
            assertThat(run(1, server, "group create 2a --on b")).contains("does not prove a secret");
            assertThat(run(1, server, "group create 2a --on b --insecure")).contains("--secret");
            assertThat(run(1, server, "group create 2a --on b --secret " + members + ".client"))
                    .contains("only for the client");
            assertThat(host.groups()).isEmpty();
            run(0, server, "group create 2a --on b --secret " + members + ".admin");
        }
    }

    @Test
    void groupsAreSavedAndRestoredOnANewHost(@TempDir Path folder) throws IOException {
        Path backups = folder.resolve("backups");
        try (RaftHost host = host(folder.resolve("old"));
                AdminServer server = AdminServer.forHost(host).start("127.0.0.1:0")) {
            assertThat(run(0, server, "group create 2a --on b")).contains("Created group 2a");
            run(0, server, "group backup " + backups);
            assertThat(run(1, server, "group backup " + backups)).contains("it exists");
            assertThat(run(2, server, "group remove 2a")).contains("--yes");
            assertThat(run(2, server, "group snapshot shop")).contains("hexadecimal");
            assertThat(run(1, server, "host evacuate b --dry-run")).contains("No host can take group 2a");
            assertThat(host.groups()).containsExactly(new GroupId(42));
        }
        try (RaftHost host = host(folder.resolve("new"));
                AdminServer server = AdminServer.forHost(host).start("127.0.0.1:0")) {
            run(0, server, "group restore " + backups + " --on b");
            JsonObject replica = JsonParser.parseString(run(0, server, "group list -w json"))
                    .getAsJsonArray()
                    .get(0)
                    .getAsJsonObject();
            assertThat(replica.get("group").getAsString()).isEqualTo("2a");
            assertThat(replica.get("snapshot_bytes").getAsLong()).isEqualTo(5);
            assertThat(replica.get("voters").toString()).isEqualTo("[\"b\"]");
            assertThat(run(0, server, "host list")).contains("replicas", "h:1");
        }
    }

    @Test
    void aBackupFromBeforeARecoveryBelongsToTheGroup(@TempDir Path folder) throws IOException {
        Path backups = folder.resolve("backups");
        try (RaftHost host = host(folder.resolve("data"));
                AdminServer server = AdminServer.forHost(host).start("127.0.0.1:0")) {
            run(0, server, "group create 2a --on b");
            run(0, server, "group backup " + backups);
            MembershipStep lost = new MembershipStep.AddLearner(NodeId.of(12), MemberInfo.at("lost:1"));
            host.node(new GroupId(42))
                    .orElseThrow()
                    .changeMembership(MembershipChange.of(lost), Duration.ofMinutes(1))
                    .join();
        }
        NodeFolder.at(folder.resolve("data/groups/2a")).keepOnly(List.of(NodeId.of(11)));
        try (RaftHost host = host(folder.resolve("data"));
                AdminServer server = AdminServer.forHost(host).start("127.0.0.1:0")) {
            assertThat(run(1, server, "group restore " + backups + " --on b")).contains("group rollback");
            run(0, server, "group rollback 2a " + backups.resolve("2a.snapshot") + " --yes");
        }
    }
}
