package io.jangada.labs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.NodeStatus;
import io.jangada.api.internal.EntryCodec;
import io.jangada.core.model.Entry;
import io.jangada.labs.trace.LabTrace;
import io.jangada.testkit.sim.SimRandom;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the interface of the labs with the production node and real threads. */
@Timeout(120)
@Isolated("looks at all threads of the JVM")
class LabRaftTest {
    private LabTime time = new RealTime();

    /** A group of one server, with all its restarts. */
    private final class SingleServer {
        final LabNetwork network = new LabNetwork(time, new SimRandom(1), LabTrace.NONE);
        /** The messages of the latest channel. The consumer of a killed server may still handle its last message. */
        List<String> received = List.of();

        Persister persister = new Persister(0);
        private int starts;

        LabRaft make(ApplyChannel channel) {
            ClientEnd end = network.makeEnd("end " + starts++, 0, 0);
            return LabRaft.make(List.of(end), 0, persister, channel);
        }

        /** Starts the server with a consumer that records its messages. */
        LabRaft makeRead() {
            return makeRead(message -> {});
        }

        /** Returns a channel that is read only after {@code begin()}. */
        LabTime.Consumption channel(Consumer<ApplyMsg> consumer) {
            List<String> messages = Collections.synchronizedList(new ArrayList<>());
            received = messages;
            return time.consumption("consumer", message -> {
                messages.add(name(message));
                consumer.accept(message);
            });
        }

        LabRaft makeRead(Consumer<ApplyMsg> consumer) {
            LabTime.Consumption channel = channel(consumer);
            LabRaft raft = make(channel);
            channel.begin();
            return raft;
        }

        void crash(LabRaft raft) {
            persister = persister.copy();
            raft.kill();
        }

        void awaitReceived(int messages) {
            awaitUntil(() -> received.size() >= messages);
        }
    }

    private static String name(ApplyMsg message) {
        return message.commandValid()
                ? new String(message.command(), StandardCharsets.UTF_8) + "@" + message.commandIndex()
                : "snapshot@" + message.snapshotIndex();
    }

    /** A condition that the lab's thread checks regularly. */
    private interface Condition {
        boolean holds();
    }

    private void awaitUntil(Condition condition) {
        long until = time.elapsedNanos() + 60_000_000_000L;
        while (!condition.holds()) {
            assertThat(time.elapsedNanos()).isLessThan(until);
            time.sleep(5);
        }
    }

