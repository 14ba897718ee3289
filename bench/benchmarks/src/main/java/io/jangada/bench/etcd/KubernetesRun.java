package io.jangada.bench.etcd;

import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Measured;
import io.jangada.bench.run.Contender;
import io.jangada.bench.run.Figures;
import io.jangada.bench.run.Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Measures three members that have 20,000 keys with values of 4 KiB, through one connection to the leader. */
public final class KubernetesRun {
    static final int KEYS = 20_000;

    private static final Duration WARM_UP_TURN = Duration.ofMillis(500);
    private static final int STEADY_SECONDS = 300;

    /** The steady state retains all updates between two compactions. */
    private static final long STEADY_QUOTA_BYTES = 64L << 30;

    private static final int STEADY_HEAP_MEBIBYTES = 2_048;

    private final EtcdCluster cluster;
    private final KubernetesKeys keys = new KubernetesKeys(KEYS, Load.LARGE);
    private final KubernetesClient client;

    /** Creates the keys. The loads then take turns, so that Java compiles the code of servers and client for all. */
    KubernetesRun(EtcdCluster cluster, Settings settings, KubernetesLoad... loads)
            throws IOException, InterruptedException {
        this.cluster = cluster;
        client = new KubernetesClient(cluster.client(), keys);
        cluster.client().findLeader();
        client.createKeys();
        long begin = System.nanoTime();
        for (int turn = 0; System.nanoTime() - begin < settings.warmUp().toNanos(); turn++) {
            cluster.client().findLeader();
            client.run(loads[turn % loads.length], WARM_UP_TURN);
        }
    }

    Measured measure(KubernetesLoad load, Duration time) throws IOException, InterruptedException {
        cluster.client().settle();
        return cluster.processes().measure(() -> client.run(load, time));
    }

    public static void requests(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        List<String> command = system.server().command(ServerProgram.QUOTA_BYTES);
        try (EtcdCluster cluster = EtcdCluster.start(command, settings.folder())) {
            KubernetesRun run = new KubernetesRun(cluster, settings, KubernetesLoad.values());
            for (KubernetesLoad load : KubernetesLoad.values()) {
                run.measure(load, settings.time()).addRate(load.title, figures);
            }
            cluster.client().requireEqualMembers();
        }
    }

    /** Adds the CPU time of one update for each kind of thread, as the sum of all members. */
    public static void threads(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        List<String> command = system.server().command(ServerProgram.QUOTA_BYTES);
        try (EtcdCluster cluster = EtcdCluster.start(command, settings.folder())) {
            KubernetesRun run = new KubernetesRun(cluster, settings, KubernetesLoad.UPDATE);
            cluster.client().settle();
            List<ProcessHandle> members = cluster.processes().handles();
            ThreadTimes before = ThreadTimes.of(members);
            long updates =
                    run.client.run(KubernetesLoad.UPDATE, settings.time()).operations();
            ThreadTimes.of(members).withJavaNames(members).since(before, updates).entrySet().stream()
                    .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                    .forEach(thread -> figures.lower(thread.getKey(), "CPU µs", thread.getValue()));
            cluster.client().requireEqualMembers();
        }
    }

    public static void steady(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        List<String> command = system.server().withHeap(STEADY_HEAP_MEBIBYTES).command(STEADY_QUOTA_BYTES);
        try (EtcdCluster cluster = EtcdCluster.start(command, settings.folder())) {
            KubernetesRun run = new KubernetesRun(cluster, settings, KubernetesLoad.UPDATE);
            cluster.client().settle();
            int seconds = settings.scaled(STEADY_SECONDS);
            new SteadyState(seconds, Math.ceilDiv(seconds, 5)).run(cluster, run.keys, figures);
            cluster.client().requireEqualMembers();
        }
    }
}
