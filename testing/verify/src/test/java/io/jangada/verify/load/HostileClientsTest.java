package io.jangada.verify.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseKeepAliveRequest;
import io.jangada.etcd.rpc.LeaseKeepAliveResponse;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.ports.FreePorts;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.HealthProbe;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.MetricsProbe;
import io.jangada.verify.process.StartScript;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link HostileClients} and an ordinary client, all from one address, against a server with 128 MiB of heap. */
@Tag("process")
final class HostileClientsTest {
    private static final boolean LONG = Boolean.getBoolean("jangada.long");
    private static final Duration RUN = Duration.ofSeconds(Long.getLong("jangada.hostile.seconds", LONG ? 300 : 5));
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String OPTIONS = "-Xmx128m -XX:TieredStopAtLevel=1 -Djangada.password.rounds=1000";
    private static final ByteString KEY = ByteString.copyFromUtf8("ordinary");
    private static final ByteString LARGE_VALUE = ByteString.copyFrom(new byte[1_400_000]);

    private final List<Integer> ports = FreePorts.take(2);
    private final String endpoint = "127.0.0.1:" + ports.get(0);

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void anOrdinaryClientSeesNoError(@TempDir Path folder) throws Exception {
        List<String> command = StartScript.command(
                "server",
                "--data-dir=" + folder.resolve("data"),
                "--listen-client-urls=http://" + endpoint,
                "--listen-peer-urls=http://127.0.0.1:" + ports.get(1),
                // The short run shares the machine with other tests.
                "--request-timeout=" + (LONG ? 5_000 : 30_000));
        try (ChildProcess server = ChildProcess.start(
                        command, folder, Map.of("JANGADA_JAVA_OPTS", OPTIONS), folder.resolve("log"));
                MemberChannels channels = new MemberChannels(List.of(endpoint))) {
            Waiting.until("the server serves", LIMIT, () -> HealthProbe.isHealthy(endpoint), server::log);
            assertThat(hasReachedLimits()).isFalse();
            enableUsers();
            put(asUser(channels.channel(0), login("root")), HostileClients.LARGE_KEY, LARGE_VALUE);
            HostileClients hostile = new HostileClients(ports.get(0), login("alice"));
            hostile.start();
            try {
                useUntilLimitsAreReached(channels.channel(0));
            } catch (Exception | AssertionError e) {
                throw new AssertionError("the ordinary client has failed. The log:\n" + server.log(), e);
            } finally {
                hostile.stop();
            }
            Waiting.until("all memory is free", LIMIT, this::isFree, () -> metrics("jangada_client_memory"));
            Waiting.until(
                    "the report", LIMIT, () -> server.log().contains("limit stalled_client refuses"), server::log);
            assertThat(server.log()).doesNotContain("MemoryError", " ERROR ");
            assertThat(server.log()).hasSizeLessThan(100_000 + 20_000 * Math.toIntExact(RUN.toMinutes()));
        }
    }

    private void useUntilLimitsAreReached(Channel connection) throws Exception {
        long end = System.nanoTime() + RUN.toNanos();
        long slowestNanos = 0;
        int rounds = 0;
        for (int after = 0; after < 3 || System.nanoTime() - end < 0; after += hasReachedLimits() ? 1 : 0) {
            long start = System.nanoTime();
            useOnce(connection, ByteString.copyFromUtf8("value " + rounds++));
            slowestNanos = Math.max(slowestNanos, System.nanoTime() - start);
            LockSupport.parkNanos(200_000_000);
        }
        System.out.printf(
                "HostileClientsTest: %d rounds, the slowest in %d ms; %s%n",
                rounds, slowestNanos / 1_000_000, metrics("jangada_limit_refusals"));
    }

