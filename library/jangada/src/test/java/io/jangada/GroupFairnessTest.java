package io.jangada;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.change;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.error.OverloadedException;
import io.jangada.core.config.Limits;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Slow and greedy groups do not stop the other groups of their host. */
@Timeout(120)
class GroupFairnessTest {
    private static final int COMMAND_BYTES = 64 << 10;
    private static final long MEMORY_BYTES = 2 << 20;
    private static final byte[] COMMAND = new byte[COMMAND_BYTES];
    private static final GroupId MODEST = new GroupId(1_000);

    @RegisterExtension
    final RealRig rig = RealRig.local().inMemory();

    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    @AfterEach
    void stop() {
        released.complete(true);
    }

    private HostBuilder builder(int id) {
        return rig.host(id)
                .limits(Limits.DEFAULT.withMaxCommandBytes(COMMAND_BYTES).withMaxAppendBytes(COMMAND_BYTES));
    }

    private RaftHost start(int id) throws IOException {
        return rig.start(builder(id).memoryLimit(MEMORY_BYTES));
    }

    private static Jangada<Long> counting(RaftHost host, GroupId group) {
        return host.<Long>group(group, (index, term, command) -> index).requestTimeout(MINUTE);
    }

    @Test
    void blockedSnapshotsStopNeitherTheSnapshotsNorTheCatchUpOfOthers() throws Exception {
        RaftHost host = start(1);
        int blocked = 6;
        CountDownLatch writing = new CountDownLatch(blocked);
        for (int id = 1; id <= blocked; id++) {
            RaftNode<Long> node = RealRig.group(host, new GroupId(id), new BlockedSnapshots(writing))
                    .start();
            node.propose(new byte[1]).join();
            CompletableFuture<?> _ = node.takeSnapshot();
        }
        writing.await();

        RaftNode<String> leader = RealRig.group(host, MODEST, new Lines()).start();
        for (int i = 0; i < 20; i++) {
            leader.propose(new byte[30_000]).join();
        }
        leader.takeSnapshot().join();
        RaftNode<String> follower = start(2).group(MODEST, new Lines())
                .requestTimeout(MINUTE)
                .join()
                .start();
        change(leader, new MembershipStep.AddVoter(NodeId.of(2), rig.info(2)));
        assertThat(follower.propose(new byte[1]).join()).isEqualTo("21");
    }

    @Test
    void groupsWithoutALeaderLeaveMemoryForOthersAndReleaseTheirs() throws IOException {
        RaftHost host = start(1);
        List<RaftNode<Long>> greedy = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            RaftNode<Long> node =
                    counting(host, new GroupId(id)).peer(2, rig.address(2)).start();
            greedy.add(node);
            List<CompletableFuture<Long>> results = node.proposeAll(Collections.nCopies(100, COMMAND));
            assertThat(results.get(0)).isNotDone();
            assertThatThrownBy(results.get(99)::join)
                    .cause()
                    .isInstanceOf(OverloadedException.class)
                    .hasMessageContainingAll("group " + id + ": ", "memoryLimit");
            assertThat(host.status().memory().usedBytes()).isLessThan(MEMORY_BYTES);
        }
        assertThat(host.status().memory().rejectedRequests()).isPositive();
        assertThat(counting(host, MODEST).start().propose(COMMAND).join()).isPositive();

        greedy.forEach(RaftNode::close);
        host.node(MODEST).orElseThrow().close();
        assertThat(host.status().memory().usedBytes()).isZero();
    }

    @Test
    void theEntriesOfBlockedStateMachinesWaitOnTheDisk() throws IOException {
        RaftHost leaders = start(1);
        RaftHost followers = start(2);
        List<RaftNode<Long>> blocked = new ArrayList<>();
        for (int id = 1; id <= 10; id++) {
            RaftNode<Long> leader = counting(leaders, new GroupId(id)).start();
            blocked.add(followers
                    .<Long>group(new GroupId(id), (index, term, command) -> released.join() ? index : 0)
                    .requestTimeout(MINUTE)
                    .join()
                    .start());
            change(leader, new MembershipStep.AddLearner(NodeId.of(2), rig.info(2)));
            for (int i = 0; i < 20; i++) {
                proposeUntilAccepted(leader);
                assertThat(followers.status().memory().usedBytes()).isLessThan(MEMORY_BYTES + 2 * COMMAND_BYTES);
            }
        }
        released.complete(true);
        for (RaftNode<Long> follower : blocked) {
            assertThat(proposeUntilAccepted(follower)).isGreaterThan(20);
        }
    }

    private static long proposeUntilAccepted(RaftNode<Long> node) {
        while (true) {
            try {
                return node.propose(COMMAND).join();
            } catch (CompletionException e) {
                assertThat(e).hasCauseInstanceOf(OverloadedException.class);
            }
        }
    }

    @Test
    void aLimitBelowAFewCommandsIsRejected() {
        assertThatThrownBy(builder(1).memoryLimit(COMMAND_BYTES)::start)
                .hasMessageContainingAll("memoryLimit", "maxCommandBytes");
    }

    private final class BlockedSnapshots implements StateMachine<Long>, StateSnapshot {
        private final CountDownLatch writing;

        BlockedSnapshots(CountDownLatch writing) {
            this.writing = writing;
        }

        @Override
        public Long apply(long index, long term, byte[] command) {
            return index;
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(this);
        }

        @Override
        public void writeTo(OutputStream out) {
            writing.countDown();
            released.join();
        }

        @Override
        public void close() {}
    }
}
