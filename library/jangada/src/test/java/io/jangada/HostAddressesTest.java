package io.jangada;

import static io.jangada.rig.Outcomes.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.rig.RealRig;
import java.io.IOException;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A wrong address in one group does not disconnect the others. Nothing listens at the addresses 3 and 4. */
@Timeout(120)
@Isolated
class HostAddressesTest {
    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private RaftHost host(int id) throws IOException {
        return rig.host(id).segmentBytes(1 << 20).start();
    }

    private RaftNode<String> start(RaftHost host, int group, int peer, int address) throws IOException {
        return host.group(new GroupId(group), new Lines())
                .peer(peer, rig.address(address))
                .requestTimeout(MINUTE)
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
                assertThat(log.await("has the address '" + rig.address(wrongForSecond)))
                        .contains("group 2");
                // After a restart, the right address can answer before the host tries the wrong one.
                if (run == 0) {
                    log.await("cannot connect to node 2 at " + rig.address(wrongForSecond));
                }
                healthy.readBarrier().join();
            }
        }
    }
}
