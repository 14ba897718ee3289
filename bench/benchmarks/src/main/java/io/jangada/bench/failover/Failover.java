package io.jangada.bench.failover;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.etcd.ServerMembers;
import io.jangada.bench.group.LibraryMembers;
import io.jangada.bench.measure.Medians;
import io.jangada.bench.measure.Members;
import io.jangada.bench.run.Contender;
import io.jangada.bench.run.Figures;
import io.jangada.bench.run.Settings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Measures what clients at the followers notice of an {@link Incident} at the leader. */
public enum Failover {
    SERVER,
    LIBRARY;

    private static final int MIN_WARM_UP_REQUESTS = 25;
    private static final int MAX_WARM_UP_REQUESTS = 300;

    /** Repeats each event once for each second of a measurement, because a single pause varies much. */
    public void interruptions(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        try (Members members = start(system, settings, Duration.ZERO)) {
            int warmUp = firstWarmUpRequests(settings);
            for (Incident incident : List.of(Incident.FREEZE, Incident.KILL, Incident.STOP)) {
                List<Impact> impacts = new ArrayList<>();
                while (impacts.size() < settings.seconds()) {
                    impacts.add(incident.measure(members, warmUp, 1));
                    warmUp = MIN_WARM_UP_REQUESTS;
                }
                String row = incident.toString();
                double worst =
                        impacts.stream().mapToDouble(Impact::gapMillis).max().orElseThrow();
                figures.lower(row, "ms without a write, median", Medians.of(impacts, Impact::gapMillis));
                figures.lower(row, "ms without a write, worst", worst);
                figures.lower(
                        row,
                        "failed requests",
                        impacts.stream().mapToDouble(Impact::failed).sum());
            }
        }
    }

    public void slowLeader(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        try (Members members = start(system, settings, Duration.ZERO)) {
            int warmUp = firstWarmUpRequests(settings);
            for (Incident incident : List.of(Incident.CALM, Incident.SLOW_SYNC, Incident.STUTTER)) {
                Impact impact = incident.measure(members, warmUp, settings.seconds());
                figures.lower(incident.toString(), "mean ms of a write", impact.latencyMillis());
                warmUp = MIN_WARM_UP_REQUESTS;
            }
        }
        try (Members members = start(system, settings, Duration.ofMillis(60))) {
            Impact impact = Incident.FAR_READ.measure(members, 1, settings.seconds());
            figures.lower(Incident.FAR_READ.toString(), "mean ms of a read", impact.latencyMillis());
        }
    }

    private static int firstWarmUpRequests(Settings settings) {
        return Math.clamp(30L * settings.warmUpSeconds(), MIN_WARM_UP_REQUESTS, MAX_WARM_UP_REQUESTS);
    }

    private Members start(Contender system, Settings settings, Duration roundTrip) throws IOException {
        return this == SERVER
                ? new ServerMembers(system.server(), BenchFolder.begin(settings.folder()), roundTrip)
                : new LibraryMembers(system, settings.folder(), roundTrip);
    }
}
