package io.jangada.bench.group;

import io.jangada.bench.measure.Measured;
import io.jangada.bench.measure.Processes;
import io.jangada.bench.run.Contender;
import io.jangada.bench.run.Figures;
import io.jangada.bench.run.Settings;
import io.jangada.bench.run.Workload;
import java.io.IOException;

/** Measures 1,024 commands of 256 bytes in flight, spread evenly over the groups of three hosts. */
public record BusyGroups(int groups) implements Workload.Body {
    static final int CLIENTS = 1_024;

    @Override
    public void run(Contender system, Settings settings, Figures figures) throws IOException, InterruptedException {
        int seconds = settings.seconds();
        try (HostCluster hosts = HostCluster.start(system, groups, settings.folder())) {
            hosts.warmUp(CLIENTS, 0);
            // Leaders may move after the start, and each load divides its clients again.
            for (int done = 0; done < settings.warmUpSeconds(); done += seconds) {
                hosts.warmUp(CLIENTS, Math.min(seconds, settings.warmUpSeconds() - done));
            }
            HostCluster.repeating(() -> measure(hosts, seconds, figures));
            hosts.addUsage("one host", figures);
            try {
                Double syncs = hosts.cluster()
                        .processes()
                        .syncsPerCommand(settings.folder().resolve("syncs"), () -> hosts.run(CLIENTS, 1));
                if (syncs != null) {
                    figures.lower("1,000 commands, under strace", "syncs", 1_000 * syncs);
                }
            } catch (HostCluster.LeadersMovedException e) {
                // strace slows the hosts, so each attempt could cause elections.
            }
            hosts.cluster().requireEqualNodes();
        }
    }

    private static Measured measure(HostCluster hosts, int seconds, Figures figures)
            throws IOException, InterruptedException {
        Processes processes = hosts.cluster().processes();
        long allocated = sum(hosts, "allocated");
        long retries = sum(hosts, "retries");
        double sent = SentTraffic.bytes(processes);
        Measured measured = processes.measure(() -> hosts.run(CLIENTS, seconds));
        double commands = (double) measured.result().operations();
        measured.addRateAndLatency("commands", figures);
        figures.lower("commands", "allocated B", (sum(hosts, "allocated") - allocated) / commands);
        figures.lower("commands", "sent B", (SentTraffic.bytes(processes) - sent) / commands);
        figures.lower("commands", "retries", (double) (sum(hosts, "retries") - retries));
        return measured;
    }

    private static long sum(HostCluster hosts, String request) throws IOException {
        return hosts.cluster().askAll(request).stream()
                .mapToLong(Long::parseLong)
                .sum();
    }
}
