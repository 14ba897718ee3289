package io.jangada.server.observe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.api.DiskStatus;
import io.jangada.api.StorageSpace;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.core.model.DiskStall;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SpaceLevel;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.watch.Watch;
import io.jangada.kv.watch.Watches;
import io.jangada.server.api.TestPort;
import io.jangada.server.cluster.ClusterRequests;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests the metrics that Prometheus reads and that they change with the state of the member. */
class MetricsEndpointTest {
    /**
     * The text format allows only these lines: comments with help or type, and samples with a name, optional labels and
     * a value.
     */
    private static final Pattern HELP = Pattern.compile("# HELP ([a-z_]+) (.+)");

    private static final Pattern TYPE = Pattern.compile("# TYPE ([a-z_]+) (counter|gauge|untyped|histogram|summary)");
    private static final Pattern SAMPLE = Pattern.compile("(([a-z_]+)(\\{.+})?) (\\+Inf|NaN|-?[0-9.]+(?:E-?[0-9]+)?)");

    private static final String PUT = "grpc_method=\"Put\",grpc_service=\"etcdserverpb.KV\",grpc_type=\"unary\"}";

    private final TestPort port = new TestPort();
    private final HttpClient client = HttpClient.newHttpClient();

    @AfterEach
    void close() {
        port.close();
    }

    /** A parsed response. Parsing fails on every line that violates the format. */
    private static final class Page {
        private final Map<String, String> types = new TreeMap<>();
        private final Map<String, Double> samples = new HashMap<>();

        Page(String text) {
            assertThat(text).endsWith("\n");
            Map<String, String> help = new HashMap<>();
            text.lines().forEach(line -> {
                Matcher helping = HELP.matcher(line);
                Matcher typing = TYPE.matcher(line);
                if (helping.matches()) {
                    assertThat(help.put(helping.group(1), helping.group(2)))
                            .as(line)
                            .isNull();
                } else if (typing.matches()) {
                    assertThat(types.put(typing.group(1), typing.group(2)))
                            .as(line)
                            .isNull();
                } else {
                    addSample(line);
                }
            });
            assertThat(help.keySet()).isEqualTo(types.keySet());
        }

        private void addSample(String line) {
            Matcher sample = SAMPLE.matcher(line);
            assertThat(sample.matches()).as(line).isTrue();
            String name = sample.group(2);
            assertThat(types.containsKey(name) || types.containsKey(name.replaceAll("_(bucket|count|sum)$", "")))
                    .as(line)
                    .isTrue();
            assertThat(line).doesNotContainPattern("\\.0$|le=\"\\d+\\.0\"");
            Double value = Double.valueOf(sample.group(4).replace("+Inf", "Infinity"));
            assertThat(samples.put(sample.group(1), value)).as(line).isNull();
        }

        double of(String sample) {
            return Objects.requireNonNull(samples.get(sample), () -> sample + " is not in " + samples.keySet());
        }
    }

    @Test
    void everyMetricHasItsNameAndItsType() throws Exception {
        HttpResponse<String> answer = get("GET");
        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.headers().firstValue("content-type")).hasValue("text/plain; version=0.0.4; charset=utf-8");
        Map<String, String> expected = new TreeMap<>();
        List.of(
                        "etcd_mvcc_db_total_size_in_bytes",
                        "etcd_mvcc_db_total_size_in_use_in_bytes",
                        "etcd_server_has_leader",
                        "etcd_server_is_leader",
                        "etcd_server_is_learner",
                        "jangada_client_memory_bytes",
                        "jangada_client_memory_limit_bytes",
                        "jangada_disk_reserve_bytes",
                        "jangada_disk_space_level",
                        "jangada_disk_stalled_seconds",
                        "jangada_disk_usable_bytes",
                        "jangada_index_memory_bytes",
                        "jangada_index_live_bytes",
                        "jangada_index_memory_limit_bytes",
                        "jangada_log_first_index",
                        "jangada_log_last_index",
                        "jangada_node_failed",
                        "jangada_raft_applied_index",
                        "jangada_raft_commit_index",
                        "jangada_raft_term",
                        "jangada_snapshot_index")
                .forEach(name -> expected.put(name, "gauge"));
        List.of(
                        "etcd_server_leader_changes_seen_total",
                        "etcd_server_proposals_applied_total",
                        "etcd_server_proposals_committed_total",
                        "jangada_requests_refused_total",
                        "jangada_limit_refusals_total")
                .forEach(name -> expected.put(name, "counter"));
        if (OS.LINUX.isCurrentOs()) {
            expected.put("process_resident_memory_bytes", "gauge");
        }
        assertThat(new Page(answer.body()).types)
                .containsAllEntriesOf(expected)
                .containsEntry("etcd_debugging_mvcc_keys_total", "untyped")
                .containsEntry("etcd_disk_wal_fsync_duration_seconds", "histogram")
                .containsKeys("jangada_log_sync_seconds", "jvm_memory_used_bytes");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theMemoryOfTheProcessIsReported() throws Exception {
        assertThat(page().of("process_resident_memory_bytes"))
                .isGreaterThan(10 << 20)
                .isLessThan(100e9);
    }

