package io.jangada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.ports.FreePorts;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what {@code member add} and {@code member replace} print. */
class NewMemberTest {

    private static String member(TestCluster cluster, String command, int peerPort) {
        try (TestTerminal terminal = new TestTerminal()) {
            String line = "member " + command + " --peer-url=http://127.0.0.1:" + peerPort + " --endpoints="
                    + cluster.endpoint(0);
            assertThat(terminal.run(line.split(" ", -1))).as("%s", terminal.err).isZero();
            return terminal.out.toString();
        }
    }

    @Test
    void theClientPortIsNotThatOfAnotherProgramOrMember(@TempDir Path folder) throws Exception {
        int base = FreePorts.takeRange(8);
        String option = "listen-client-urls: http://127.0.0.1:";
        try (TestCluster cluster = new TestCluster(folder, 1);
                ServerSocket program = new ServerSocket(base, 1, InetAddress.getLoopbackAddress())) {
            assertThat(member(cluster, "add n2 --learner", program.getLocalPort() + 1))
                    .contains(option + (base + 2));
            assertThat(member(cluster, "add n3 --learner", base + 3)).contains(option + (base + 4));
            assertThat(member(cluster, "add n4 --learner", base + 6)).contains(option + (base + 5));
        }
    }

    @Test
    void aReplacementReportsWhenTheOldMemberLeaves(@TempDir Path folder) throws Exception {
        int base = FreePorts.takeRange(4);
        try (TestCluster cluster = new TestCluster(folder, 1)) {
            member(cluster, "add n2 --learner", base + 1);

            assertThat(member(cluster, "replace n2 n2", base + 1)).contains("The previous member n2 has been removed");
            assertThat(member(cluster, "replace n1 n3", base + 3)).contains("it replaces n1 when it has caught up");
        }
    }
}
