package io.jangada.bench.group;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.measure.DelayProxy;
import io.jangada.bench.measure.FreePorts;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Measured;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.measure.NodeProgram;
import io.jangada.bench.measure.Processes;
import io.jangada.bench.run.Contender;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** The running nodes of a library, with a leader. Not thread-safe. */
public final class Cluster implements AutoCloseable {
    static final int NODES = 3;

    private static final int HEAP_MEBIBYTES = 1_024;

    /** On a busy machine, some libraries need most of a minute to start. */
    private static final int LIMIT_SECONDS = 120;

    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final List<MeasuredProcess> nodes = new ArrayList<>();
    private final DelayProxy proxy;

    private Cluster(Duration roundTrip) {
        proxy = new DelayProxy(roundTrip);
    }

    /** Returns the command line of a node for raw commands, with these properties of {@link JangadaNode}. */
    static List<String> rawNode(Contender system, String... properties) throws IOException {
        String node = system.isJangada() ? JangadaNode.class.getName() : "io.jangada.bench.others.JRaftNode";
        return command(system, node, HEAP_MEBIBYTES, properties);
    }

    /** Returns the command line of a node in which these system properties are true. */
    static List<String> command(Contender system, String node, int heapMebibytes, String... properties)
            throws IOException {
        String[] options =
                Stream.of(properties).map(name -> "-D" + name + "=true").toArray(String[]::new);
        return system.java(node, heapMebibytes, options);
    }

    /** Starts three nodes in a new subfolder of {@code parent}. */
    public static Cluster start(List<String> command, Path parent) throws IOException {
        return start(command, NODES, parent, Duration.ZERO);
    }

    /** Starts nodes with this round trip between them. */
    public static Cluster start(List<String> command, int members, Path parent, Duration roundTrip) throws IOException {
        Path folder = BenchFolder.begin(parent);
        Cluster cluster = new Cluster(roundTrip);
        try {
            List<Integer> ports = FreePorts.take(members);
            List<Integer> advertised = cluster.proxy.forward(ports);
            for (int number = 1; number <= members; number++) {
                List<String> line = new ArrayList<>(command);
                if (!roundTrip.isZero()) {
                    line.add(1, "-D" + NodeProgram.LISTEN + "=" + ports.get(number - 1));
                }
                cluster.nodes.add(MeasuredProcess.start(line, number, folder, advertised));
            }
            cluster.leader();
            return cluster;
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    List<MeasuredProcess> nodes() {
        return List.copyOf(nodes);
    }

    /** Sends a request to each node, and returns the answers. */
    List<String> askAll(String request) throws IOException {
        List<String> answers = new ArrayList<>();
        for (MeasuredProcess node : nodes) {
            answers.add(node.ask(request));
        }
        return answers;
    }

    /** Executes a load in the process of the leader. */
    public Load.Result run(Load load) throws IOException {
        return Load.Result.of(leader().ask("load " + load));
    }

    /** Executes a load and adds its costs. */
    Measured measure(Load load) throws IOException, InterruptedException {
        return processes().measure(() -> run(load));
    }

    /**
     * Gives the JIT compiler time for all kinds of loads. Each kind comes early, because a new branch makes Java
     * discard compiled code. Most loads have small batches, because code that runs once for a batch is compiled last.
     */
    void warmUp(int seconds) throws IOException {
        List<Integer> clients = List.of(1_024, 1, 256, 64, 1, 8, 1, 64, 1, 1_024, 8, 1);
        for (int second = 0; second < seconds; second++) {
            run(Load.closed(clients.get(second % clients.size()), second == 2 ? Load.LARGE : Load.SMALL, 1));
        }
    }

    Processes processes() {
        return new Processes(nodes.stream().map(MeasuredProcess::handle).toList());
    }

    /**
     * Waits until all nodes have applied the same commands.
     *
     * @throws IOException if they still differ after two minutes
     */
    void requireEqualNodes() throws IOException {
        List<String> states = List.of();
        long begin = System.nanoTime();
        while (System.nanoTime() - begin < LIMIT_NANOS) {
            states = askAll("state");
            if (states.stream().distinct().count() == 1) {
                return;
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        throw new IOException("the nodes differ: " + String.join("; ", states));
    }

    /** Kills the nodes, because a library may need minutes to close thousands of groups. */
    @Override
    public void close() {
        nodes.forEach(MeasuredProcess::kill);
        proxy.close();
    }

    List<MeasuredProcess> followers() throws IOException {
        List<MeasuredProcess> followers = new ArrayList<>(nodes);
        followers.remove(leader());
        return followers;
    }

    MeasuredProcess leader() throws IOException {
        long begin = System.nanoTime();
        while (System.nanoTime() - begin < LIMIT_NANOS) {
            for (MeasuredProcess node : nodes) {
                if (Boolean.parseBoolean(node.ask("leads"))) {
                    return node;
                }
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        throw new IOException("the nodes have elected no leader within " + LIMIT_SECONDS + " seconds");
    }
}