    private void awaitLeader(LabRaft raft) {
        awaitUntil(() -> raft.getState().isLeader());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Starts the commands with these numbers, and checks the returned numbers. */
    private static void start(LabRaft raft, long from, long to) {
        for (long number = from; number <= to; number++) {
            Start start = raft.start(bytes("c" + number));
            assertThat(start).isEqualTo(new Start(number, raft.getState().term(), true));
        }
    }

    private static List<String> commands(int from, int to) {
        return IntStream.rangeClosed(from, to).mapToObj(i -> "c" + i + "@" + i).toList();
    }

    @Test
    void makeReturnsWhileTheChannelIsNotRead() {
        time.run(() -> {
            SingleServer single = new SingleServer();
            LabRaft raft = single.makeRead();
            awaitLeader(raft);
            start(raft, 1, 100);
            single.awaitReceived(100);
            single.crash(raft);
            LabTime.Consumption unread = single.channel(message -> {});
            LabRaft again = single.make(unread);
            // It becomes the leader and answers although its channel is blocked.
            awaitLeader(again);
            start(again, 101, 101);
            assertThat(single.received).isEmpty();
            unread.begin();
            single.awaitReceived(101);
            assertThat(single.received).isEqualTo(commands(1, 101));
            again.kill();
        });
    }

    /** All servers of a lab share a thread, except for the workers that wait in a channel. */
    @Test
    void aServerWithAnUnreadChannelBlocksNeitherItselfNorOthers() {
        time.run(() -> {
            SingleServer stuck = new SingleServer();
            LabRaft first = stuck.make(stuck.channel(message -> {}));
            awaitLeader(first);
            start(first, 1, 10);
            SingleServer lively = new SingleServer();
            LabRaft second = lively.makeRead();
            awaitLeader(second);
            start(second, 1, 10);
            lively.awaitReceived(10);
            start(first, 11, 20);
            assertThat(stuck.received).isEmpty();
            first.kill();
            start(second, 11, 20);
            lively.awaitReceived(20);
            second.kill();
        });
    }

    @Test
    void aConsumerMayTakeSnapshotsAndARestartContinuesAfterThem() {
        time.run(() -> {
            SingleServer single = new SingleServer();
            AtomicReference<@Nullable LabRaft> itself = new AtomicReference<>();
            LabRaft raft = single.makeRead(message -> {
                LabRaft present = itself.get();
                if (present != null && message.commandIndex() % 10 == 0) {
                    present.snapshot(message.commandIndex(), bytes("s" + message.commandIndex()));
                }
            });
            itself.set(raft);
            awaitLeader(raft);
            start(raft, 1, 25);
            single.awaitReceived(25);
            awaitUntil(() -> single.persister.snapshotIndex() >= 10);
            // The log has 26 entries; those after the snapshot remain.
            int entry = EntryCodec.encodedSize(Entry.command(1, 1, bytes("c10")));
            awaitUntil(() -> raft.persistBytes() <= 32 + 15 * entry);
            start(raft, 26, 27);
            single.awaitReceived(27);
            single.crash(raft);
            assertThat(single.received).isEqualTo(commands(1, 27));
            int restored = (int) single.persister.snapshotIndex();
            assertThat(single.persister.readSnapshot()).isEqualTo(bytes("s" + restored));
            LabRaft again = single.makeRead();
            single.awaitReceived(27 - restored);
            awaitLeader(again);
            start(again, 28, 28);
            single.awaitReceived(28 - restored);
            assertThat(single.received).isEqualTo(commands(restored + 1, 28));
            again.kill();
        });
    }

    @Test
    void afterKillEveryCallIsAnswered() {
        time.run(() -> {
            SingleServer single = new SingleServer();
            LabRaft raft = single.makeRead();
            awaitLeader(raft);
            start(raft, 1, 3);
            single.awaitReceived(3);
            long term = raft.getState().term();
            raft.kill();
            raft.kill();
            assertThat(raft.start(bytes("late"))).isEqualTo(new Start(0, term, false));
            assertThat(raft.startLater(bytes("later"))).isCompletedWithValue(new Start(0, term, false));
            assertThat(raft.getState()).isEqualTo(new LabState(term, false));
            assertThat(raft.status().health()).isEqualTo(NodeStatus.Health.CLOSED);
            raft.snapshot(2, bytes("s"));
            assertThat(raft.persistBytes()).isPositive();
            time.sleep(20);
            assertThat(single.received).isEqualTo(commands(1, 3));
            assertThat(single.persister.snapshotIndex()).isZero();
        });
    }

    @Test
    void killDoesNotWaitForTheConsumer() {
        time.run(() -> {
            SingleServer single = new SingleServer();
            LabTime.Consumption unread = single.channel(message -> {});
            LabRaft raft = single.make(unread);
            awaitLeader(raft);
            start(raft, 1, 5);
            time.sleep(50);
            raft.kill();
            unread.begin();
            time.sleep(20);
            assertThat(single.received).isEmpty();
        });
    }

    @Test
    void openStartCallsEndWhenTheServerIsKilled() {
        time.run(() -> {
            SingleServer single = new SingleServer();
            LabRaft raft = single.makeRead();
            awaitLeader(raft);
            List<CompletableFuture<Start>> starts = new ArrayList<>();
            LabTime.LabThread client = time.spawn("client", () -> {
                for (int i = 0; i < 2_000; i++) {
                    starts.add(raft.startLater(bytes("x")));
                }
            });
            time.sleep(2);
            raft.kill();
            client.join();
            awaitUntil(() -> starts.stream().allMatch(CompletableFuture::isDone));
            assertThat(starts).hasSize(2_000);
        });
    }

    @Test
    void thePersisterOfAnotherServerIsRejected() {
        time.run(() -> {
            SingleServer single = new SingleServer();
            List<ClientEnd> peers = IntStream.range(0, 3)
                    .mapToObj(to -> single.network.makeEnd("peer " + to, 0, to))
                    .toList();
            RendezvousChannel channel = new RendezvousChannel();
            assertThatThrownBy(() -> LabRaft.make(peers, 1, new Persister(0), channel))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessage("cannot start server 1 of 3 with the persister of server 0");
            for (int me : new int[] {-1, 3}) {
                assertThatThrownBy(() -> LabRaft.make(peers, me, new Persister(3), channel))
                        .isInstanceOf(IllegalArgumentException.class)
                        .hasMessageContaining("server " + me + " of 3");
            }
            LabRaft raft = LabRaft.make(peers, 1, new Persister(1), channel);
            raft.kill();
        });
    }

    @Test
    void anOldInstanceCannotChangeTheStateOfItsSuccessor() {
        time.run(() -> {
            SingleServer single = new SingleServer();
            LabRaft old = single.makeRead();
            awaitLeader(old);
            start(old, 1, 5);
            single.awaitReceived(5);
            Persister before = single.persister;
            single.persister = before.copy();
            byte[] saved = single.persister.readRaftState();
            start(old, 6, 30);
            old.snapshot(5, bytes("s"));
            awaitUntil(() -> before.snapshotIndex() == 5);
            assertThat(single.persister.readRaftState()).isEqualTo(saved);
            assertThat(single.persister.snapshotIndex()).isZero();
            assertThatThrownBy(() -> {
                        ClientEnd end = single.network.makeEnd("second", 0, 0);
                        LabRaft.make(List.of(end), 0, before, new RendezvousChannel());
                    })
                    .isInstanceOf(java.io.UncheckedIOException.class)
                    .hasMessageContaining("server 0 cannot open its log or snapshots");
            old.kill();
            LabRaft next = single.makeRead();
            awaitLeader(next);
            start(next, 6, 7);
            single.awaitReceived(7);
            assertThat(single.received).isEqualTo(commands(1, 7));
            next.kill();
        });
    }

    /** No lock is held while a message is passed on, so the service may call Raft from this and other threads. */
    @Test
    void aConsumerMayCallEverything() {
        time.run(() -> {
            SingleServer single = new SingleServer();
            AtomicReference<@Nullable LabRaft> itself = new AtomicReference<>();
            List<Start> inside = Collections.synchronizedList(new ArrayList<>());
            CompletableFuture<Boolean> killed = new CompletableFuture<>();
            LabRaft made = single.makeRead(message -> {
                LabRaft raft = Objects.requireNonNull(itself.get());
                long index = message.commandIndex();
                if (index <= 3) {
                    assertThat(raft.getState().isLeader()).isTrue();
                    inside.add(raft.start(bytes("nested")));
                    inside.add(time.await(raft.startLater(bytes("nested"))));
                    raft.snapshot(index, bytes("s"));
                    assertThat(raft.persistBytes()).isPositive();
                    assertThat(raft.status().raft().leads()).isTrue();
                    assertThat(raft.handler()).isNotNull();
                    raft.onStatusChange(status -> {});
                    // Other threads can call Raft too while this message is handled.
                    time.spawn("another", () -> inside.add(raft.start(bytes("other"))))
                            .join();
                } else if (index == 10) {
                    raft.kill();
                    killed.complete(true);
                }
            });
            itself.set(made);
            awaitLeader(made);
            start(made, 1, 1);
            time.await(killed);
            assertThat(inside).extracting(Start::index).containsExactly(2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L);
            assertThat(single.received).hasSize(10).doesNotHaveDuplicates();
        });
    }

    @Test
    void aFollowerRejectsCommands() {
        // In real time, a pause of the machine would cause an election.
        time = new VirtualTime(1);
        time.run(() -> {
            List<String> applied = Collections.synchronizedList(new ArrayList<>());
            LabCluster cluster = new LabCluster(
                    new LabCluster.Setting(time, new SimRandom(3), LabTrace.NONE),
                    3,
                    (server, persister) -> new RecordingService(server, applied));
            IntStream.range(0, 3).forEach(cluster::start);
            IntStream.range(0, 3).forEach(cluster::connect);
            awaitUntil(() -> leaderOf(cluster) >= 0);
            int leader = leaderOf(cluster);
            int follower = (leader + 1) % 3;
            assertThat(raft(cluster, leader).start(bytes("taken")).index()).isEqualTo(1);
            awaitUntil(() -> applied.size() == 3);
            long term = raft(cluster, leader).getState().term();
            int saved = cluster.persister(follower).raftStateSize();
            assertThat(raft(cluster, follower).start(bytes("refused"))).isEqualTo(new Start(0, term, false));
            time.sleep(300);
            assertThat(cluster.persister(follower).raftStateSize()).isEqualTo(saved);
            assertThat(applied).containsExactlyInAnyOrder("0 taken@1", "1 taken@1", "2 taken@1");
            // A disconnected leader accepts the command and answers at once.
            cluster.disconnect(leader);
            assertThat(raft(cluster, leader).start(bytes("alone"))).isEqualTo(new Start(2, term, true));
            cluster.crashAll();
        });
    }

    private static LabRaft raft(LabCluster cluster, int server) {
        return cluster.raft(server).orElseThrow();
    }

    private static int leaderOf(LabCluster cluster) {
        return IntStream.range(0, 3)
                .filter(server -> raft(cluster, server).getState().isLeader())
                .findFirst()
                .orElse(-1);
    }

    /** Records the messages of its server. */
    private static final class RecordingService implements LabService {
        private final int server;
        private final List<String> applied;

        RecordingService(int server, List<String> applied) {
            this.server = server;
            this.applied = applied;
        }

        @Override
        public void accept(ApplyMsg message) {
            applied.add(server + " " + name(message));
        }

        @Override
        public void attached(LabRaft raft) {}
    }

    /** Regression test: after a failed scenario, nodes and their threads continued to run. */
    @Test
    void aFailedLabStopsAllNodes() {
        List<LabRaft> made = new ArrayList<>();
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        assertThatThrownBy(() -> time.run(() -> {
                    SingleServer single = new SingleServer();
                    made.add(single.make(single.channel(message -> {})));
                    awaitLeader(made.get(0));
                    start(made.get(0), 1, 2);
                    time.sleep(20);
                    throw new LabFailure("over");
                }))
                .isInstanceOf(LabFailure.class);
        assertThat(made).allMatch(raft -> raft.status().health() == NodeStatus.Health.CLOSED);
        assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().startsWith("jangada-") && !before.contains(thread));
    }
}
