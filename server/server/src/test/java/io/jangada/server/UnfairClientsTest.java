package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.server.UnfairClients.Flood;
import io.jangada.server.client.EndpointConnection;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.embedded.EmbeddedCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a server answers ordinary clients during floods, and prints how fast. Runs alone, because other tests
 * would change the times.
 */
@Tag("long")
class UnfairClientsTest {
    private static final int CLIENTS = 4;
    private static final int ROUNDS = 3;
    private static final long ROUND_NANOS = 1_000_000_000;
    private static final long WARM_UP_NANOS = 10_000_000_000L;
    private static final long INTERVAL_NANOS = 10_000_000;

    private static final PutRequest PUT = PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("a"))
            .setValue(ByteString.copyFromUtf8("b"))
            .build();
    private static final RangeRequest GET =
            RangeRequest.newBuilder().setKey(PUT.getKey()).build();

    private final EmbeddedCluster server;
    private final int port;
    private final List<EndpointConnection> connections = new ArrayList<>();
    private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);

    UnfairClientsTest(@TempDir Path folder) {
        server = EmbeddedCluster.start(folder, 0, 1);
        port = server.endpoints().get(0).getPort();
        for (int i = 0; i < CLIENTS; i++) {
            connections.add(ServerEndpoint.parse("127.0.0.1:" + port, Duration.ofSeconds(20))
                    .connect());
        }
    }

    @AfterEach
    void close() {
        threads.shutdown();
        connections.forEach(EndpointConnection::close);
        server.close();
    }

    /** Writes and reads a key at regular times. Returns how long after these times the answers have arrived. */
    private static List<Long> use(EndpointConnection connection, long durationNanos) {
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(connection.channel());
        List<Long> micros = new ArrayList<>();
        long end = System.nanoTime() + durationNanos;
        for (long due = System.nanoTime(); due < end; due += INTERVAL_NANOS) {
            LockSupport.parkNanos(due - System.nanoTime());
            assertThat(kv.put(PUT).hasHeader()).isTrue();
            assertThat(kv.range(GET).getCount()).isEqualTo(1);
            micros.add((System.nanoTime() - due) / 1_000);
        }
        return micros;
    }

    private List<Long> useAll(long durationNanos) throws InterruptedException, ExecutionException {
        List<Future<List<Long>>> clients = connections.stream()
                .map(connection -> threads.submit(() -> use(connection, durationNanos)))
                .toList();
        List<Long> micros = new ArrayList<>();
        for (Future<List<Long>> client : clients) {
            micros.addAll(client.get());
        }
        return micros;
    }

    private static long percentile(List<Long> times, int percent) {
        Collections.sort(times);
        return times.get(times.size() * percent / 100);
    }

    /** Removes the versions of earlier floods, which would fill the index on a fast machine. */
    private void compact() {
        KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(connections.get(0).channel());
        var request = CompactionRequest.newBuilder()
                .setRevision(kv.put(PUT).getHeader().getRevision())
                .setPhysical(true);
        assertThat(kv.compact(request.build()).hasHeader()).isTrue();
    }

    /** Uses the server during floods, which must be served too. */
    private List<Long> useDuring(List<Flood> floods, long durationNanos) throws Exception {
        compact();
        try (UnfairClients unfair = new UnfairClients(port, floods)) {
            List<Long> micros = useAll(durationNanos);
            assertThat(unfair.answerBytes()).isGreaterThan(10_000);
            return micros;
        }
    }

    @Test
    void ordinaryClientsAreServedDuringFloods() throws Exception {
        List<Long> unusedWarmUp = useDuring(List.of(Flood.values()), WARM_UP_NANOS);
        for (List<Flood> floods : List.of(
                List.of(Flood.values()),
                Collections.nCopies(4, Flood.WRITES),
                Collections.nCopies(4, Flood.READS),
                Collections.nCopies(50, Flood.WRITES))) {
            List<Long> alone = new ArrayList<>();
            List<Long> together = new ArrayList<>();
            for (int i = 0; i < ROUNDS; i++) {
                List<Long> unusedEndOfFloods = useAll(ROUND_NANOS / 2);
                alone.addAll(useAll(ROUND_NANOS));
                together.addAll(useDuring(floods, 2 * ROUND_NANOS));
            }
            System.out.printf(
                    "a write and a read: p50 %d us, p90 %d us, p99 %d us; during %d floods of %s: %d, %d and %d us%n",
                    percentile(alone, 50),
                    percentile(alone, 90),
                    percentile(alone, 99),
                    floods.size(),
                    EnumSet.copyOf(floods),
                    percentile(together, 50),
                    percentile(together, 90),
                    percentile(together, 99));
        }
    }
}
