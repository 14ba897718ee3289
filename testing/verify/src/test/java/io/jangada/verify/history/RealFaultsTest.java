package io.jangada.verify.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseLeasesRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.verify.history.WatchRecord.Filter;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills, pauses and disconnects real servers while clients write, watch and use leases. Then all leases must expire,
 * and every watcher must receive everything.
 */
final class RealFaultsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration CALL = Duration.ofSeconds(60);
    private static final long MILLI = 1_000_000;

    private final Path folder;

    RealFaultsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    /** The simulation has the same clients, but no threads and no RocksDB. */
    @RepeatedTest(10)
    @Tag("long")
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void watchesAndLeasesSurviveFaults(RepetitionInfo repetition) {
        run(1 + repetition.getCurrentRepetition(), Duration.ofSeconds(30));
    }

    private void run(long seed, Duration duration) {
        SimRandom chance = new SimRandom(seed);
        try (RealCluster cluster = RealCluster.startWithLinks(3, folder);
                MemberChannels channels = new MemberChannels(cluster.endpoints());
                RealTime time = new RealTime()) {
            Clients clients = new Clients(cluster, channels, time, chance.fork("clients"));
            time.after(0, clients::start);
            injectFaults(cluster, channels, chance.fork("faults"), duration);
            History history = clients.finish();
            System.out.printf(
                    "%d answered writes, %d lease calls, %d records of watchers%n",
                    history.writes().stream().filter(Write::isKnown).count(),
                    history.leaseCalls().size(),
                    history.watches().size());
            assertThat(HistoryChecker.violations(history)).isEmpty();
        }
    }

    private static void injectFaults(
            RealCluster cluster, MemberChannels channels, SimRandom chance, Duration duration) {
        long end = System.nanoTime() + duration.toNanos();
        while (System.nanoTime() < end) {
            LockSupport.parkNanos(chance.between(200, 1_500) * MILLI);
            int victim = chance.chance(0.5) ? cluster.awaitLeader(channels, LIMIT) : chance.below(3);
            ServerNode node = cluster.nodes().get(victim);
            long nanos = chance.between(100, 3_000) * MILLI;
            switch (chance.below(4)) {
                case 0 -> {
                    node.kill9();
                    LockSupport.parkNanos(nanos / 4);
                    node.start();
                    Waiting.until(node.name() + " serves again", LIMIT, node::isServing, cluster::logs);
                    channels.connectAgain(victim);
                }
                case 1 -> {
                    node.pause();
                    LockSupport.parkNanos(nanos);
                    node.resume();
                }
                case 2 -> {
                    cluster.isolate(victim);
                    LockSupport.parkNanos(nanos);
                    cluster.heal();
                }
                default -> {
                    cluster.blockIncoming(victim);
                    LockSupport.parkNanos(nanos);
                    cluster.heal();
                }
            }
        }
        cluster.awaitServing(LIMIT);
    }

    /** All clients of one run. Their state is used only on their own thread. */
    private static final class Clients {
        private static final KvClients.Times TIMES = new KvClients.Times(5 * MILLI, 4_000 * MILLI);
        private static final long CONNECTION_NANOS = 2_000 * MILLI;

        private final RealCluster cluster;
        private final MemberChannels channels;
        private final RealTime time;
        private final List<KvWatcher> watchers = new ArrayList<>();
        private final KvClients writers;

        Clients(RealCluster cluster, MemberChannels channels, RealTime time, SimRandom chance) {
            this.cluster = cluster;
            this.channels = channels;
            this.time = time;
            List<Endpoint> members = new ArrayList<>();
            for (int member = 0; member < 3; member++) {
                members.add(new GrpcEndpoint(cluster.nodes().get(member).name(), channels.channel(member), time));
            }
            for (Filter filter : Filter.values()) {
                for (WatchedRange range : WatchedRange.values()) {
                    Endpoint.WatchOptions options =
                            new Endpoint.WatchOptions(range, filter, watchers.isEmpty() || chance.chance(0.5));
                    watchers.add(new KvWatcher(
                            watchers.size(), options, time, chance, () -> chance.pick(members), CONNECTION_NANOS));
                }
            }
            this.writers =
                    new KvClients(time, chance, TIMES, () -> chance.pick(members), watchers.get(0)::lastRevision);
        }

        void start() {
            watchers.get(0).start(2);
            watchers.subList(1, watchers.size()).forEach(watcher -> watcher.start(0));
            writers.start();
        }

        /** Waits until all leases have ended and all watchers have received everything, and returns the history. */
        History finish() {
            time.after(0, writers::stop);
            Waiting.until("all clients have responses", LIMIT, () -> time.ask(writers::isDone), cluster::logs);
            Waiting.until("all leases have expired", LIMIT, this::hasNoLeases, cluster::logs);
            long last = channels.kv(0, CALL)
                    .range(RangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("any"))
                            .build())
                    .getHeader()
                    .getRevision();
            Waiting.until(
                    "all watchers have received revision " + last,
                    LIMIT,
                    () -> time.ask(() -> watchers.stream().allMatch(watcher -> watcher.lastRevision() >= last)),
                    cluster::logs);
            return time.ask(() -> {
                watchers.forEach(KvWatcher::stop);
                return history();
            });
        }

        private boolean hasNoLeases() {
            return LeaseGrpc.newBlockingStub(channels.channel(0))
                            .withDeadlineAfter(CALL.toMillis(), TimeUnit.MILLISECONDS)
                            .leaseLeases(LeaseLeasesRequest.getDefaultInstance())
                            .getLeasesCount()
                    == 0;
        }

        private History history() {
            List<WatchRecord> records = watchers.stream()
                    .flatMap(watcher -> watcher.records().stream())
                    .toList();
            return new History(writers.writes(), records, writers.leaseCalls(), writers.compactRevision());
        }
    }
}
