package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.core.model.NodeId;
import io.jangada.ports.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A wrong address in one group does not disconnect the others. */
@Timeout(120)
@Isolated
class HostAddressesTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    /** The addresses of the hosts 1 and 2, and two at which nothing listens. */
    private final List<String> addresses = FreePorts.addresses(4);

    private final Path folder;

    HostAddressesTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
    }

    private RaftHost host(int id) throws IOException {
        return RaftHost.builder()
                .self(NodeId.of(id), addresses.get(id - 1))
                .segmentBytes(1 << 20)
                .directory(folder.resolve("host" + id))
                .start();
    }

    private RaftNode<String> start(RaftHost host, int group, int peer, int address) throws IOException {
        return host.group(new GroupId(group), new Lines())
                .peer(peer, addresses.get(address - 1))
                .requestTimeout(LONG)
                .start();
    }

    @ParameterizedTest
    @CsvSource({"3, 4", "2, 1"})
    void groupsWorkBesideOneWithWrongPortsAlsoAfterARestart(int wrongForFirst, int wrongForSecond) throws Exception {
        for (int run = 0; run < 2; run++) {
            try (RaftHost one = host(1);
                    RaftHost two = host(2);
                    LogLines log = new LogLines("io.jangada")) {
                RaftNode<String> healthy = start(one, 1, 2, 2);
                if (run == 0) {
                    start(two, 1, 1, 1).readBarrier().join();
                }
                // With "2, 1", each host dials itself, and gets a refusal instead of no answer.
                start(one, 2, 2, wrongForSecond);
                if (run == 1) {
                    start(two, 1, 1, 1);
                }
                start(two, 2, 1, wrongForFirst);
                assertThat(log.await("has the address '" + addresses.get(wrongForSecond - 1)))
                        .contains("group 2");
                // After a restart, the right address can answer before the host tries the wrong one.
                if (run == 0) {
                    log.await("cannot connect to node 2 at " + addresses.get(wrongForSecond - 1));
                }
                healthy.readBarrier().join();
            }
        }
    }
}
