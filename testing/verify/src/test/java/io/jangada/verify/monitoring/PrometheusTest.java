package io.jangada.verify.monitoring;

import static io.jangada.verify.monitoring.MonitoringFilesTest.all;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonParser;
import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.EtcdProcess;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.MetricsProbe;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerNode;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lets Prometheus scrape three servers, and causes faults that must fire the right alerts. */
@Tag("release")
class PrometheusTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final List<String> FLAGS = List.of(
            "--quota-backend-bytes=8000000",
            "--slow-request=300",
            "--log-format=json",
            "--election-timeout=2000",
            "--backup-url=file:archive");

    private final Path folder;

    PrometheusTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void theDashboardHasDataAndFaultsFireTheirAlerts() throws IOException {
        for (String program : List.of("prometheus", "promtool", "strace")) {
            assumeTrue(EtcdProcess.programNamed(program).isPresent(), program + " is not installed");
        }
        promtool("", "check", "rules", Prometheus.RULES.toString());
        try (RealCluster cluster = RealCluster.start(3, 0, folder, FLAGS);
                MemberChannels channels = new MemberChannels(cluster.endpoints());
                Prometheus prometheus = new Prometheus(cluster.endpoints(), folder)) {
            Scene scene = new Scene(cluster, channels, prometheus, folder);
            scene.everyQueryHasData();
            for (String endpoint : cluster.endpoints()) {
                promtool(MetricsProbe.text(endpoint), "check", "metrics");
            }
            scene.everyNamedMetricExists();
            assertThat(prometheus.alerts())
                    .noneMatch(alert -> alert.matches("Jangada(NoSpace|Corrupt|.*Full|NodeF).*"));
            scene.slowDisk();
            scene.fullQuota();
            scene.noLeader();
        }
    }

    private void promtool(String input, String... arguments) {
        List<String> command =
                Stream.concat(Stream.of("promtool"), Stream.of(arguments)).toList();
        ChildProcess.Finished result = ChildProcess.run(command, folder, input, LIMIT);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private record Scene(RealCluster cluster, MemberChannels channels, Prometheus prometheus, Path folder) {

        void everyQueryHasData() {
            String dashboard = SourceTree.read(Prometheus.RULES.resolveSibling("dashboard.json"));
            List<String> queries = new ArrayList<>();
            JsonParser.parseString(dashboard).getAsJsonObject().getAsJsonArray("panels").asList().stream()
                    .filter(panel -> panel.getAsJsonObject().has("targets"))
                    .flatMap(panel -> panel.getAsJsonObject().getAsJsonArray("targets").asList().stream())
                    .forEach(target -> queries.add(target.getAsJsonObject()
                            .get("expr")
                            .getAsString()
                            .replace("$job", "jangada")
                            .replace("$instance", ".*")
                            .replace("$__rate_interval", Prometheus.WINDOW)));
            assertThat(queries).hasSizeGreaterThan(30);
            queries.add("count(jangada_build_info) == 3");
            queries.add("sum(etcd_network_active_peers) == 6");
            queries.add("count(etcd_network_peer_received_bytes_total > 0) >= 4");
            Waiting.until(
                    "data for each query",
                    LIMIT,
                    () -> {
                        put(0, "small", 10);
                        if (!prometheus.query("up == 1").isEmpty()) {
                            queries.removeIf(query -> !prometheus.query(query).isEmpty());
                        }
                        return queries.isEmpty();
                    },
                    () -> queries + "\n" + prometheus.log());
        }

        /** A rule with a misspelled metric would never fire. */
        void everyNamedMetricExists() {
            String texts = SourceTree.read(Prometheus.RULES)
                    + SourceTree.read(SourceTree.root().resolve("docs/server/monitoring.md"));
            String types = String.join(
                    "", cluster.endpoints().stream().map(MetricsProbe::text).toList());
            assertThat(all("\\b((?:etcd|grpc_server|jangada|process)_\\w+)", texts))
                    .filteredOn(name -> !types.contains("# TYPE " + name.replaceAll("_bucket$", "") + " "))
                    .as("metrics that need TLS")
                    .containsOnly("jangada_certificate_expiry_seconds");
        }

        /** Delays each sync of a follower by 400 ms. */
        void slowDisk() {
            int follower = (cluster.awaitLeader(channels, LIMIT) + 1) % 3;
            ServerNode node = cluster.nodes().get(follower);
            List<String> command = List.of(
                    "strace",
                    "-f",
                    "-o",
                    "/dev/null",
                    "-e",
                    "trace=fdatasync",
                    "-e",
                    "inject=fdatasync:delay_enter=400000",
                    "-p",
                    Long.toString(node.pid()));
            try (ChildProcess delay = ChildProcess.start(command, folder, Map.of(), folder.resolve("strace.log"))) {
                await("JangadaSlowDisk " + node.endpoint(), () -> {
                    assumeTrue(delay.isAlive(), () -> "strace may not attach to a process: " + delay.log());
                    put(follower, "slow", 10);
                });
                delay.terminate();
                delay.awaitExit(LIMIT);
            }
            assertThat(node.log().lines().filter(line -> line.startsWith("{")).map(JsonParser::parseString))
                    .anySatisfy(line -> assertThat(line.toString())
                            .contains("\"call\":\"put\"", "\"stage\":\"commit\"", "\"address\":\"127.0.0.1:"));
        }

        void fullQuota() {
            String first = cluster.endpoints().get(0);
            await("JangadaNoSpace " + first, () -> put(0, "large", 1_000_000));
            Waiting.until(
                    "an alert for the size of a store",
                    LIMIT,
                    () -> prometheus.alerts().stream().anyMatch(alert -> alert.startsWith("JangadaStoreNearlyFull")),
                    () -> prometheus.alerts().toString());
        }

        void noLeader() {
            List<String> endpoints = cluster.endpoints();
            cluster.nodes().get(1).kill9();
            cluster.nodes().get(2).kill9();
            for (String alert : List.of(
                    "JangadaNoLeader " + endpoints.get(0),
                    "JangadaPeerUnreachable " + endpoints.get(0),
                    "JangadaMemberDown " + endpoints.get(1),
                    "JangadaMajorityDown")) {
                await(alert, () -> {});
            }
        }

        private void await(String alert, Runnable load) {
            Waiting.until(
                    alert,
                    LIMIT,
                    () -> {
                        load.run();
                        return prometheus.alerts().contains(alert);
                    },
                    () -> prometheus.alerts() + "\n" + cluster.logs());
        }

        /** Returns whether the put has succeeded. The faults let some fail. */
        private boolean put(int member, String key, int valueBytes) {
            byte[] value = new byte[valueBytes];
            new Random(valueBytes).nextBytes(value);
            try {
                return channels.kv(member, LIMIT)
                        .put(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key))
                                .setValue(ByteString.copyFrom(value))
                                .build())
                        .hasHeader();
            } catch (StatusRuntimeException e) {
                return false;
            }
        }
    }
}