    /** Logs in, and uses JSON, a watch, a lease, and small and large values. */
    private void useOnce(Channel connection, ByteString value) throws Exception {
        String token = login("root");
        assertThat(post("kv/put", "{'key':'YQ==','value':'Yg=='}", token)).contains("revision");
        Channel channel = asUser(connection, token);
        BlockingClientCall<WatchRequest, WatchResponse> watch =
                WatchGrpc.newBlockingV2Stub(channel).watch();
        watch.write(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY))
                .build());
        assertThat(watch.read(LIMIT.toSeconds(), TimeUnit.SECONDS).getCancelReason())
                .isEmpty();
        for (ByteString each : List.of(value, LARGE_VALUE)) {
            put(channel, KEY, each);
            RangeRequest get = RangeRequest.newBuilder().setKey(KEY).build();
            assertThat(kv(channel).range(get).getKvs(0).getValue().equals(each)).isTrue();
            WatchResponse change = watch.read(LIMIT.toSeconds(), TimeUnit.SECONDS);
            assertThat(change.getEvents(0).getKv().getValue().equals(each)).isTrue();
        }
        watch.cancel("done", null);
        long lease = LeaseGrpc.newBlockingStub(channel)
                .withDeadlineAfter(LIMIT)
                .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())
                .getID();
        BlockingClientCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> renewals =
                LeaseGrpc.newBlockingV2Stub(channel).leaseKeepAlive();
        renewals.write(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        assertThat(renewals.read(LIMIT.toSeconds(), TimeUnit.SECONDS).getTTL()).isPositive();
        renewals.cancel("done", null);
    }

    private boolean hasReachedLimits() {
        Map<String, Double> metrics = MetricsProbe.read(endpoint);
        return List.of("stalled_client", "lasting_memory", "request_fields").stream()
                .allMatch(limit ->
                        metrics.getOrDefault("jangada_limit_refusals_total{limit=\"" + limit + "\"}", 0.0) > 0);
    }

    /** A few connections remain, and the request for the metrics, which is charged 128 KiB. */
    private boolean isFree() {
        return MetricsProbe.read(endpoint).entrySet().stream()
                .filter(metric -> metric.getKey().startsWith("jangada_client_memory_bytes"))
                .allMatch(metric -> metric.getValue() >= 0 && metric.getValue() < 150_000);
    }

    private String metrics(String prefix) {
        return MetricsProbe.read(endpoint).entrySet().stream()
                .filter(metric -> metric.getKey().startsWith(prefix) && metric.getValue() != 0)
                .toList()
                .toString();
    }

    private static KVGrpc.KVBlockingStub kv(Channel channel) {
        return KVGrpc.newBlockingStub(channel).withDeadlineAfter(LIMIT);
    }

    private static void put(Channel channel, ByteString key, ByteString value) {
        PutRequest request = PutRequest.newBuilder().setKey(key).setValue(value).build();
        assertThat(kv(channel).put(request).hasHeader()).isTrue();
    }

    private static Channel asUser(Channel channel, String token) {
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private void enableUsers() throws IOException {
        post("auth/user/add", "{'name':'root','password':'secret'}", "");
        post("auth/user/grant", "{'user':'root','role':'root'}", "");
        post("auth/role/add", "{'name':'app'}", "");
        post("auth/role/grant", "{'name':'app','perm':{'permType':2,'key':'YXBwLw==','range_end':'YXBwMA=='}}", "");
        post("auth/user/add", "{'name':'alice','password':'secret'}", "");
        post("auth/user/grant", "{'user':'alice','role':'app'}", "");
        post("auth/enable", "{}", "");
    }

    private String login(String user) throws IOException {
        return post("auth/authenticate", "{'name':'" + user + "','password':'secret'}", "")
                .replaceAll(".*\"token\":\"([^\"]*)\".*", "$1");
    }

    /** Sends JSON in chunks on a new connection. Throws an exception unless the status is 200. */
    private String post(String path, String json, String token) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://" + endpoint + "/v3/" + path).toURL().openConnection();
        connection.setReadTimeout((int) LIMIT.toMillis());
        connection.setRequestProperty("Authorization", token);
        connection.setChunkedStreamingMode(0);
        connection.setDoOutput(true);
        try {
            try (OutputStream body = connection.getOutputStream()) {
                body.write(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
            }
            return new String(connection.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } finally {
            connection.disconnect();
        }
    }
}
