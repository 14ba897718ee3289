package io.jangada.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.LocalNetwork;
import io.jangada.RaftHost;
import io.jangada.admin.AdminServer;
import io.jangada.admin.GroupAdmin;
import io.jangada.api.GroupId;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.cli.Main;
import io.jangada.core.model.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class BackupDuringSplitTest {
    private static final class Constant implements StateMachine<String> {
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
    }

    @Test
    void aBackupFailsIfAGroupIsCreatedMeanwhile(@TempDir Path folder) throws IOException {
        try (RaftHost host = RaftHost.builder()
                        .self(NodeId.of(1), "h:1")
                        .network(new LocalNetwork())
                        .directory(folder.resolve("host"))
                        .stateMachines(group -> new Constant())
                        .start();
                AdminServer server = AdminServer.forHost(host).start("127.0.0.1:0")) {
            String endpoint = "127.0.0.1:" + server.address().getPort();
            GroupAdmin admin = GroupAdmin.of(List.of(endpoint));
            admin.create(new GroupId(7), List.of(NodeId.of(1)));
            StringWriter text = new StringWriter() {
                @Override
                public void flush() {
                    if (toString().contains("Saved group 7")) {
                        admin.create(new GroupId(8), List.of(NodeId.of(1)));
                    }
                }
            };
            PrintWriter out = new PrintWriter(text, true);

            int exitCode = Main.run(out, out, "group", "backup", folder + "/backups", "--admin", endpoint);

            assertThat(exitCode).as("%s", text).isOne();
            assertThat(text.toString()).contains("the groups [8] were created", "Repeat");
        }
    }
}
