package io.jangada.bench.group;

import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.report.Table;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The scenarios that compare a closed loop before, during and after an event. An instance runs one scenario. */
final class Disturbances {
    private static final int MAX_LAG_ENTRIES = 1_000_000;
    private static final int SNAPSHOT_MEBIBYTES = 256;

    private final ScenarioSetup setup;
    private final List<List<@Nullable Object>> rows = new ArrayList<>();
    private double rateBefore;

    Disturbances(ScenarioSetup setup) {
        this.setup = setup;
    }

    Table stoppedFollower() throws IOException, InterruptedException {
        disturb(List.of(), (leader, follower) -> {
            follower.pause();
            try {
                measure("stopped", leader, this::sleep);
            } finally {
                follower.resume();
            }
        });
        return table("Stopped follower", "The process of a follower is stopped, and its connections stay open.");
    }

    Table slowDisk() throws IOException, InterruptedException {
        disturb(List.of(NodeControl.SLOW_DISK), (leader, follower) -> {
            follower.ask("slow 10");
            measure("slow", leader, this::sleep);
            follower.ask("slow 1");
        });
        return table("Slow disk", "Each write and sync of one follower's log takes ten times its real time.");
    }

    Table catchUp() throws IOException, InterruptedException {
        int lag = Math.min(setup.size(), MAX_LAG_ENTRIES);
        disturb(List.of(NodeControl.LONG_LOG), (leader, follower) -> {
            long applied;
            follower.pause();
            try {
                leader.ask("load " + Load.counted(lag, Load.SMALL));
                applied = leader.number("applied");
            } finally {
                follower.resume();
            }
            measure("catching up", leader, () -> follower.awaitApplied(applied));
        });
        return table(
                "Catch-up",
                String.format(
                        Locale.ROOT,
                        "A follower has missed %,d entries. The phase ends when it has applied them."
                                + " Snapshots are off, so it gets them from the leader's log.",
                        lag));
    }

    Table snapshot() throws IOException, InterruptedException {
        disturb(List.of(NodeControl.LONG_LOG), (leader, follower) -> {
            // Otherwise, the measured snapshot would also compact the log of the warm-up.
            leader.ask("snapshot 0");
            leader.ask("load " + Load.closed(setup.outstanding(), Load.SMALL, 1));
            measure("snapshot", leader, () -> leader.ask("snapshot " + SNAPSHOT_MEBIBYTES));
        });
        return table(
                "Snapshot",
                "The leader writes one snapshot of " + SNAPSHOT_MEBIBYTES + " MiB. The other phases have none.");
    }

    Table leaderChange() throws IOException, InterruptedException {
        setup.withCluster(Cluster.NODES, List.of(), cluster -> {
            MeasuredProcess first = cluster.leader();
            List<MeasuredProcess> followers = cluster.followers();
            MeasuredProcess source = followers.get(0);
            MeasuredProcess second = followers.get(1);
            // The warm-up has not forwarded commands.
            source.ask("load " + Load.closed(setup.outstanding(), Load.SMALL, (setup.warmUpSeconds() + 1) / 2));
            measureBefore(source);
            measure("transfer", source, () -> {
                first.ask("transfer " + second.ask("id"));
                sleep();
            });
            measure("after the transfer", source, this::sleep);
            measure("crash", source, () -> {
                second.kill();
                sleep();
            });
            second.restart();
        });
        return table(
                "Leader change",
                "A follower creates the load. The leader transfers leadership to the third node, which is then"
                        + " killed. The largest latency shows the interruption.");
    }

    private void disturb(List<String> properties, Disturbance disturbance) throws IOException, InterruptedException {
        setup.withCluster(Cluster.NODES, properties, cluster -> {
            MeasuredProcess leader = cluster.leader();
            measureBefore(leader);
            disturbance.run(leader, cluster.followers().get(0));
            cluster.requireEqualNodes();
            measure("after", leader, this::sleep);
        });
    }

    private void measureBefore(MeasuredProcess source) throws IOException, InterruptedException {
        // The warm-up has not used the code that repeats commands.
        run(source, this::sleep);
        measure("before", source, this::sleep);
    }

    private Load.Result run(MeasuredProcess source, Phase phase) throws IOException, InterruptedException {
        source.ask("begin " + Load.closed(setup.outstanding(), Load.SMALL, Integer.MAX_VALUE));
        phase.run();
        return Load.Result.of(source.ask("end"));
    }

    private void measure(String name, MeasuredProcess source, Phase phase) throws IOException, InterruptedException {
        long term = source.number("term");
        Load.Result result = run(source, phase);
        if (rows.isEmpty()) {
            rateBefore = result.perSecond();
        }
        rows.add(List.of(
                name,
                result.operations() / result.perSecond(),
                result.perSecond(),
                100 * result.perSecond() / rateBefore,
                result.median(),
                result.p99(),
                result.longest(),
                (int) source.number("retries"),
                (int) (source.number("term") - term)));
    }

    private void sleep() throws InterruptedException {
        TimeUnit.SECONDS.sleep(setup.seconds());
    }

    private Table table(String title, String explanation) {
        return new Table(
                title,
                explanation + " Commands in progress: " + setup.outstanding() + ".",
                List.of(
                        "phase",
                        "seconds",
                        "per second",
                        "% of before",
                        "p50 µs",
                        "p99 µs",
                        "max µs",
                        "retries",
                        "new terms"),
                rows);
    }

    private interface Disturbance {
        void run(MeasuredProcess leader, MeasuredProcess follower) throws IOException, InterruptedException;
    }

    /** An action during which the load runs. */
    private interface Phase {
        void run() throws IOException, InterruptedException;
    }
}
