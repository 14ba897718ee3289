package io.jangada.verify.monitoring;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.Gson;
import io.jangada.verify.SourceTree;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.EtcdProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lets promtool evaluate each alert rule, with its real durations, on the series in {@code alert-series.txt}. */
@Tag("release")
class AlertRulesTest {
    private static final Path SERIES = SourceTree.root().resolve("testing/verify/src/test/resources/alert-series.txt");

    private record Row(String alert, String metric, String labels, String faulty, String healthy) {
        static Row parse(String line) {
            String[] cells = line.replace("KV", "grpc_service=\"etcdserverpb.KV\", grpc_method=\"Put\"")
                    .split(" \\| ", -1);
            return new Row(cells[0], cells[1], cells[2], cells[3], cells[4]);
        }

        Map<String, String> series(String job, String values) {
            return Map.of(
                    "series", "%s{job=\"%s\", instance=\"n1\", %s}".formatted(metric, job, labels), "values", values);
        }
    }

    @Test
    void eachAlertFiresOnlyForAFaultyMemberOfJangada(@TempDir Path folder) throws IOException {
        assumeTrue(EtcdProcess.programNamed("promtool").isPresent(), "promtool is not installed");
        Map<String, List<Row>> alerts = SourceTree.read(SERIES)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(Row::parse)
                .collect(groupingBy(Row::alert));
        assertThat(alerts.keySet())
                .map(AlertRulesTest::withoutCase)
                .hasSameElementsAs(MonitoringFilesTest.all("alert: (\\w+)", SourceTree.read(Prometheus.RULES)));
        List<Map<String, Object>> tests = new ArrayList<>();
        alerts.forEach((alert, rows) -> tests.add(test(withoutCase(alert), rows)));
        // JSON is valid YAML.
        Files.writeString(
                folder.resolve("tests.yml"),
                new Gson().toJson(Map.of("rule_files", List.of(Prometheus.RULES.toString()), "tests", tests)));
        ChildProcess.Finished result =
                ChildProcess.run(List.of("promtool", "test", "rules", "tests.yml"), folder, "", Duration.ofMinutes(2));
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private static String withoutCase(String alert) {
        return alert.replaceFirst(" .*", "");
    }

    private static Map<String, Object> test(String alert, List<Row> rows) {
        List<Map<String, String>> series = new ArrayList<>();
        for (Row row : rows) {
            series.add(row.series("jangada/faulty", row.faulty()));
            series.add(row.series("jangada/healthy", row.healthy()));
            series.add(row.series("etcd", row.faulty()));
        }
        Map<String, Object> check = Map.of(
                "expr",
                "group by (job) (ALERTS{alertname='" + alert + "', alertstate='firing'})",
                "eval_time",
                "20m",
                "exp_samples",
                List.of(Map.of("labels", "{job=\"jangada/faulty\"}", "value", 1)));
        return Map.of("interval", "1m", "input_series", series, "promql_expr_test", List.of(check));
    }
}
