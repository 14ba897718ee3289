package io.jangada.bench.group;

import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.MeasuredProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Three running hosts, each with the {@link BenchedGroups} of a library. Not thread-safe. */
final class HostCluster implements AutoCloseable {
    private static final long ELECTION_MINUTES = 5;
    private static final long POLL_MILLIS = 100;
    private static final int ATTEMPTS = 10;

    private final Cluster cluster;
    private final int groups;

    private HostCluster(Cluster cluster, int groups) {
        this.cluster = cluster;
        this.groups = groups;
    }

    /** Starts the hosts in subfolders of {@code folder}. Some groups may have no leader yet. */
    static HostCluster start(Library library, int groups, int heapMebibytes, Path folder) throws IOException {
        return new HostCluster(
                Cluster.start(library.hostCommand(heapMebibytes, groups), Cluster.NODES, folder), groups);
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

    /** Kills the hosts, because a library may need minutes to close thousands of groups. */
    @Override
    public void close() {
        cluster.nodes().forEach(MeasuredProcess::kill);
    }
}
