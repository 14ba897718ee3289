package io.jangada.bench.etcd;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Measured;
import io.jangada.bench.measure.RuntimeWork;
import io.jangada.bench.measure.Step;
import io.jangada.bench.measure.Step.Section;
import io.jangada.bench.measure.SystemUnderTest;
import io.jangada.bench.measure.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures a server with small requests, in its first minute and after a warm-up.
 *
 * @param warmUpSeconds the time after the start when everything is measured again
 */
public record EtcdServer(ServerProgram server, int warmUpSeconds, List<EtcdRequest> requests)
        implements SystemUnderTest {
    private static final int BYTES = 256;
    private static final int MOST_CLIENTS = 1_024;

    /** With this limit for their sum, the first measurements end in the first minute. */
    private static final int MOST_SECONDS = 48;

    /**
     * Sends all kinds of requests to a cluster of etcd for some seconds. Otherwise, the first measured server would
     * wait for Java to compile the client.
     */
    public static void warmUpClient(Path parent) throws IOException, InterruptedException {
        Path folder = BenchFolder.begin(parent);
        try (EtcdCluster cluster = EtcdCluster.start(List.of(ServerProgram.ETCD), folder)) {
            for (EtcdRequest request : EtcdRequest.values()) {
                load(cluster, request, MOST_CLIENTS, 1);
                load(cluster, request, 1, 1);
            }
        } finally {
            BenchFolder.end(folder);
        }
    }

    @Override
    public String title() {
        return server.title();
    }

    @Override
    public Trial run(Path parent, int seconds) throws IOException, InterruptedException {
        String settings = server.settings(ServerProgram.QUOTA_BYTES);
        Path folder = BenchFolder.begin(parent);
        Map<Step, Measured> steps = new LinkedHashMap<>();
        Double syncs;
        long peakMebibytes;
        long valueBytes;
        long writtenBytes;
        try {
            long begin = System.nanoTime();
            try (EtcdCluster cluster = EtcdCluster.start(server.command(ServerProgram.QUOTA_BYTES), folder)) {
                cluster.client().createKeys(BYTES);
                int each = Math.min(seconds, MOST_SECONDS / (3 * requests.size()));
                measure(cluster, each, false, steps);
                while (System.nanoTime() - begin < TimeUnit.SECONDS.toNanos(warmUpSeconds)) {
                    load(cluster, EtcdRequest.PUT, MOST_CLIENTS, 1);
                }
                measure(cluster, each, true, steps);
                peakMebibytes = cluster.processes().peakMebibytes();
                cluster.client().settle();
                syncs = cluster.processes()
                        .syncsPerCommand(folder.resolve("syncs"), () -> load(cluster, EtcdRequest.PUT, 1, 1));
                cluster.client().requireEqualMembers();
                valueBytes = cluster.client().writtenBytes();
                writtenBytes = cluster.processes().writtenBytes();
            }
            return new Trial(
                    settings, steps, syncs, peakMebibytes, valueBytes, BenchFolder.bytes(folder), writtenBytes);
        } finally {
            BenchFolder.end(folder);
        }
    }

    private void measure(EtcdCluster cluster, int seconds, boolean warm, Map<Step, Measured> steps)
            throws IOException, InterruptedException {
        String time = warm ? "after " + warmUpSeconds + " s" : "first minute";
        for (EtcdRequest request : requests) {
            // The highest load follows the warm-up directly, so that a server cannot first finish its background work.
            for (int clients : warm ? List.of(MOST_CLIENTS, 64, 1) : List.of(1, 64, MOST_CLIENTS)) {
                cluster.client().settle();
                Measured measured = cluster.processes().measure(() -> load(cluster, request, clients, seconds));
                steps.put(
                        new Step(Section.SERVERS, time, request.title, clients),
                        warm && clients == MOST_CLIENTS ? withAllocation(measured, cluster, request) : measured);
            }
        }
    }

    /** Uses a separate load, because the servers are idle for a second while their allocation is read. */
    private static Measured withAllocation(Measured measured, EtcdCluster cluster, EtcdRequest request)
            throws IOException, InterruptedException {
        long before = cluster.allocatedBytes();
        long operations = load(cluster, request, MOST_CLIENTS, 1).operations();
        long each = (cluster.allocatedBytes() - before) / Math.max(1, operations);
        return each > 0 ? measured.with(new RuntimeWork(each * measured.result().operations(), null)) : measured;
    }

    private static Load.Result load(EtcdCluster cluster, EtcdRequest request, int clients, int seconds)
            throws IOException, InterruptedException {
        cluster.client().findLeader();
        return Load.closed(clients, BYTES, seconds)
                .run(value -> cluster.client().send(request, BYTES));
    }
}
