package io.jangada.bench.etcd;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.measure.DelayProxy;
import io.jangada.bench.measure.FreePorts;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.measure.Processes;
import io.jangada.etcd.rpc.MemberAddRequest;
import io.jangada.etcd.rpc.MemberRemoveRequest;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The running members of a cluster with the etcd API, and a client. Not thread-safe. */
final class EtcdCluster implements AutoCloseable {
    static final int MEMBERS = 3;

    private static final Duration START_LIMIT = Duration.ofMinutes(1);
    private static final Duration CATCH_UP_LIMIT = Duration.ofHours(1);
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final List<Process> members = new ArrayList<>();
    private final EtcdClient client;
    private final List<String> command;
    private final List<Integer> peerPorts;
    private final DelayProxy proxy;
    private final List<Integer> advertisedPorts;
    private final List<Integer> clientPorts;
    private final Path folder;

    private EtcdCluster(List<String> command, int size, Path folder, Duration roundTrip) throws IOException {
        List<Integer> ports = FreePorts.take(2 * size);
        this.command = command;
        this.folder = folder;
        peerPorts = ports.subList(0, size);
        proxy = new DelayProxy(roundTrip);
        advertisedPorts = proxy.forward(peerPorts);
        clientPorts = ports.subList(size, 2 * size);
        client = new EtcdClient(clientPorts);
    }

    static EtcdCluster start(List<String> command, Path folder) throws IOException {
        return start(command, MEMBERS, folder);
    }

    /**
     * Starts the members in subfolders of {@code folder}.
     *
     * @param command a program with the flags of etcd
     */
    static EtcdCluster start(List<String> command, int size, Path folder) throws IOException {
        return start(command, size, folder, Duration.ZERO);
    }

    /** Starts members with this round trip between them. */
    static EtcdCluster start(List<String> command, int size, Path folder, Duration roundTrip) throws IOException {
        EtcdCluster cluster = new EtcdCluster(command, size, folder, roundTrip);
        try {
            for (int member = 0; member < size; member++) {
                cluster.members.add(cluster.launch(member, "new"));
            }
            cluster.awaitReady(START_LIMIT);
            return cluster;
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private Process launch(int member, String state) throws IOException {
        List<String> peers = new ArrayList<>();
        for (int other = 0; other < peerPorts.size(); other++) {
            peers.add("node-" + other + "=" + url(advertisedPorts.get(other)));
        }
        String peer = url(advertisedPorts.get(member));
        List<String> line = new ArrayList<>(command);
        line.addAll(List.of(
                "--name",
                "node-" + member,
                "--data-dir",
                folder.resolve("node-" + member).toString()));
        line.addAll(List.of("--listen-client-urls", clientUrl(member), "--advertise-client-urls", clientUrl(member)));
        line.addAll(List.of("--listen-peer-urls", url(peerPorts.get(member)), "--initial-advertise-peer-urls", peer));
        line.addAll(List.of("--initial-cluster", String.join(",", peers), "--initial-cluster-state", state));
        ProcessBuilder process = new ProcessBuilder(line)
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(
                        folder.resolve("node-" + member + ".log").toFile()));
        // Settings of other servers on this machine.
        process.environment().keySet().removeIf(name -> name.startsWith("ETCD_"));
        return process.start();
    }

    /** Kills a member, starts it again, and waits until it answers a linearizable read. */
    void restart(int member) throws IOException {
        members.get(member).destroyForcibly().onExit().join();
        members.set(member, launch(member, "existing"));
        awaitReady(CATCH_UP_LIMIT);
    }

    /** Replaces a follower by a member with an empty folder, and waits until that answers a linearizable read. */
    void replace(int member) throws IOException {
        long id = client.status(member).getHeader().getMemberId();
        members.get(member).destroyForcibly().onExit().join();
        BenchFolder.end(folder.resolve("node-" + member));
        client.leader()
                .call(
                        "/etcdserverpb.Cluster/MemberRemove",
                        MemberRemoveRequest.newBuilder().setID(id).build())
                .join();
        client.leader()
                .call(
                        "/etcdserverpb.Cluster/MemberAdd",
                        MemberAddRequest.newBuilder()
                                .addPeerURLs(url(advertisedPorts.get(member)))
                                .build())
                .join();
        members.set(member, launch(member, "existing"));
        awaitReady(CATCH_UP_LIMIT);
    }

    String clientUrl(int member) {
        return url(clientPorts.get(member));
    }

    EtcdClient client() {
        return client;
    }

    ProcessHandle process(int member) {
        return members.get(member).toHandle();
    }

    Processes processes() {
        return new Processes(members.stream().map(Process::toHandle).toList());
    }

    /** Returns the size of the largest data folder of a member. */
    long largestFolderBytes() throws IOException {
        long largest = 0;
        for (int member = 0; member < members.size(); member++) {
            largest = Math.max(largest, BenchFolder.bytes(folder.resolve("node-" + member)));
        }
        return largest;
    }

    /** Returns the bytes that all members have allocated on their heaps. */
    long allocatedBytes() throws IOException {
        long sum = 0;
        for (int member = 0; member < members.size(); member++) {
            Process process = members.get(member);
            boolean java = ThreadDump.isAvailable(process.toHandle());
            sum += java ? ServerAllocation.ofJava(process.pid()) : ServerAllocation.ofGo(clientUrl(member));
        }
        return sum;
    }

    /** Returns the Raft messages that members of Jangada have received since the first call. */
    double receivedMessages() throws IOException {
        double sum = 0;
        for (int member = 0; member < members.size(); member++) {
            sum += ServerAllocation.metric(clientUrl(member), "jangada_messages_seconds_count");
        }
        return sum;
    }

    /** Kills the members. In an orderly stop, the leader would wait for a leadership transfer to a stopped member. */
    @Override
    public void close() {
        client.close();
        members.forEach(Process::destroyForcibly);
        members.forEach(member -> member.onExit().join());
        proxy.close();
    }

    private void awaitReady(Duration limit) throws IOException {
        long begin = System.nanoTime();
        while (!client.isReady()) {
            for (int member = 0; member < members.size(); member++) {
                if (!members.get(member).isAlive()) {
                    throw new IOException("a server has ended: "
                            + MeasuredProcess.lastLines(folder.resolve("node-" + member + ".log")));
                }
            }
            if (System.nanoTime() - begin > limit.toNanos()) {
                throw new IOException("the servers are not ready after " + limit.toSeconds() + " seconds");
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private static String url(int port) {
        return "http://127.0.0.1:" + port;
    }
}
