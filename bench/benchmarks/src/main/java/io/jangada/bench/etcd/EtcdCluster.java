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
public final class EtcdCluster implements AutoCloseable {
    static final int MEMBERS = 3;

    private static final Duration START_LIMIT = Duration.ofMinutes(1);
    private static final Duration CATCH_UP_LIMIT = Duration.ofHours(1);

    /** Short, because the time of a start includes up to one pause. */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final List<Process> members = new ArrayList<>();
    private final EtcdClient client;
    private final List<String> command;
    private final List<Integer> peerPorts;
    private final DelayProxy proxy;
    private final List<Integer> advertisedPorts;
    private final List<Integer> clientPorts;

    /** Empty without TLS. */
    private final List<Integer> tlsPorts;

    private final Path folder;

    private EtcdCluster(List<String> command, int size, Path folder, Duration roundTrip, boolean tls)
            throws IOException {
        List<Integer> ports = FreePorts.take((tls ? 3 : 2) * size);
        this.command = command;
        this.folder = folder;
        peerPorts = ports.subList(0, size);
        proxy = new DelayProxy(roundTrip);
        advertisedPorts = proxy.forward(peerPorts);
        clientPorts = ports.subList(size, 2 * size);
        tlsPorts = ports.subList(2 * size, ports.size());
        client = new EtcdClient(clientPorts);
    }

    public static EtcdCluster start(List<String> command, Path folder) throws IOException {
        return start(command, MEMBERS, folder);
    }

    /**
     * Starts the members in subfolders of {@code folder}.
     *
     * @param command a program with the flags of etcd
     */
    public static EtcdCluster start(List<String> command, int size, Path folder) throws IOException {
        return start(command, size, folder, Duration.ZERO);
    }

    /** Starts members with this round trip between them. */
    static EtcdCluster start(List<String> command, int size, Path folder, Duration roundTrip) throws IOException {
        return new EtcdCluster(command, size, folder, roundTrip, false).launchAll();
    }

    /**
     * Starts members with TLS between them, and with an additional client port for TLS.
     *
     * @param command a program with the flags of etcd, and the flags for its certificates
     */
    public static EtcdCluster startWithTls(List<String> command, Path folder) throws IOException {
        return new EtcdCluster(command, MEMBERS, folder, Duration.ZERO, true).launchAll();
    }

    private EtcdCluster launchAll() throws IOException {
        try {
            for (int member = 0; member < peerPorts.size(); member++) {
                members.add(launch(member, "new"));
            }
            awaitReady(START_LIMIT);
            client.findLeader();
            return this;
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private Process launch(int member, String state) throws IOException {
        List<String> peers = new ArrayList<>();
        for (int other = 0; other < peerPorts.size(); other++) {
            peers.add("node-" + other + "=" + peerUrl(advertisedPorts.get(other)));
        }
        String peer = peerUrl(advertisedPorts.get(member));
        String clients = clientUrl(member) + (tlsPorts.isEmpty() ? "" : ",https://127.0.0.1:" + tlsPort(member));
        List<String> line = new ArrayList<>(command);
        line.addAll(List.of(
                "--name",
                "node-" + member,
                "--data-dir",
                folder.resolve("node-" + member).toString()));
        line.addAll(List.of("--listen-client-urls", clients, "--advertise-client-urls", clientUrl(member)));
        line.addAll(
                List.of("--listen-peer-urls", peerUrl(peerPorts.get(member)), "--initial-advertise-peer-urls", peer));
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
                                .addPeerURLs(peerUrl(advertisedPorts.get(member)))
                                .build())
                .join();
        members.set(member, launch(member, "existing"));
        awaitReady(CATCH_UP_LIMIT);
    }

    public String clientUrl(int member) {
        return "http://127.0.0.1:" + clientPort(member);
    }

    public int clientPort(int member) {
        return clientPorts.get(member);
    }

    public int tlsPort(int member) {
        return tlsPorts.get(member);
    }

    public EtcdClient client() {
        return client;
    }

    ProcessHandle process(int member) {
        return members.get(member).toHandle();
    }

    public Processes processes() {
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

    private String peerUrl(int port) {
        return (tlsPorts.isEmpty() ? "http" : "https") + "://127.0.0.1:" + port;
    }
}
