package io.jangada.verify.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.DeleteRangeResponse;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.kv.mvcc.IndexMemory;
import io.jangada.ports.FreePorts;
import io.jangada.server.command.ExitCode;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.HealthProbe;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.MetricsProbe;
import io.jangada.verify.process.StartScript;
import io.jangada.verify.process.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends long keys to two members until the index is full. The third member has a smaller heap, and is down. */
@Tag("process")
final class IndexMemoryTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int CLIENTS = 64;
    private static final int KEY_BYTES = 50_000;
    private static final int SMALL = 2;

    private final Path folder;
    private final List<Integer> ports = FreePorts.take(6);
    private final List<String> endpoints =
            ports.subList(0, 3).stream().map(port -> "127.0.0.1:" + port).toList();
    private final List<ChildProcess> servers = new ArrayList<>();
    private final MemberChannels channels = new MemberChannels(endpoints);
    private final ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);

    IndexMemoryTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @AfterEach
    void close() {
        clients.shutdownNow();
        channels.close();
        servers.forEach(ChildProcess::close);
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void putsAreRejectedUntilKeysAreDeleted() throws Exception {
        start(0, "256m");
        start(1, "256m");
        ChildProcess small = start(SMALL, "128m");
        long smallLimit = new IndexMemory(128 << 20).limitBytes();
        awaitHealth(0, 1, SMALL);
        Waiting.until(
                "the limit of the quorum",
                LIMIT,
                () -> Stream.of(0, 1, SMALL).allMatch(member -> limit(member) > 2 * smallLimit),
                this::logs);
        small.terminate();
        assertThat(small.awaitExit(LIMIT)).isZero();

        List<Callable<Status>> burst = new ArrayList<>();
        IntStream.range(0, CLIENTS).forEach(client -> burst.add(() -> putUntilRejected(client)));
        for (Future<Status> rejection : clients.invokeAll(burst)) {
            assertThat(rejection.get().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            assertThat(rejection.get().getDescription()).isEqualTo("etcdserver: mvcc: database space exceeded");
        }
        assertThat(metric(0, "jangada_index_memory_bytes")).isLessThan(limit(0) * 1.2);

        Waiting.until("the alarm", LIMIT, () -> problems().contains("NOSPACE the index of keys has"), this::logs);

        ChildProcess outgrown = start(SMALL, "128m");
        assertThat(outgrown.awaitExit(LIMIT)).isEqualTo(ExitCode.NODE_FAILED);
        String advice = outgrown.log().replaceFirst("(?s).*if you set the heap, -Xmx(\\d+m).*", "$1");
        assertThat(advice).matches("\\d+m");
        ChildProcess restarted = start(SMALL, advice);
        DeleteRangeResponse deleted = channels.kv(0, LIMIT)
                .deleteRange(DeleteRangeRequest.newBuilder()
                        .setKey(ByteString.copyFrom(new byte[1]))
                        .setRangeEnd(ByteString.copyFrom(new byte[1]))
                        .build());
        assertThat(deleted.getDeleted()).isGreaterThan(limit(0) / KEY_BYTES / 2);

        awaitHealth(0, 1, SMALL);
        assertThat(put(SMALL, new byte[1])).isEqualTo(Status.OK);
        assertThat(restarted.isAlive()).isTrue();
        assertThat(logs()).doesNotContain("MemoryError");
        assertThat(servers.get(0).log() + servers.get(1).log()).doesNotContain(" ERROR ");
    }

    private ChildProcess start(int member, String heap) {
        String cluster = IntStream.range(0, 3)
                .mapToObj(other -> "n" + other + "=" + peerUrl(other))
                .collect(Collectors.joining(","));
        List<String> command = StartScript.command(
                "server",
                "--name=n" + member,
                "--data-dir=" + folder.resolve("n" + member),
                "--listen-client-urls=http://" + endpoints.get(member),
                "--listen-peer-urls=" + peerUrl(member),
                "--initial-cluster=" + cluster,
                "--request-timeout=60000");
        String options = "-XX:TieredStopAtLevel=1 -Xmx" + heap;
        ChildProcess server = ChildProcess.start(
                command, folder, Map.of("JANGADA_JAVA_OPTS", options), folder.resolve("n" + member + ".log"));
        servers.add(server);
        return server;
    }

    private String peerUrl(int member) {
        return "http://127.0.0.1:" + ports.get(3 + member);
    }

    /** Returns the first error that is not caused by an election. */
    private Status putUntilRejected(int client) {
        Random random = new Random(client);
        Status status;
        do {
            byte[] key = new byte[KEY_BYTES];
            random.nextBytes(key);
            status = put(client % 2, key);
        } while (status.isOk() || String.valueOf(status.getDescription()).contains("previous leader failure"));
        return status;
    }

    private Status put(int member, byte[] key) {
        try {
            PutRequest request =
                    PutRequest.newBuilder().setKey(ByteString.copyFrom(key)).build();
            assertThat(channels.kv(member, LIMIT).put(request).hasHeader()).isTrue();
            return Status.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus();
        }
    }

    private void awaitHealth(int... members) {
        for (int member : members) {
            Waiting.until("a healthy member", LIMIT, () -> HealthProbe.isHealthy(endpoints.get(member)), this::logs);
        }
    }

    private String problems() {
        return channels.status(0, LIMIT).getErrorsList().toString();
    }

    private long limit(int member) {
        return (long) metric(member, "jangada_index_memory_limit_bytes");
    }

    private double metric(int member, String name) {
        return Objects.requireNonNull(MetricsProbe.read(endpoints.get(member)).get(name));
    }

    private String logs() {
        return servers.stream().map(ChildProcess::log).collect(Collectors.joining("\n"));
    }
}
