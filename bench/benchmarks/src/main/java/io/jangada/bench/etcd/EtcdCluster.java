package io.jangada.bench.etcd;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.measure.FreePorts;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.measure.Processes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Three running members of a cluster with the etcd API, and a client. Not thread-safe. */
final class EtcdCluster implements AutoCloseable {
    private static final int MEMBERS = 3;
    private static final long LIMIT_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final List<Process> members = new ArrayList<>();
    private final EtcdClient client;
    private final List<Integer> clientPorts;
    private final Path folder;

    private EtcdCluster(List<Integer> clientPorts, Path folder) {
        this.folder = folder;
        this.clientPorts = clientPorts;
        client = new EtcdClient(clientPorts);
    }

    /**
     * Starts the members in subfolders of {@code folder}.
     *
     * @param command a program with the flags of etcd
     */
    static EtcdCluster start(List<String> command, Path folder) throws IOException {
        List<Integer> ports = FreePorts.take(2 * MEMBERS);
        EtcdCluster cluster = new EtcdCluster(ports.subList(MEMBERS, 2 * MEMBERS), folder);
        try {
            List<String> peers = new ArrayList<>();
            for (int member = 0; member < MEMBERS; member++) {
                peers.add("node-" + member + "=" + url(ports.get(member)));
            }
            for (int member = 0; member < MEMBERS; member++) {
                String peer = url(ports.get(member));
                String clients = url(ports.get(member + MEMBERS));
                List<String> line = new ArrayList<>(command);
                line.addAll(List.of("--name", "node-" + member));
                line.addAll(
                        List.of("--data-dir", folder.resolve("node-" + member).toString()));
                line.addAll(List.of("--listen-client-urls", clients, "--advertise-client-urls", clients));
                line.addAll(List.of("--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer));
                line.addAll(List.of("--initial-cluster", String.join(",", peers)));
                Path log = folder.resolve("node-" + member + ".log");
                ProcessBuilder process =
                        new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(log.toFile());
                // Settings of other servers on this machine.
                process.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
                cluster.members.add(process.start());
            }
            cluster.awaitReady();
            return cluster;
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    EtcdClient client() {
        return client;
    }

    Processes processes() {
        return new Processes(members.stream().map(Process::toHandle).toList());
    }

    /** Returns the size of the largest data folder of a member. */
    long largestFolderBytes() throws IOException {
        long largest = 0;
        for (int member = 0; member < MEMBERS; member++) {
            largest = Math.max(largest, BenchFolder.bytes(folder.resolve("node-" + member)));
        }
        return largest;
    }

    /** Returns the bytes that all members have allocated on their heaps. */
    long allocatedBytes() throws IOException {
        long sum = 0;
        for (int member = 0; member < MEMBERS; member++) {
            Process process = members.get(member);
            boolean java = ThreadDump.isAvailable(process.toHandle());
            sum += java ? ServerAllocation.ofJava(process.pid()) : ServerAllocation.ofGo(url(clientPorts.get(member)));
        }
        return sum;
    }

    /** Kills the members. In an orderly stop, the leader would wait for a leadership transfer to a stopped member. */
    @Override
    public void close() {
        client.close();
        members.forEach(Process::destroyForcibly);
        members.forEach(member -> member.onExit().join());
    }

    private void awaitReady() throws IOException {
        long begin = System.nanoTime();
        while (!client.isReady()) {
            for (int member = 0; member < MEMBERS; member++) {
                if (!members.get(member).isAlive()) {
                    throw new IOException("a server has ended: "
                            + MeasuredProcess.lastLines(folder.resolve("node-" + member + ".log")));
                }
            }
            if (System.nanoTime() - begin > LIMIT_NANOS) {
                throw new IOException("the servers are not ready after 60 seconds");
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }
}
