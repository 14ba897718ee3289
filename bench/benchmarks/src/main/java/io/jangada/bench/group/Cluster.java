package io.jangada.bench.group;

import io.jangada.bench.measure.DelayProxy;
import io.jangada.bench.measure.FreePorts;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Measured;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.measure.NodeProgram;
import io.jangada.bench.measure.Processes;
import io.jangada.bench.measure.RuntimeWork;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The running nodes of a library, with a leader. Not thread-safe. */
public final class Cluster implements AutoCloseable {
    static final int NODES = 3;

    /** On a busy machine, some libraries need most of a minute to start. */
    private static final int LIMIT_SECONDS = 120;

    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final List<MeasuredProcess> nodes = new ArrayList<>();
    private final DelayProxy proxy;
    private long commandBytes;

    private Cluster(Duration roundTrip) {
        proxy = new DelayProxy(roundTrip);
    }

    /** Starts three nodes with the default heap in subfolders of {@code folder}. */
    static Cluster start(Library library, Path folder) throws IOException {
        return start(library.command(Library.DEFAULT_HEAP_MEBIBYTES), NODES, folder);
    }

    /** Starts nodes with a {@link Library#command} in subfolders of {@code folder}. */
    public static Cluster start(List<String> command, int members, Path folder) throws IOException {
        return start(command, members, folder, Duration.ZERO);
    }

    /** Starts nodes with this round trip between them. */
    static Cluster start(List<String> command, int members, Path folder, Duration roundTrip) throws IOException {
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

    String settings() throws IOException {
        return nodes.get(0).ask("settings");
    }

    /** Executes a load in the process of the leader. */
    public Load.Result run(Load load) throws IOException {
        MeasuredProcess leader = leader();
        Load.Result result = Load.Result.of(leader.ask("load " + load));
        commandBytes += result.operations() * load.bytes();
        return result;
    }

    /** Executes a load and adds its costs. */
    Measured measure(Load load) throws IOException, InterruptedException {
        return measure(() -> run(load));
    }

    Measured measure(Processes.Execution load) throws IOException, InterruptedException {
        RuntimeWork before = runtimeWork();
        return processes().measure(load).with(runtimeWork().since(before));
    }

    private RuntimeWork runtimeWork() throws IOException {
        long allocatedBytes = 0;
        long compilerMillis = 0;
        for (MeasuredProcess node : nodes) {
            allocatedBytes += node.number("allocated");
            compilerMillis += node.number("compiler");
        }
        return new RuntimeWork(allocatedBytes, compilerMillis);
    }

    /**
     * Gives the JIT compiler time for all kinds of loads. Each kind comes early, because a new branch makes Java
     * discard compiled code. Most loads have small batches, because code that runs once for a batch is compiled last.
     */
    void warmUp(int seconds) throws IOException {
        List<Integer> clients = List.of(1_024, 1, 256, 64, 1, 8, 1, 64, 1, 1_024, 8, 1);
        for (int second = 0; second < seconds; second++) {
            run(Load.closed(clients.get(second % clients.size()), second == 2 ? LibraryRun.LARGE : Load.SMALL, 1));
        }
    }

    /** Returns the size of all commands so far. */
    long commandBytes() {
        return commandBytes;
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

    @Override
    public void close() throws IOException {
        try {
            for (MeasuredProcess node : nodes) {
                node.close();
            }
        } finally {
            nodes.forEach(MeasuredProcess::kill);
            proxy.close();
        }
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
