package io.jangada.bench.group;

import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.run.Contender;
import io.jangada.bench.run.Figures;
import io.jangada.bench.run.Settings;
import java.io.IOException;
import java.time.Duration;

/** Measures hosts whose groups have had no command for the time of the warm-up, and the restart of one of them. */
public final class IdleGroups {
    private static final int GROUPS = 10_000;

    private IdleGroups() {}

    public static void run(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        int groups = settings.scaled(GROUPS);
        String name = Figures.count(groups) + " groups";
        long begin = System.nanoTime();
        try (HostCluster hosts = HostCluster.start(system, groups, settings.folder())) {
            Cluster cluster = hosts.cluster();
            hosts.warmUp(BusyGroups.CLIENTS, 0);
            figures.lower(name + ", until each has applied a command", "s", secondsSince(begin));
            cluster.requireEqualNodes();
            Thread.sleep(settings.warmUp());

            Duration before = cluster.processes().cpuTime();
            Thread.sleep(settings.time());
            Duration cpu = cluster.processes().cpuTime().minus(before);
            figures.lower(name + ", all hosts", "% of a core", cpu.toMillis() / 10.0 / settings.seconds());
            hosts.addUsage(name + ", one host", figures);

            MeasuredProcess host = cluster.nodes().getFirst();
            host.kill();
            begin = System.nanoTime();
            host.restart();
            host.ask("leaders");
            figures.lower(name + ", restart of a killed host", "s", secondsSince(begin));
            cluster.requireEqualNodes();
        }
    }

    private static double secondsSince(long beginNanos) {
        return (System.nanoTime() - beginNanos) / 1e9;
    }
}
