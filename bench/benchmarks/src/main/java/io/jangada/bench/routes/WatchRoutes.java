package io.jangada.bench.routes;

import com.google.protobuf.ByteString;
import io.jangada.bench.etcd.Answers;
import io.jangada.bench.etcd.EtcdClient;
import io.jangada.bench.etcd.EtcdCluster;
import io.jangada.bench.etcd.GrpcConnection;
import io.jangada.bench.measure.Load;
import io.jangada.cli.load.ClosedLoop;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;

/** Measures how soon watches receive events. Each row has its own key, whose watches stay open. */
final class WatchRoutes {
    private static final int CROWD = 1_000;
    private static final int BURST = 32;
    private static final int HISTORY = 10_000;

    private WatchRoutes() {}

    static void run(Installation system, RouteRows rows) throws IOException, InterruptedException {
        try (EtcdCluster cluster = system.startCluster();
                // With its own thread, this client does not wait while the events of the crowd are decoded.
                EtcdClient other = new EtcdClient(
                        List.of(cluster.clientPort(cluster.client().leaderIndex())))) {
            GrpcConnection leader = cluster.client().leader();
            WatchedKey crowded = WatchedKey.open(() -> leader, "crowded", 1, CROWD);
            WatchedKey spread = WatchedKey.open(() -> leader, "spread", 100, CROWD / 100);
            int port = cluster.clientPort(cluster.client().leaderIndex());
            WatchedKey apart = WatchedKey.open(() -> cluster.client().connect(port, null, null), "apart", CROWD, 1);
            WatchedKey single = WatchedKey.open(other::leader, "single", 1, 1);
            rows.rate("one put, until 1,000 watches have it", 1, (_, _) -> crowded.put(1));
            rows.rate("32 puts in a row, until 1,000 watches have them", 1, (_, _) -> crowded.put(BURST));
            rows.rate("one put, until 1,000 watches on 100 streams have it", 1, (_, _) -> spread.put(1));
            rows.rate("32 puts in a row, until 1,000 connections have them", 1, (_, _) -> apart.put(BURST));
            rows.rate("one put, until one watch has it", 1, (_, _) -> single.put(1));
            rows.rate("32 puts in a row, until one watch has them", 1, (_, _) -> single.put(BURST));
            addBeside(rows, "one put, until its watch has it, beside a crowded key", single, crowded);
            addBeside(rows, "one put, until its watch has it, beside 1,000 connections", single, apart);
            addReplay(leader, rows);
            rows.measure();
        }
    }

    private static void addBeside(RouteRows rows, String row, WatchedKey single, WatchedKey crowded) {
        rows.add((time, out) -> {
            ClosedLoop crowd = ClosedLoop.timed((_, _) -> crowded.put(1), 1, time);
            Histogram nanos =
                    ClosedLoop.timed((_, _) -> single.put(1), 1, time).await().nanos();
            crowd.await();
            out.lower(row, "ms, mean", nanos.getMean() / 1e6);
            out.lower(row, "ms, p99", nanos.getValueAtPercentile(99) / 1e6);
        });
    }

    private static void addReplay(GrpcConnection leader, RouteRows rows) throws InterruptedException {
        ByteString key = ByteString.copyFromUtf8("history");
        CheckedCalls calls = new CheckedCalls(leader);
        long first = calls.put(key, Load.SMALL).join();
        ClosedLoop.counted((_, _) -> calls.put(key, Load.SMALL), 256, HISTORY - 1)
                .await();
        rows.times(laps -> {
            WatchProgress progress = new WatchProgress(1);
            CompletableFuture<?> replayed = progress.expect(1 + HISTORY);
            laps.start();
            try (GrpcConnection.Stream stream = stream(leader, progress)) {
                stream.send(create(key, 1, first));
                replayed.orTimeout(1, TimeUnit.MINUTES).join();
                laps.stop("replay of 10,000 events");
            }
        });
    }

    private static GrpcConnection.Stream stream(GrpcConnection server, WatchProgress progress) {
        GrpcConnection.Stream stream = server.stream(
                "/etcdserverpb.Watch/Watch",
                response -> progress.accept(Answers.decode(WatchResponse.parser(), response)));
        stream.onFailure(progress::fail);
        return stream;
    }

    private static WatchRequest create(ByteString key, int id, long revision) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(key)
                        .setWatchId(id)
                        .setStartRevision(revision))
                .build();
    }

    private record WatchedKey(CheckedCalls calls, ByteString key, WatchProgress progress) {
        static WatchedKey open(Supplier<GrpcConnection> server, String name, int streams, int watchesEach) {
            ByteString key = ByteString.copyFromUtf8(name);
            WatchProgress progress = new WatchProgress(streams * watchesEach);
            CompletableFuture<?> created = progress.expect(1);
            for (int i = 0; i < streams; i++) {
                GrpcConnection.Stream stream = stream(server.get(), progress);
                for (int watch = 1; watch <= watchesEach; watch++) {
                    stream.send(create(key, i * watchesEach + watch, 0));
                }
            }
            created.join();
            return new WatchedKey(new CheckedCalls(server.get()), key, progress);
        }

        /** Sends each put after the answer to the previous one, and completes when all watches have all events. */
        CompletableFuture<?> put(int count) {
            CompletableFuture<?> delivered = progress.expect(count);
            CompletableFuture<?> puts = calls.put(key, Load.SMALL);
            for (int i = 1; i < count; i++) {
                puts = puts.thenCompose(_ -> calls.put(key, Load.SMALL));
            }
            return puts.thenCompose(_ -> delivered);
        }
    }
}