    @Test
    void theLogMetricsFollowTheLog() throws Exception {
        Page before = page();
        assertThat(before.of("jangada_raft_term")).isEqualTo(3);
        assertThat(before.of("jangada_log_first_index")).isEqualTo(1);
        assertThat(before.of("jangada_snapshot_index")).isZero();
        double index = before.of("jangada_raft_applied_index");
        put("a");
        put("b");
        port.node().lagBehind(5);
        Page after = page();
        assertThat(after.of("jangada_raft_applied_index")).isEqualTo(index + 2);
        assertThat(after.of("etcd_server_proposals_applied_total")).isEqualTo(index + 2);
        assertThat(after.of("jangada_raft_commit_index")).isEqualTo(index + 7);
        assertThat(after.of("etcd_server_proposals_committed_total")).isEqualTo(index + 7);
        assertThat(after.of("jangada_log_last_index")).isEqualTo(index + 2);
        assertThat(after.of("etcd_mvcc_db_total_size_in_bytes"))
                .isGreaterThan(before.of("etcd_mvcc_db_total_size_in_bytes"))
                .isGreaterThanOrEqualTo(after.of("etcd_mvcc_db_total_size_in_use_in_bytes"));
    }

    @Test
    void wholeNumbersOfMicrometerAreIntegers() {
        MetricsText text = new MetricsText();
        text.addAll("a{v=\"1.0\",le=\"1.0\"} 2.147483648E9\nb{quantile=\"0.5\"} -1.0\nc 1.0E-4\nd 0.25\n");
        assertThat(text).hasToString("a{v=\"1.0\",le=\"1\"} 2147483648\nb{quantile=\"0.5\"} -1\nc 1.0E-4\nd 0.25\n");
    }

    @Test
    void transactionsAreCounted() throws Exception {
        put("a");
        kv().txn(TxnRequest.getDefaultInstance());
        assertThat(page().of("etcd_mvcc_txn_total")).isEqualTo(1);
    }

    @Test
    void onlyFailedHealthChecksAreCounted() throws Exception {
        HttpRequest health = HttpRequest.newBuilder(URI.create("http://" + port.authority() + "/health"))
                .build();
        assertThat(client.send(health, BodyHandlers.discarding()).statusCode()).isEqualTo(200);
        assertThat(page().of("etcd_server_health_failures")).isZero();
        port.node().lead(NodeId.NONE, 4);
        assertThat(client.send(health, BodyHandlers.discarding()).statusCode()).isEqualTo(503);
        assertThat(page().of("etcd_server_health_failures")).isOne();
    }

