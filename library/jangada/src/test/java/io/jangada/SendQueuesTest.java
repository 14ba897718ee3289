package io.jangada;

import static io.jangada.rig.Outcomes.change;
import static io.jangada.rig.Outcomes.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.core.config.Limits;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import io.jangada.transport.TcpTransport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The memory limit of a host covers the messages that wait for other hosts. */
@Timeout(120)
class SendQueuesTest {
    private static final int COMMAND_BYTES = 64 << 10;
    private static final long MEMORY_BYTES = 2 << 20;
    private static final int GROUPS = 5;
    private static final int COMMANDS = 40;

    @RegisterExtension
    final RealRig rig = RealRig.overTcp().inMemory();

    private final List<TcpTransport> transports = new ArrayList<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final RaftHost leaders = host(1);
    private final RaftHost learners = host(2);

    SendQueuesTest() throws IOException {}

    @AfterEach
    void stop() {
        released.complete(true);
    }

    private RaftHost host(int id) throws IOException {
        return rig.start(rig.host(id)
                .limits(Limits.DEFAULT.withMaxCommandBytes(COMMAND_BYTES).withMaxAppendBytes(COMMAND_BYTES))
                .memoryLimit(MEMORY_BYTES)
                // Without the optimizing compiler, TLS would take most of the time.
                .insecure()
                .transport(config -> {
                    TcpTransport transport = TcpTransport.start(config.withIoThreads(1));
                    transports.add(transport);
                    return transport;
                }));
    }

    private static Jangada<String> group(RaftHost host, int id) {
        return RealRig.group(host, new GroupId(id), new Lines())
                .snapshotLimits(SnapshotLimits.DEFAULT.withTrailingEntries(0));
    }

    private RaftNode<String> addLearner(RaftNode<String> leader, int id) throws IOException {
        RaftNode<String> learner = group(learners, id).join().start();
        change(leader, new MembershipStep.AddLearner(NodeId.of(2), rig.info(2)));
        return learner;
    }

    private static void fill(RaftNode<String> leader) {
        byte[] command = "x".repeat(COMMAND_BYTES - 1).getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < COMMANDS; i++) {
            leader.propose(command).join();
        }
    }

    /** Sends no request, because the messages of the catch-up can leave no memory for one. */
    private static void awaitCatchUp(List<RaftNode<String>> leading, List<RaftNode<String>> learning) {
        for (int i = 0; i < GROUPS; i++) {
            long index = leading.get(i).status().raft().commitIndex();
            RaftNode<String> learner = learning.get(i);
            until(() -> learner.status().appliedIndex() >= index);
        }
    }

    @Test
    void aBlockedConnectionHoldsOnlyItsShareAndItsGroupsCatchUp() throws Exception {
        List<RaftNode<String>> leading = new ArrayList<>();
        List<RaftNode<String>> learning = new ArrayList<>();
        for (int id = 1; id <= GROUPS; id++) {
            leading.add(group(leaders, id).start());
            learning.add(addLearner(leading.get(id - 1), id));
            learning.get(id - 1).readBarrier().join();
        }
        TcpTransport transport = transports.get(0);
        CountDownLatch blocked = new CountDownLatch(1);
        transport.executor().execute(() -> {
            blocked.countDown();
            released.join();
        });
        blocked.await();

        leading.forEach(SendQueuesTest::fill);

        long queued = transport.queuedBytes();
        assertThat(queued).isBetween((long) COMMAND_BYTES, MEMORY_BYTES / 4);
        assertThat(leaders.status().memory().usedBytes()).isBetween(queued, MEMORY_BYTES);
        assertThat(leaders.status().memory().limitBytes()).isEqualTo(MEMORY_BYTES);
        released.complete(true);
        awaitCatchUp(leading, learning);
    }

    @Test
    void snapshotsArriveAlthoughOnePieceExceedsTheShare() throws Exception {
        List<RaftNode<String>> leading = new ArrayList<>();
        for (int id = 1; id <= GROUPS; id++) {
            leading.add(group(leaders, id).start());
            fill(leading.get(id - 1));
            leading.get(id - 1).takeSnapshot().join();
        }
        List<RaftNode<String>> learning = new ArrayList<>();
        for (int id = 1; id <= GROUPS; id++) {
            learning.add(addLearner(leading.get(id - 1), id));
        }
        awaitCatchUp(leading, learning);
        for (RaftNode<String> learner : learning) {
            assertThat(learner.propose(new byte[1]).join()).isEqualTo(String.valueOf(COMMANDS + 1));
        }
    }
}
