package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real servers hide a failover from their clients, and keep a leader that is only busy. */
class ServerFailoverTest {
    private static final int MEMBERS = 3;
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final ByteString KEY = ByteString.copyFromUtf8("counter");

    /** Has no tag, so that each {@code mvn verify} runs one cluster of real processes. */
    @Test
    void twoKillsFailNoIncrement(@TempDir Path folder) {
        killLeaders(2, folder);
    }

    @Test
    @Tag("long")
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void hundredKillsFailNoIncrement(@TempDir Path folder) {
        killLeaders(100, folder);
    }

    @Test
    @Tag("release")
    void resetsUnderOverloadCauseNoElection(@TempDir Path folder) throws InterruptedException {
        // On a busy machine, a pause can exceed the default timeout and cause an election without a reset.
        resetUnderOverload(Duration.ofSeconds(12), folder, "--election-timeout=5000");
    }

    @Test
    @Tag("long")
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void tenMinutesOfResetsCauseNoElection(@TempDir Path folder) throws InterruptedException {
        resetUnderOverload(Duration.ofMinutes(10), folder);
    }

    private static void killLeaders(int kills, Path folder) {
        try (RealCluster cluster = RealCluster.startWithLauncher(MEMBERS, folder);
                MemberChannels channels = new MemberChannels(cluster.endpoints())) {
            Queue<Long> results = new ConcurrentLinkedQueue<>();
            for (int kill = 1; kill <= kills; kill++) {
                int leader = cluster.awaitLeader(channels, LIMIT);
                Increments load = new Increments(
                        cluster, response -> results.add(response.getPrevKv().getVersion()));
                load.start(channels.channel((leader + 1) % MEMBERS), 8);
                load.start(channels.channel((leader + 2) % MEMBERS), 8);
                load.awaitMore(100);

                cluster.nodes().get(leader).kill9();
                load.awaitMore(100);
                cluster.nodes().get(leader).start();
                load.stop();

                assertThat(load.errors).as("errors at kill %d", kill).isEmpty();
                Waiting.until("the restart", LIMIT, cluster.nodes().get(leader)::isServing, cluster::logs);
                channels.connectAgain(leader);
                for (int member = 0; member < MEMBERS; member++) {
                    assertThat(counter(channels, member).getVersion())
                            .as("sum after kill %d", kill)
                            .isEqualTo(results.size());
                }
            }
            // All commands are equal, so only the results show that each client got the outcome of its own.
            assertThat(new HashSet<>(results).size()).as("different results").isEqualTo(results.size());
            System.out.println(kills + " kills, " + results.size() + " increments");
        }
    }

    private static void resetUnderOverload(Duration duration, Path folder, String... flags)
            throws InterruptedException {
        try (RealCluster cluster = RealCluster.startWithLinks(MEMBERS, folder, flags);
                MemberChannels channels = new MemberChannels(cluster.endpoints())) {
            int leader = cluster.awaitLeader(channels, LIMIT);
            long term = channels.status(leader, LIMIT).getRaftTerm();
            Increments load = new Increments(cluster, response -> {});
            for (int member = 0; member < MEMBERS; member++) {
                load.start(channels.channel(member), 1_000);
            }
            long startNanos = System.nanoTime();
            int resets = 0;
            while (System.nanoTime() - startNanos < duration.toNanos() || resets < 2 * MEMBERS) {
                load.awaitMore(100);
                int from = resets % MEMBERS;
                cluster.resetConnections(from, (from + 1 + resets / MEMBERS % 2) % MEMBERS);
                Thread.sleep(500);
                if (++resets % 6 == 0) {
                    // Otherwise the history would fill the heap.
                    channels.kv(leader, LIMIT)
                            .compact(CompactionRequest.newBuilder()
                                    .setRevision(counter(channels, leader).getModRevision())
                                    .build());
                }
            }
            load.stop();

            for (int member = 0; member < MEMBERS; member++) {
                assertThat(channels.status(member, LIMIT).getRaftTerm())
                        .as(cluster::logs)
                        .isEqualTo(term);
            }
            System.out.println(resets + " resets, " + load.successes + " increments, errors: " + load.errors);
        }
    }

    private static KeyValue counter(MemberChannels channels, int member) {
        return channels.kv(member, LIMIT)
                .withWaitForReady()
                .range(RangeRequest.newBuilder().setKey(KEY).build())
                .getKvs(0);
    }

    /** Clients that increment the version of one key. They never repeat a request. */
    private static final class Increments {
        private static final PutRequest PUT =
                PutRequest.newBuilder().setKey(KEY).setPrevKv(true).build();

        final AtomicLong successes = new AtomicLong();
        final Map<String, Integer> errors = new ConcurrentHashMap<>();
        private final AtomicInteger running = new AtomicInteger();
        private final RealCluster cluster;
        private final Consumer<PutResponse> listener;
        private volatile boolean stopped;

        Increments(RealCluster cluster, Consumer<PutResponse> listener) {
            this.cluster = cluster;
            this.listener = listener;
        }

        void start(Channel member, int clients) {
            running.addAndGet(clients);
            for (int client = 0; client < clients; client++) {
                send(member);
            }
        }

        private void send(Channel member) {
            if (stopped || ((ManagedChannel) member).isShutdown()) {
                running.decrementAndGet();
                return;
            }
            KVGrpc.newStub(member).put(PUT, new StreamObserver<>() {
                @Override
                public void onNext(PutResponse response) {
                    listener.accept(response);
                    successes.incrementAndGet();
                }

                @Override
                public void onError(Throwable failure) {
                    errors.merge(String.valueOf(failure.getMessage()), 1, Integer::sum);
                    send(member);
                }

                @Override
                public void onCompleted() {
                    send(member);
                }
            });
        }

        void awaitMore(int increments) {
            long goal = successes.get() + increments;
            Waiting.until("increments", LIMIT, () -> successes.get() >= goal, cluster::logs);
        }

        void stop() {
            stopped = true;
            Waiting.until("the last responses", LIMIT, () -> running.get() == 0, cluster::logs);
        }
    }
}