    @Test
    void onlyReadsThatTimeOutAreSlow() throws Exception {
        RangeRequest read =
                RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
        port.node().failNext(new NodeClosedException("closed"));
        assertThatThrownBy(() -> kv().range(read)).hasMessageContaining("server stopped");
        assertThat(page().of("etcd_server_slow_read_indexes_total")).isZero();
        port.node().hangNext();
        ClusterRequests<?> requests = port.backend().requests();
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            assertThatThrownBy(requests.readBarrier(requests.deadlineAfter(Duration.ZERO), timer)::join)
                    .hasMessageContaining("request timed out");
        } finally {
            timer.shutdown();
        }
        assertThat(page().of("etcd_server_slow_read_indexes_total")).isOne();
    }

    @Test
    void aWatchIsSlowUntilItHasCaughtUp() throws Exception {
        String slow = "etcd_debugging_mvcc_slow_watcher_total";
        Watches watches = port.backend().store().watches();
        put("a");
        try (Watch past = watches.open(Bytes.of("a"), Bytes.EMPTY, 1, false, () -> {});
                Watch current = watches.open(Bytes.of("a"), Bytes.EMPTY, 0, false, () -> {})) {
            assertThat(page().of(slow)).isOne();
            assertThat(past.poll(Long.MAX_VALUE).events()).hasSize(1);
            put("a");
            assertThat(page().of(slow)).isZero();
            for (int i = 0; i < 128; i++) {
                put("a");
            }
            assertThat(page().of(slow)).isEqualTo(2);
            assertThat(current.poll(Long.MAX_VALUE).events()).hasSize(129);
            assertThat(page().of(slow)).isOne();
        }
    }

    @Test
    void leaderChangesAreCounted() throws Exception {
        Page first = page();
        assertThat(first.of("etcd_server_has_leader")).isEqualTo(1);
        assertThat(first.of("etcd_server_is_leader")).isEqualTo(1);
        assertThat(first.of("etcd_server_is_learner")).isZero();
        assertThat(first.of("etcd_server_leader_changes_seen_total")).isEqualTo(1);
        port.node().lead(NodeId.NONE, 4);
        Page without = page();
        assertThat(without.of("etcd_server_has_leader")).isZero();
        assertThat(without.of("etcd_server_is_leader")).isZero();
        assertThat(without.of("etcd_server_leader_changes_seen_total")).isEqualTo(1);
        assertThat(without.of("jangada_raft_term")).isEqualTo(4);
        port.node().lead(NodeId.of(0x22), 5);
        port.node().lead(NodeId.of(0x22), 6);
        Page other = page();
        assertThat(other.of("etcd_server_has_leader")).isEqualTo(1);
        assertThat(other.of("etcd_server_is_leader")).isZero();
        assertThat(other.of("etcd_server_leader_changes_seen_total")).isEqualTo(2);
    }

    @Test
    void aFailedNodeNeitherLeadsNorKnowsALeader() throws Exception {
        assertThat(page().of("jangada_node_failed")).isZero();
        port.node().fail(new IOException("no space left on device"));
        Page failed = page();
        assertThat(failed.of("jangada_node_failed")).isEqualTo(1);
        assertThat(failed.of("etcd_server_has_leader")).isZero();
        assertThat(failed.of("etcd_server_is_leader")).isZero();
    }

    @Test
    void theDiskIsAtOneLevelOfSpace() throws Exception {
        Page unlimited = page();
        assertThat(unlimited.of("jangada_disk_usable_bytes")).isInfinite();
        assertLevel(unlimited, SpaceLevel.AMPLE);
        for (SpaceLevel level : SpaceLevel.values()) {
            port.node().standOn(new DiskStatus(new StorageSpace("/data", 12, 345, level), DiskStall.NONE));
            Page page = page();
            assertLevel(page, level);
            assertThat(page.of("jangada_disk_usable_bytes")).isEqualTo(12);
            assertThat(page.of("jangada_disk_reserve_bytes")).isEqualTo(345);
            assertThat(page.of("jangada_disk_stalled_seconds")).isZero();
        }
    }

    @Test
    void theMetricsContainHowLongTheDiskHasNotResponded() throws Exception {
        port.node().standOn(new DiskStatus(StorageSpace.UNLIMITED, new DiskStall(1_500_000_000, 3)));
        assertThat(page().of("jangada_disk_stalled_seconds")).isEqualTo(1.5);
    }

    private static void assertLevel(Page page, SpaceLevel present) {
        assertThat(page.of("jangada_disk_space_level{level=\"ample\"}")).isEqualTo(present == SpaceLevel.AMPLE ? 1 : 0);
        assertThat(page.of("jangada_disk_space_level{level=\"scarce\"}"))
                .isEqualTo(present == SpaceLevel.SCARCE ? 1 : 0);
        assertThat(page.of("jangada_disk_space_level{level=\"exhausted\"}"))
                .isEqualTo(present == SpaceLevel.EXHAUSTED ? 1 : 0);
    }

    @Test
    void onlyRequestsRejectedByALimitAreCounted() throws Exception {
        port.node().failNext(new OverloadedException(OverloadedException.Limit.SPACE, "no room"));
        assertThatThrownBy(() -> put("a")).hasMessageContaining("mvcc: database space exceeded");
        port.node().failNext(new OverloadedException(OverloadedException.Limit.SPACE, "no room"));
        assertThatThrownBy(() -> put("a")).hasMessageContaining("mvcc: database space exceeded");
        assertThatThrownBy(() -> put("a".repeat(1_600_000))).hasMessageContaining("request is too large");
        assertThatThrownBy(() -> put("")).hasMessageContaining("key is not provided");
        put("b");
        Page page = page();
        assertThat(page.of("jangada_requests_refused_total{limit=\"space\"}")).isEqualTo(2);
        assertThat(page.of("jangada_requests_refused_total{limit=\"work\"}")).isEqualTo(1);
        assertThat(page.of("jangada_limit_refusals_total{limit=\"disk_space\"}"))
                .isEqualTo(2);
        assertThat(page.of("jangada_limit_refusals_total{limit=\"request_bytes\"}"))
                .isEqualTo(1);
    }

    @Test
    void eachCallIsCountedOnceWithItsCode() throws Exception {
        assertThat(page().of(handled("OK"))).isZero();
        put("secret");
        assertThatThrownBy(() -> put("")).hasMessageContaining("key is not provided");
        port.node().failNext(new OutcomeUnknownException("the leader has changed"));
        assertThatThrownBy(() -> put("b")).hasMessageContaining("UNAVAILABLE");
        HttpRequest json = HttpRequest.newBuilder(URI.create("http://" + port.authority() + "/v3/kv/put"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"YQ==\"}"))
                .build();
        assertThat(client.send(json, BodyHandlers.discarding()).statusCode()).isEqualTo(200);
        Page page = page();
        assertThat(page.of("grpc_server_started_total{" + PUT)).isEqualTo(4);
        assertThat(page.of("grpc_server_handling_seconds_count{" + PUT)).isEqualTo(4);
        assertThat(page.of(handled("OK"))).isEqualTo(2);
        assertThat(page.of(handled("InvalidArgument"))).isEqualTo(1);
        assertThat(page.of(handled("Unavailable"))).isEqualTo(1);
        assertThat(page.of("etcd_server_proposals_failed_total")).isEqualTo(1);
        assertThat(page.of("etcd_server_proposals_pending")).isZero();
        assertThat(page.of("etcd_network_client_grpc_received_bytes_total")).isEqualTo(8 + 3 + 3);
        assertThat(page.of("etcd_network_client_grpc_sent_bytes_total")).isPositive();
        assertThat(page.of("etcd_debugging_mvcc_keys_total")).isEqualTo(2);
        assertThat(get("GET").body()).doesNotContain("secret");
    }

    private static String handled(String code) {
        return "grpc_server_handled_total{grpc_code=\"" + code + "\"," + PUT;
    }

    @Test
    void withoutAQuotaTheDiskIsTheLimitOfTheStore() throws Exception {
        assertThat(page().of("etcd_server_quota_backend_bytes")).isInfinite();
        port.node().standOn(new DiskStatus(new StorageSpace("/data", 900, 200, SpaceLevel.AMPLE), DiskStall.NONE));
        Page page = page();
        assertThat(page.of("etcd_server_quota_backend_bytes"))
                .isEqualTo(page.of("etcd_mvcc_db_total_size_in_bytes") + 700);
    }

    @Test
    void onlyGetIsAllowed() throws Exception {
        assertThat(get("DELETE").statusCode()).isEqualTo(405);
    }

    private KVGrpc.KVBlockingStub kv() {
        return port.client().build(KVGrpc.KVBlockingStub.class);
    }

    private void put(String key) {
        kv().put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
    }

    private Page page() throws IOException, InterruptedException {
        return new Page(get("GET").body());
    }

    private HttpResponse<String> get(String verb) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + port.authority() + "/metrics");
        return client.send(
                HttpRequest.newBuilder(uri)
                        .method(verb, HttpRequest.BodyPublishers.noBody())
                        .build(),
                BodyHandlers.ofString());
    }
}
