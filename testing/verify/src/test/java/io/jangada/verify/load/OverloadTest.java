package io.jangada.verify.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.FreePorts;
import io.jangada.verify.process.HealthProbe;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.StartScript;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Overloads a server that has the default memory of the start script. It must keep running, answer each call, and still
 * answer small requests quickly.
 */
final class OverloadTest {
    private static final int CLIENTS = 50;
    private static final int VALUES = 50;
    private static final int VALUE_BYTES = 1_000_000;
    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    private static final Duration CALL_LIMIT = Duration.ofSeconds(60);
    private static final Duration WARM_UP = Duration.ofSeconds(10);
    private static final long PAUSE_NANOS = 5_000_000;

    /** At most 1 GiB of heap, 256 MiB of direct memory, and the memory that the JVM and RocksDB use themselves. */
    private static final long MAX_MEMORY_KIB = 1_400 << 10;

    private static final RangeRequest EVERYTHING = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("big/"))
            .setRangeEnd(ByteString.copyFromUtf8("big0"))
            .build();

    private final Path folder;

    OverloadTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    @Tag("long")
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void forSomeSeconds() throws IOException, InterruptedException {
        overload(Duration.ofSeconds(10));
    }

    @Test
    @Tag("long")
    @Timeout(value = 900, unit = TimeUnit.SECONDS)
    void forFiveMinutes() throws IOException, InterruptedException {
        assertThat(overload(Duration.ofMinutes(5))).isLessThan(1_000);
    }

    /** Returns the 99th percentile of the time that small calls take, in milliseconds. */
    private long overload(Duration duration) throws IOException, InterruptedException {
        List<Integer> ports = FreePorts.take(2);
        String endpoint = "127.0.0.1:" + ports.get(0);
        List<String> command = StartScript.command(
                "server",
                "--data-dir",
                folder.resolve("data").toString(),
                "--listen-client-urls",
                "http://" + endpoint,
                "--listen-peer-urls",
                "http://127.0.0.1:" + ports.get(1));
        Path log = folder.resolve("server.log");
        try (ChildProcess server = ChildProcess.start(command, folder, Map.of("JANGADA_MEMORY", "2g"), log);
                MemberChannels channels = new MemberChannels(List.of(endpoint))) {
            Waiting.until("the server serves", START_LIMIT, () -> HealthProbe.isHealthy(endpoint), server::log);
            fill(channels);
            List<Long> latencies;
            GreedyClients greedy = GreedyClients.start(endpoint, CLIENTS, EVERYTHING);
            try (greedy) {
                // In the first seconds, the server compiles its code, which uses two cores.
                smallCalls(channels, WARM_UP);
                latencies = smallCalls(channels, duration);
                greedy.stop();
            } finally {
                System.out.println("OverloadTest: " + greedy.outcomes());
            }
            assertThat(server.isAlive()).as(server.log()).isTrue();
            long p99Millis = latencies.get(latencies.size() * 99 / 100) / 1_000_000;
            long memoryKib = mostMemoryKib(server.pid());
            System.out.printf(
                    "OverloadTest: %d s with %d clients: %s; %d small calls, p99 %d ms; at most %d MiB of memory,"
                            + " %d KiB of log%n",
                    duration.toSeconds(),
                    CLIENTS,
                    greedy.outcomes(),
                    latencies.size(),
                    p99Millis,
                    memoryKib >> 10,
                    Files.size(log) >> 10);
            assertThat(greedy.unexpectedErrors()).isEmpty();
            assertThat(greedy.outcomes())
                    .containsKeys("read: served", "oversized: refused", "short-deadline: DEADLINE_EXCEEDED")
                    .doesNotContainKeys("read: DEADLINE_EXCEEDED", "oversized: DEADLINE_EXCEEDED", "read: UNAVAILABLE");
            assertThat(memoryKib).isLessThan(MAX_MEMORY_KIB);
            assertThat(Files.size(log)).isLessThan(100_000 + 20_000 * duration.toMinutes());
            return p99Millis;
        }
    }

    private static void fill(MemberChannels channels) {
        ByteString value = ByteString.copyFrom(new byte[VALUE_BYTES]);
        for (int i = 0; i < VALUES; i++) {
            put(channels, "big/" + i, value);
        }
    }

    /** Puts and reads a small key repeatedly. Returns the duration of each call in nanoseconds, sorted. */
    private static List<Long> smallCalls(MemberChannels channels, Duration duration) {
        List<Long> latencies = new ArrayList<>();
        long end = System.nanoTime() + duration.toNanos();
        for (int i = 0; System.nanoTime() < end; i++) {
            ByteString value = ByteString.copyFromUtf8("value " + i);
            long begin = System.nanoTime();
            put(channels, "small", value);
            long between = System.nanoTime();
            KVGrpc.KVBlockingStub kv = channels.kv(0, CALL_LIMIT);
            assertThat(kv.range(RangeRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8("small"))
                                    .build())
                            .getKvs(0)
                            .getValue())
                    .isEqualTo(value);
            latencies.add(between - begin);
            latencies.add(System.nanoTime() - between);
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        Collections.sort(latencies);
        return latencies;
    }

    private static void put(MemberChannels channels, String key, ByteString value) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(value)
                .build();
        assertThat(channels.kv(0, CALL_LIMIT).put(request).getHeader().getRevision())
                .isPositive();
    }

    /** Returns the peak memory of a process, or 0 if the system does not report it. */
    private static long mostMemoryKib(long pid) throws IOException {
        Path status = Path.of("/proc", Long.toString(pid), "status");
        if (!Files.exists(status)) {
            return 0;
        }
        return Files.readAllLines(status).stream()
                .filter(line -> line.startsWith("VmHWM:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
                .findFirst()
                .orElse(0);
    }
}
