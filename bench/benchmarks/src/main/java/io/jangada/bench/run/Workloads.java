package io.jangada.bench.run;

import io.jangada.bench.etcd.ArchiveCost;
import io.jangada.bench.etcd.Footprint;
import io.jangada.bench.etcd.KubernetesRun;
import io.jangada.bench.etcd.LargeStore;
import io.jangada.bench.etcd.RestoreCost;
import io.jangada.bench.failover.Failover;
import io.jangada.bench.group.BusyGroups;
import io.jangada.bench.group.IdleGroups;
import io.jangada.bench.group.ObjectCosts;
import io.jangada.bench.group.RawCommands;
import io.jangada.bench.group.ReplicationRates;
import io.jangada.bench.group.RocksBenchmark;
import io.jangada.bench.locks.Locks;
import io.jangada.bench.routes.Routes;
import io.jangada.bench.run.Contender.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The table of all loads. */
final class Workloads {
    /** The group of the loads that run only if the command line names them or this group. */
    static final String LONG = "long";

    private static final Set<Kind> ALONE = Set.of();
    private static final Set<Kind> BASELINE = Set.of(Kind.BASELINE);
    private static final Set<Kind> ETCD = Set.of(Kind.BASELINE, Kind.ETCD);
    private static final Set<Kind> JRAFT = Set.of(Kind.BASELINE, Kind.JRAFT);
    private static final Set<Kind> CURATOR = Set.of(Kind.BASELINE, Kind.CURATOR);

    private final List<Workload> loads = new ArrayList<>();
    private String group = "";

    private Workloads() {}

    static List<Workload> all() {
        Workloads table = new Workloads();
        table.addLibrary();
        table.addServer();
        table.loads.addAll(Routes.ALL);
        table.addFailures();
        table.addLong();
        return List.copyOf(table.loads);
    }

    private void addLibrary() {
        group = "library";
        add("raw", "Raw commands in closed loops", JRAFT, RawCommands::closedLoops);
        add("secret", "Raw commands with the default secret, and in plain text", ALONE, RawCommands::secret);
        add("warm-up", "One raw command in flight on new processes", JRAFT, RawCommands::warmUp);
        add("forwarding", "Commands from a follower, a session and a remote client", BASELINE, RawCommands::forwarding);
        add("objects", "A replicated object with 1,000 rows", BASELINE, ObjectCosts::small);
        add("secret-objects", "The same object with the default secret", ALONE, ObjectCosts::secret);
        add("large-objects", "A million rows, and a snapshot of 500 MB", BASELINE, ObjectCosts::large);
        add("groups-1", "Three hosts with one group", JRAFT, new BusyGroups(1));
        add("groups-100", "Three hosts with 100 busy groups", JRAFT, new BusyGroups(100));
        add("groups-1000", "Three hosts with 1,000 busy groups", BASELINE, new BusyGroups(1_000));
        add("distant", "Raw commands and catch-up with a round trip of 60 ms", BASELINE, ReplicationRates::distant);
        add("slow-disk", "Raw commands and catch-up with syncs of 5 ms", BASELINE, ReplicationRates::slowDisk);
        add("locks", "Distributed locks, and the failover of a job", CURATOR, Locks::run);
        add("rocksdb", "The cost of jangada-rocksdb for one command", ALONE, RocksBenchmark::run);
    }

    private void addServer() {
        group = "server";
        add("kubernetes", "The requests of Kubernetes, with lease renewals", ETCD, KubernetesRun::requests);
        add("update-threads", "The CPU time of an update, by thread", BASELINE, KubernetesRun::threads);
        add("footprint", "The start, memory and CPU time of one member", ETCD, Footprint::run);
        add("archive", "Updates with and without continuous backup", BASELINE, ArchiveCost::run);
        add("restore", "The restore of a day from a local S3 server", ALONE, RestoreCost::run);
    }

    private void addFailures() {
        group = "failures";
        add("failover", "The leader of the server freezes, is killed, and stops", ETCD, Failover.SERVER::interruptions);
        add("slow-leader", "The leader of the server is slow or distant", ETCD, Failover.SERVER::slowLeader);
        add("library-failover", "Like failover, for the library", JRAFT, Failover.LIBRARY::interruptions);
        add("library-slow-leader", "Like slow-leader, for the library", JRAFT, Failover.LIBRARY::slowLeader);
    }

    private void addLong() {
        group = LONG;
        add("large-store", "Maintenance of three members with 10 million keys", BASELINE, LargeStore::threeMembers);
        add("large-member", "Maintenance of one member with 32 GB of values", BASELINE, LargeStore::oneMember);
        add("steady", "Five minutes of updates, with a compaction each minute", ETCD, KubernetesRun::steady);
        add("idle-groups", "Three hosts with 10,000 idle groups", BASELINE, IdleGroups::run);
    }

    private void add(String name, String description, Set<Kind> others, Workload.Body body) {
        loads.add(new Workload(name, group, description, others, body));
    }
}
