package io.jangada;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.MetricsListener;
import io.jangada.api.RaftNode;
import io.jangada.core.config.Timing;
import io.jangada.node.WorkerPool;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OverloadedHostsTest {
    private static final int GROUPS = 200;

    @RegisterExtension
    final RealRig rig = RealRig.local().inMemory();

    private final AtomicBoolean slow = new AtomicBoolean(true);

    /** With this listener, one turn of each group takes longer than the election timeout. */
    private final MetricsListener slowTurns = new MetricsListener() {
        @Override
        public void loopWorked(long nanos) {
            LockSupport.parkNanos(slow.get() ? 2_000_000 : 0);
        }
    };

    private RaftHost startHost(int id) throws IOException {
        return rig.host(id)
                .timing(Timing.ofMillis(20, 200, 300))
                .threads(new WorkerPool.Sizes(1, 1, 1))
                .spreadLeaders(false)
                .start();
    }

    private List<RaftNode<?>> startGroups(RaftHost host, int peer, boolean overloaded) throws IOException {
        List<RaftNode<?>> nodes = new ArrayList<>();
        for (int id = 1; id <= GROUPS; id++) {
            RaftNode<?> node = host.group(new GroupId(id), (index, term, command) -> index)
                    .peer(peer, rig.address(peer))
                    .start();
            if (overloaded) {
                node.addMetricsListener(slowTurns);
            }
            nodes.add(node);
        }
        return nodes;
    }

    @ParameterizedTest(name = "both are slow: {0}")
    @ValueSource(booleans = {true, false})
    @Timeout(120)
    void allGroupsElectLeadersAlthoughAnElectionTakesLongerThanItsTimeout(boolean both) throws Exception {
        try (RaftHost one = startHost(1);
                RaftHost two = startHost(2)) {
            List<RaftNode<?>> nodes = startGroups(one, 2, both);
            startGroups(two, 1, true);

            while (one.status().groups().idle() < GROUPS
                    || nodes.stream()
                            .anyMatch(node -> node.status().raft().leader().isNone())) {
                Thread.sleep(50);
            }

            assertThat(one.status().groups().running()).isEqualTo(GROUPS);
            slow.set(false);
        }
    }
}
