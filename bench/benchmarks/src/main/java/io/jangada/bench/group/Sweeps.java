package io.jangada.bench.group;

import io.jangada.bench.measure.Figure;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Measured;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.report.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The scenarios that measure a closed loop at several values of one size. An instance runs one scenario. */
final class Sweeps {
    private static final List<Figure> FIGURES =
            List.of(Figure.RATE, Figure.P50, Figure.P99, Figure.CPU, Figure.ALLOCATED, Figure.COMPILER);
    private static final int CLIENTS = 1_024;
    private static final int MAX_BYTES_IN_PROGRESS = 16 << 20;
    private static final int TINY = 16;

    private final ScenarioSetup setup;
    private final List<List<@Nullable Object>> rows = new ArrayList<>();

    Sweeps(ScenarioSetup setup) {
        this.setup = setup;
    }

    Table payload() throws IOException, InterruptedException {
        setup.withCluster(Cluster.NODES, List.of(), cluster -> {
            for (int bytes : List.of(TINY, 256, 4 << 10, 64 << 10, 1 << 20)) {
                int clients = Math.min(CLIENTS, MAX_BYTES_IN_PROGRESS / bytes);
                Measured measured = measure(cluster, clients, bytes);
                add(bytes, measured, clients, measured.result().perSecond() * bytes / 1e6);
            }
        });
        return table("Payload", "", "bytes", "in progress", "MB/s");
    }

    /** Alternates the two clusters, so that a change of the machine's speed affects both. */
    Table protection() throws IOException, InterruptedException {
        for (int round = 0; round < 6; round++) {
            boolean plain = round % 2 == 1;
            setup.withCluster(Cluster.NODES, plain ? List.of(NodeControl.INSECURE) : List.of(), cluster -> {
                for (int bytes : List.of(Load.SMALL, 4 << 10)) {
                    add(bytes, measure(cluster, CLIENTS, bytes), plain ? "plain text" : "secret");
                }
            });
        }
        return table("Protection", "1,024 commands are in progress.", "bytes", "connections");
    }

    Table outstanding() throws IOException, InterruptedException {
        setup.withCluster(Cluster.NODES, List.of(), cluster -> {
            for (int clients : List.of(1, 8, 64, 256, 1_024, 8_192)) {
                add(clients, measure(cluster, clients, Load.SMALL));
            }
        });
        return table("Commands in progress", "", "in progress");
    }

    Table members() throws IOException, InterruptedException {
        for (int members : List.of(1, 3, 5, 7)) {
            setup.withCluster(members, List.of(), cluster -> {
                Measured measured = measure(cluster, CLIENTS, Load.SMALL);
                add(members, measured, measured.cpuSecondsPer100000() / members);
            });
        }
        return table("Members", "1,024 commands are in progress.", "members", "CPU s per member");
    }

    Table logLength() throws IOException, InterruptedException {
        setup.withCluster(Cluster.NODES, List.of(NodeControl.LONG_LOG), cluster -> {
            cluster.run(Load.closed(CLIENTS, TINY, setup.seconds()));
            compact(cluster);
            for (int length : List.of(NodeControl.TRAILING_ENTRIES, setup.size() / 5, setup.size())) {
                if (length > NodeControl.TRAILING_ENTRIES) {
                    cluster.run(Load.counted(length - NodeControl.TRAILING_ENTRIES, TINY));
                }
                Measured measured = cluster.measure(Load.closed(CLIENTS, TINY, setup.seconds()));
                MeasuredProcess follower = cluster.followers().get(0);
                double entries = (double) follower.number("entries");
                double whole = restartSeconds(cluster, follower);
                compact(cluster);
                add(length, measured, entries, whole, restartSeconds(cluster, follower));
            }
        });
        return table(
                "Log length",
                "Automatic snapshots are off. 1,024 commands of 16 bytes are in progress. A restart lasts until a"
                        + " killed follower has applied all commands: first with the whole log, then after a snapshot.",
                "entries before",
                "entries at restart",
                "restart s",
                "restart after snapshot s");
    }

    private static void compact(Cluster cluster) throws IOException {
        cluster.requireEqualNodes();
        cluster.leader().ask("snapshot 0");
        for (MeasuredProcess follower : cluster.followers()) {
            follower.ask("snapshot 0");
        }
        // The log is compacted after the snapshot is complete, and before later commands are durable.
        cluster.run(Load.counted(2, TINY));
    }

    private static double restartSeconds(Cluster cluster, MeasuredProcess follower)
            throws IOException, InterruptedException {
        cluster.requireEqualNodes();
        long applied = follower.number("applied");
        follower.kill();
        long begin = System.nanoTime();
        follower.restart();
        follower.awaitApplied(applied);
        return (System.nanoTime() - begin) / 1e9;
    }

    private Measured measure(Cluster cluster, int clients, int bytes) throws IOException, InterruptedException {
        // Buffers and compiled code first adapt to the new load.
        cluster.run(Load.closed(clients, bytes, 1));
        return cluster.measure(Load.closed(clients, bytes, setup.seconds()));
    }

    private void add(int size, Measured measured, Object... lastCells) {
        List<@Nullable Object> row = new ArrayList<>(List.of(size));
        FIGURES.forEach(figure -> row.add(figure.of(measured)));
        row.addAll(List.of(lastCells));
        rows.add(row);
    }

    private Table table(String title, String explanation, String size, String... lastColumns) {
        List<String> columns = new ArrayList<>(List.of(size));
        FIGURES.forEach(figure -> columns.add(figure.title));
        columns.addAll(List.of(lastColumns));
        return new Table(title, explanation, columns, rows);
    }
}
