package io.jangada.bench.etcd;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.measure.Measured;
import io.jangada.bench.report.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Measures a server with the requests of Kubernetes.
 *
 * @param steady the long load after the others; null if it is not selected
 */
public record KubernetesRun(
        List<KubernetesLoad> loads,
        int keys,
        int valueBytes,
        int warmUpSeconds,
        int seconds,
        @Nullable SteadyState steady) {
    private static final Duration WARM_UP_TURN = Duration.ofMillis(500);

    /** The steady state retains all updates between two compactions. */
    private static final long STEADY_QUOTA_BYTES = 64L << 30;

    /** etcd needs up to twice the size of the values for its pages, and some room for history. */
    private static final int QUOTA_FACTOR = 4;

    /**
     * The measurements of one cluster.
     *
     * @param leaderThreads the CPU time in µs for each request of {@link KubernetesLoad#UPDATE}, by thread name
     * @param followerThreads the same for the sum of both followers
     */
    record Results(
            String settings,
            Map<KubernetesLoad, Measured> loads,
            Map<String, Double> leaderThreads,
            Map<String, Double> followerThreads,
            @Nullable Table steady) {}

    /**
     * Starts three new members, measures them and stops them.
     *
     * @throws IllegalStateException if a request fails or an answer is wrong
     */
    public Results run(ServerProgram server, Path parent) throws IOException, InterruptedException {
        long quota = Math.max(
                steady == null ? ServerProgram.QUOTA_BYTES : STEADY_QUOTA_BYTES,
                (long) QUOTA_FACTOR * keys * valueBytes);
        String settings = server.settings(quota);
        Path folder = BenchFolder.begin(parent);
        try (EtcdCluster cluster = EtcdCluster.start(server.command(quota), folder)) {
            KubernetesKeys expected = new KubernetesKeys(keys, valueBytes);
            KubernetesClient client = new KubernetesClient(cluster.client(), expected);
            cluster.client().findLeader();
            client.createKeys();
            warmUp(cluster, client);
            Map<KubernetesLoad, Measured> measured = new EnumMap<>(KubernetesLoad.class);
            Map<String, Double> leaderThreads = Map.of();
            Map<String, Double> followerThreads = Map.of();
            for (KubernetesLoad load : loads) {
                cluster.client().settle();
                List<ProcessHandle> followers =
                        new ArrayList<>(cluster.processes().handles());
                List<ProcessHandle> leader =
                        List.of(followers.remove(cluster.client().leaderIndex()));
                ThreadTimes leaderBefore = ThreadTimes.of(leader);
                ThreadTimes followersBefore = ThreadTimes.of(followers);
                Measured result = cluster.processes().measure(() -> client.run(load, Duration.ofSeconds(seconds)));
                measured.put(load, result);
                if (load == KubernetesLoad.UPDATE) {
                    long updates = result.result().operations();
                    ThreadTimes leaderAfter = ThreadTimes.of(leader);
                    ThreadTimes followersAfter = ThreadTimes.of(followers);
                    leaderThreads = leaderAfter.withJavaNames(leader).since(leaderBefore, updates);
                    followerThreads = followersAfter.withJavaNames(followers).since(followersBefore, updates);
                }
            }
            cluster.client().settle();
            Table table = steady == null ? null : steady.run(server.title(), cluster, expected);
            cluster.client().requireEqualMembers();
            return new Results(settings, measured, leaderThreads, followerThreads, table);
        } finally {
            BenchFolder.end(folder);
        }
    }

    /** The loads take turns, so that Java compiles the code of the servers and the client for all of them. */
    private void warmUp(EtcdCluster cluster, KubernetesClient client) throws IOException, InterruptedException {
        List<KubernetesLoad> turns = loads.isEmpty() ? List.of(KubernetesLoad.UPDATE) : loads;
        long begin = System.nanoTime();
        for (int turn = 0; System.nanoTime() - begin < TimeUnit.SECONDS.toNanos(warmUpSeconds); turn++) {
            cluster.client().findLeader();
            client.run(turns.get(turn % turns.size()), WARM_UP_TURN);
        }
    }
}
