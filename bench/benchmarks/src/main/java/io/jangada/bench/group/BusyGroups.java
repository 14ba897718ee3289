package io.jangada.bench.group;

import static java.util.Objects.requireNonNull;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.measure.Figure;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Measured;
import io.jangada.bench.measure.Medians;
import io.jangada.bench.measure.Processes;
import io.jangada.bench.report.Table;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Measures one closed loop over different numbers of groups, and collects the results. Not thread-safe. */
final class BusyGroups {
    static final int CLIENTS = 1_024;

    private static final List<String> SPEEDS =
            List.of(Figure.RATE.title, Figure.P50.title, Figure.P99.title, "retries", "leaders of the busiest host");
    private static final List<String> COSTS = Stream.concat(
                    Stream.of(
                            "CPU µs",
                            "allocated B",
                            "sent B",
                            "packets per 1,000",
                            "written B",
                            "syncs per 1,000",
                            "disk MiB"),
                    HostUsage.COLUMNS.stream())
            .toList();

    private final int heapMebibytes;
    private final int warmUpSeconds;
    private final int seconds;
    private final Map<Setup, List<Outcome>> outcomes = new LinkedHashMap<>();

    record Setup(Library library, int groups) {}

    /** The values of one trial, for the columns {@link #SPEEDS} and {@link #COSTS}. */
    record Outcome(String settings, List<@Nullable Object> speeds, List<@Nullable Object> costs) {}

    BusyGroups(int heapMebibytes, int warmUpSeconds, int seconds) {
        this.heapMebibytes = heapMebibytes;
        this.warmUpSeconds = warmUpSeconds;
        this.seconds = seconds;
    }

    /** Starts three new hosts, measures them and stops them. */
    void run(Setup setup, Path parent) throws IOException, InterruptedException {
        Path folder = BenchFolder.begin(parent);
        try (HostCluster hosts = HostCluster.start(setup.library(), setup.groups(), heapMebibytes, folder)) {
            hosts.warmUp(CLIENTS, 0);
            // Leaders may move after the start, and each load divides its clients again.
            for (int done = 0; done < warmUpSeconds; done += seconds) {
                hosts.warmUp(CLIENTS, Math.min(seconds, warmUpSeconds - done));
            }
            Outcome outcome = HostCluster.repeating(() -> measure(hosts, folder));
            hosts.cluster().requireEqualNodes();
            add(setup, outcome);
        } finally {
            BenchFolder.end(folder);
        }
    }

    void add(Setup setup, Outcome outcome) {
        outcomes.computeIfAbsent(setup, _ -> new ArrayList<>()).add(outcome);
    }

    private Outcome measure(HostCluster hosts, Path folder) throws IOException, InterruptedException {
        Cluster cluster = hosts.cluster();
        Processes processes = cluster.processes();
        int busiest = hosts.awaitLeaders().stream().max(Integer::compare).orElseThrow();
        long retries = retries(cluster);
        long written = processes.writtenBytes();
        SentTraffic sent = SentTraffic.of(processes);
        Measured measured = cluster.measure(() -> hosts.run(CLIENTS, seconds));
        Load.Result result = measured.result();
        double commands = Math.max(1, result.operations());

        List<@Nullable Object> speeds = new ArrayList<>(List.of(
                result.perSecond(), result.median(), result.p99(), (int) (retries(cluster) - retries), busiest));
        List<@Nullable Object> costs = new ArrayList<>();
        costs.add(measured.cpu().toNanos() / 1e3 / commands);
        costs.add(requireNonNull(measured.runtime()).allocatedBytes() / commands);
        SentTraffic.addTo(costs, sent, SentTraffic.of(processes), commands, commands / 1_000);
        costs.add((processes.writtenBytes() - written) / commands);
        HostUsage usage = HostUsage.of(cluster);
        double diskMebibytes = BenchFolder.bytes(folder) / (double) (Cluster.NODES << 20);
        try {
            Double syncs = processes.syncsPerCommand(folder.resolve("syncs"), () -> hosts.run(CLIENTS, 1));
            costs.add(syncs == null ? null : 1_000 * syncs);
        } catch (HostCluster.LeadersMovedException e) {
            // strace slows the hosts, so each attempt could cause elections.
            costs.add(null);
        }
        costs.add(diskMebibytes);
        usage.addTo(costs);
        return new Outcome(cluster.settings(), speeds, costs);
    }

    private static long retries(Cluster cluster) throws IOException {
        return cluster.askAll("retries").stream().mapToLong(Long::parseLong).sum();
    }

    List<Table> tables() {
        if (outcomes.isEmpty()) {
            return List.of();
        }
        List<List<@Nullable Object>> speeds = new ArrayList<>();
        List<List<@Nullable Object>> costs = new ArrayList<>();
        List<List<@Nullable Object>> settings = new ArrayList<>();
        outcomes.forEach((setup, all) -> {
            List<@Nullable Object> speed =
                    row(setup, Medians.ofRows(all.stream().map(Outcome::speeds).toList()));
            speed.add(ratio(setup, new Setup(setup.library(), 1), 100));
            speed.add(ratio(new Setup(Library.JANGADA, setup.groups()), setup, 1));
            speeds.add(speed);
            costs.add(row(setup, Medians.ofRows(all.stream().map(Outcome::costs).toList())));
            settings.add(row(setup, List.of(all.get(0).settings())));
        });
        return List.of(
                new Table(
                        "Busy groups",
                        "1,024 commands of 256 bytes are in progress, spread evenly over the groups. Each host proposes"
                                + " to the groups that it leads, and repeats a command that fails. The latencies are"
                                + " those of the slowest host.",
                        columns(SPEEDS, "% of one group", "times slower than Jangada"),
                        speeds),
                new Table(
                        "Costs of busy groups",
                        "CPU time, allocations, network and writes are those of all three hosts for one command, or for"
                                + " 1,000. Syncs are counted with strace in a separate load, which is slower. The other"
                                + " columns are for one host.",
                        columns(COSTS),
                        costs),
                new Table("Settings of the hosts", "", columns(List.of("settings")), settings));
    }

    /** Returns the ratio of two rates times a factor, or null if one of them was not measured. */
    private @Nullable Double ratio(Setup dividend, Setup divisor, int factor) {
        Double above = rate(dividend);
        Double below = rate(divisor);
        return above == null || below == null ? null : factor * above / below;
    }

    private @Nullable Double rate(Setup setup) {
        return Medians.ofKnown(outcomes.getOrDefault(setup, List.of()), outcome ->
                (Double) outcome.speeds().get(0));
    }

    private static List<@Nullable Object> row(Setup setup, List<@Nullable Object> values) {
        List<@Nullable Object> row =
                new ArrayList<>(List.of(setup.groups(), setup.library().title()));
        row.addAll(values);
        return row;
    }

    private static List<String> columns(List<String> values, String... further) {
        return Stream.of(List.of("groups", "system"), values, List.of(further))
                .flatMap(List::stream)
                .toList();
    }
}
