package io.jangada.bench.group;

import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.run.Contender;
import io.jangada.bench.run.Figures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Three running hosts, each with the {@link BenchedGroups} of a library. Not thread-safe. */
final class HostCluster implements AutoCloseable {
    private static final int HEAP_MEBIBYTES = 2_048;
    private static final long ELECTION_MINUTES = 5;
    private static final long POLL_MILLIS = 100;
    private static final int ATTEMPTS = 10;

    private final Cluster cluster;
    private final int groups;

    private HostCluster(Cluster cluster, int groups) {
        this.cluster = cluster;
        this.groups = groups;
    }

    /** Starts the hosts in a new subfolder of {@code parent}. Some groups may have no leader yet. */
    static HostCluster start(Contender system, int groups, Path parent) throws IOException {
        String host = system.isJangada() ? JangadaHost.class.getName() : "io.jangada.bench.others.JRaftHost";
        List<String> command = system.java(host, HEAP_MEBIBYTES, "-D" + BenchedGroups.PROPERTY + "=" + groups);
        return new HostCluster(Cluster.start(command, parent), groups);
    }

    Cluster cluster() {
        return cluster;
    }

    /** Waits until each group has a leader, and returns the number of leaders on each host. */
    List<Integer> awaitLeaders() throws IOException, InterruptedException {
        long begin = System.nanoTime();
        while (true) {
            List<Integer> leaders =
                    cluster.askAll("leaders").stream().map(Integer::valueOf).toList();
            if (leaders.stream().mapToInt(Integer::intValue).sum() == groups) {
                return leaders;
            }
            if (System.nanoTime() - begin > TimeUnit.MINUTES.toNanos(ELECTION_MINUTES)) {
                throw new IOException("the hosts lead " + leaders + " of " + groups + " groups after "
                        + ELECTION_MINUTES + " minutes");
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    /**
     * Executes a closed loop on all groups. Each host runs the clients of the groups that it leads.
     *
     * @param seconds the duration; 0 sends one command to each group
     */
    Load.Result run(int clients, int seconds) throws IOException, InterruptedException {
        List<Integer> shares = shares(clients, awaitLeaders());
        List<MeasuredProcess> busy = new ArrayList<>();
        for (int host = 0; host < shares.size(); host++) {
            if (shares.get(host) > 0) {
                MeasuredProcess process = cluster.nodes().get(host);
                process.send("spread " + Load.closed(shares.get(host), Load.SMALL, seconds));
                busy.add(process);
            }
        }
        List<String> answers = new ArrayList<>();
        for (MeasuredProcess process : busy) {
            answers.add(process.receive());
        }
        if (answers.contains(BenchedGroups.MOVED)) {
            throw new LeadersMovedException();
        }
        return answers.stream().map(Load.Result::of).reduce(new Load.Result(0, 0, 0, 0, 0, 0), Load.Result::plus);
    }

    /** Executes a load like {@link #run}, but repeats it if the leaders move. */
    void warmUp(int clients, int seconds) throws IOException, InterruptedException {
        repeating(() -> run(clients, seconds));
    }

    /** Repeats a measurement whose load has ended early, because its figures would be too low. */
    static <T> T repeating(Attempt<T> measurement) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                return measurement.run();
            } catch (LeadersMovedException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    @FunctionalInterface
    interface Attempt<T> {
        T run() throws IOException, InterruptedException;
    }

    /** Ends the load of a host without leaders, because some libraries do not forward commands. */
    static final class LeadersMovedException extends IOException {
        private static final long serialVersionUID = 1L;

        LeadersMovedException() {
            super("a host has lost all its leaders during the load. Measure on a machine without other work");
        }
    }

    /** Divides the clients between the hosts in proportion to their leaders. */
    static List<Integer> shares(int clients, List<Integer> leaders) {
        int groups = leaders.stream().mapToInt(Integer::intValue).sum();
        List<Integer> shares = new ArrayList<>();
        int before = 0;
        for (int led : leaders) {
            shares.add(clients * (before + led) / groups - clients * before / groups);
            before += led;
        }
        return shares;
    }

    /** Adds the resources that the largest host holds. This pauses the hosts for a garbage collection. */
    void addUsage(String row, Figures figures) throws IOException {
        long heapBytes =
                cluster.askAll("heap").stream().mapToLong(Long::parseLong).max().orElseThrow();
        figures.lower(row, "heap MiB", heapBytes / (double) (1 << 20));
        if (Files.isDirectory(Path.of("/proc/self/task"))) {
            figures.lower(row, "open files", mostFiles("fd"));
            figures.lower(row, "threads", mostFiles("task"));
        }
    }

    private double mostFiles(String name) throws IOException {
        double most = 0;
        for (ProcessHandle process : cluster.processes().handles()) {
            try (Stream<Path> files = Files.list(Path.of("/proc", Long.toString(process.pid()), name))) {
                most = Math.max(most, (double) files.count());
            }
        }
        return most;
    }

    @Override
    public void close() {
        cluster.close();
    }
}
