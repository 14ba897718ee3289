package io.jangada.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.ReadLevel;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Storage;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.Timing;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogState;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Requests of all kinds while user code and disks block, and nodes are cut off and closed, with real threads. */
@Timeout(120)
class RandomBlocksTest {
    private static final Duration LIMIT = Duration.ofMillis(300);
    private static final Membership MEMBERS = Membership.ofVoters(NodeId.of(1), NodeId.of(2), NodeId.of(3));

    private final CountDownLatch release = new CountDownLatch(1);
    private final Map<NodeId, MessageReceiver> receivers = new ConcurrentHashMap<>();
    private final Set<NodeId> cutOff = ConcurrentHashMap.newKeySet();
    private final List<HangingStorage> disks = new ArrayList<>();
    private final List<LocalNode<String>> nodes = new ArrayList<>();
    private final List<Sent> sent = new ArrayList<>();
    /** These have no deadline, and end when the node is closed. */
    private final List<Sent> snapshots = new ArrayList<>();

    private record Sent(String what, CompletableFuture<?> future) {}

    private final class Network implements Transport {
        private final NodeId self;

        Network(NodeId self) {
            this.self = self;
        }

        @Override
        public void register(GroupId group, MessageReceiver receiver) {
            receivers.put(self, receiver);
        }

        @Override
        public void send(GroupId group, Message message) {
            MessageReceiver receiver = receivers.get(message.to());
            if (receiver != null && !cutOff.contains(self) && !cutOff.contains(message.to())) {
                receiver.receive(message);
            }
        }

        @Override
        public void members(GroupId group, Membership membership) {}

        @Override
        public void close() {}
    }

    private final class HangingStorage implements Storage {
        private final MemoryStorage memory = new MemoryStorage();
        volatile boolean hangs;

        @Override
        public LogState recovered() {
            return memory.recovered();
        }

        @Override
        public void write(WriteBatch batch) {
            memory.write(batch);
        }

        @Override
        public void sync() throws IOException {
            if (hangs) {
                block();
            }
            memory.sync();
        }

        @Override
        public List<Entry> read(long fromIndex, long toIndex, int maxBytes) {
            return memory.read(fromIndex, toIndex, maxBytes);
        }

        @Override
        public void close() {}
    }

    private void block() {
        try {
            assertThat(release.await(100, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @BeforeEach
    void start() throws Exception {
        for (NodeId id : MEMBERS.voters()) {
            HangingStorage disk = new HangingStorage();
            RaftConfig raft =
                    new RaftConfig(id, MEMBERS, Timing.ofMillis(10, 100, 200), Limits.DEFAULT, Options.DEFAULT);
            LocalNode.Ports ports = new LocalNode.Ports(disk, new MemorySnapshots(), new Network(id), Clock.SYSTEM);
            disks.add(disk);
            nodes.add(LocalNode.assemble(
                            NodeConfig.of(raft).withRequestTimeout(LIMIT),
                            ports,
                            new Group.RecordingMachine(),
                            id.value())
                    .start());
        }
        assertThat(nodes.get(0)
                        .propose(Group.bytes("first"), Duration.ofSeconds(60))
                        .get())
                .isEqualTo("first#1");
    }

    @AfterEach
    void stop() {
        release.countDown();
        nodes.forEach(LocalNode::close);
    }

    /** With this seed, a disk hangs, and then a query and a listener block, each on another node. */
    @Test
    void noRequestStaysOpenAfterItsDeadline() throws Exception {
        run(74, 3);
    }

    @RepeatedTest(30)
    @Tag("long")
    void noRequestStaysOpenWithManySeeds(RepetitionInfo repetition) throws Exception {
        run(1_000 + repetition.getCurrentRepetition(), 8);
    }

    private void run(long seed, int rounds) throws Exception {
        Random random = new Random(seed);
        for (int round = 0; round < rounds; round++) {
            disturb(random, random.nextInt(nodes.size()));
            for (int i = 0; i < 40; i++) {
                send(random, nodes.get(random.nextInt(nodes.size())));
            }
            assertThat(openOf(sent)).isEmpty();
        }
        for (LocalNode<String> node : nodes) {
            node.close(Duration.ofMillis(100));
        }
        assertThat(openOf(snapshots)).isEmpty();
    }

    /** Returns the requests that are open long after their deadlines. */
    private static List<String> openOf(List<Sent> requests) throws InterruptedException {
        long untilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        List<String> open = new ArrayList<>();
        for (Sent request : requests) {
            try {
                request.future().get(Math.max(1, untilNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
            } catch (ExecutionException e) {
                // A failure is an end, too.
            } catch (TimeoutException e) {
                open.add(request.what());
            }
        }
        return open;
    }

    private void disturb(Random random, int index) {
        LocalNode<String> node = nodes.get(index);
        switch (random.nextInt(7)) {
            case 0 ->
                sent("blocking query", node.read(ReadLevel.LOCAL, () -> {
                    block();
                    return 1;
                }));
            case 1 -> node.propose(Group.bytes("a")).whenComplete((result, why) -> block());
            case 2 -> sent("blocking listener", node.propose(Group.bytes("b"), position -> block()));
            case 3 -> cutOff.add(NodeId.of(index + 1));
            case 4 -> disks.get(index).hangs = true;
            case 5 -> node.close(Duration.ofMillis(100));
            default -> cutOff.clear();
        }
    }

    private void send(Random random, LocalNode<String> node) {
        switch (random.nextInt(11)) {
            case 0 -> sent("propose", node.propose(Group.bytes("c")));
            case 1 -> sent("propose in time", node.propose(Group.bytes("d"), LIMIT.dividedBy(3)));
            case 2 -> sent("propose with listener", node.propose(Group.bytes("e"), position -> {}));
            case 3 -> sent("proposeForPosition", node.proposeForPosition(Group.bytes("f")));
            case 4 ->
                node.proposeAll(List.of(Group.bytes("g"), Group.bytes("h")))
                        .forEach(future -> sent("proposeAll", future));
            case 5 -> sent("barrier", node.barrier(LIMIT));
            case 6 -> sent("readBarrier", node.readBarrier());
            case 7 -> sent("local read", node.read(ReadLevel.LOCAL, () -> 1));
            case 8 -> {
                MembershipStep add = new MembershipStep.AddLearner(NodeId.of(9), MemberInfo.UNKNOWN);
                sent("changeMembership", node.changeMembership(MembershipChange.of(add), LIMIT));
            }
            case 9 -> sent("transferLeadership", node.transferLeadership(NodeId.NONE, LIMIT));
            default -> snapshots.add(new Sent("takeSnapshot", node.takeSnapshot()));
        }
    }

    private void sent(String what, CompletableFuture<?> future) {
        sent.add(new Sent(what, future));
    }
}
