package io.jangada.labs;

import io.jangada.api.NodeStatus;
import io.jangada.labs.trace.LabTrace;
import io.jangada.labs.trace.TraceEvent;
import io.jangada.labs.trace.TraceEvent.Change;
import io.jangada.testkit.sim.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The servers of a lab on one network. A scenario starts, crashes, connects and disconnects them.
 *
 * <p>Queries are thread-safe. Only one thread at a time may change the cluster.
 */
public final class LabCluster {

    /**
     * The environment of a lab.
     *
     * @param seeds the source of all random numbers
     */
    public record Setting(LabTime time, SimRandom seeds, LabTrace trace) {}

    private final Setting setting;
    private final LabNetwork network;
    private final LabService.Factory services;
    private final List<Server> servers = new ArrayList<>();
    private long ends;

    /** One server, across all its restarts. */
    private static final class Server {
        private Persister persister;
        private List<ClientEnd> outgoing = List.of();
        private volatile boolean connected;
        private volatile @Nullable Life life;

        Server(int number) {
            persister = new Persister(number);
        }
    }

    /** A server from one start to the next crash. */
    private record Life(LabRaft raft, LabService service) {}

    /** Creates a cluster of servers that are not started yet. Long delays are on, as in all Raft labs. */
    public LabCluster(Setting setting, int servers, LabService.Factory services) {
        this.setting = setting;
        this.network = new LabNetwork(setting.time(), setting.seeds(), setting.trace());
        this.services = services;
        network.setLongDelays(true);
        for (int i = 0; i < servers; i++) {
            this.servers.add(new Server(i));
        }
    }

    public int size() {
        return servers.size();
    }

    public LabNetwork network() {
        return network;
    }

    public LabTime time() {
        return setting.time();
    }

    private static String nameOf(int server) {
        return "server-" + server;
    }

    /** Returns the Raft of a server; empty while it is stopped. */
    public Optional<LabRaft> raft(int server) {
        return Optional.ofNullable(servers.get(server).life).map(Life::raft);
    }

    /** Returns the service of a server; empty while it is stopped. */
    public Optional<LabService> service(int server) {
        return Optional.ofNullable(servers.get(server).life).map(Life::service);
    }

    public boolean isUp(int server) {
        return servers.get(server).life != null;
    }

    /** Returns whether the scenario has connected this server. A crashed server is not connected. */
    public boolean isConnected(int server) {
        return servers.get(server).connected;
    }

    /** Returns the persistent state of this server. */
    public Persister persister(int server) {
        return servers.get(server).persister;
    }

    /** Returns the number of requests that the server has received since its last start. */
    public int received(int server) {
        return network.count(nameOf(server));
    }

    /** Starts a server with its persistent state, after a crash if it is running. Does not connect it. */
    public void start(int number) {
        crash(number);
        Server server = servers.get(number);
        server.outgoing.forEach(end -> network.deleteEnd(end.name()));
        server.outgoing = IntStream.range(0, size())
                .mapToObj(to -> newEnd("end " + number + "-" + to, number, to))
                .toList();
        LabService service = services.start(number, server.persister);
        LabTime.Consumption channel =
                time().consumption("consumer-" + number, message -> accept(number, service, message));
        record(number, Change.STARTED);
        LabRaft raft = LabRaft.make(server.outgoing, number, server.persister, channel);
        // Set the listener in any case, so that a trace does not change the run.
        raft.onStatusChange(status -> recordRole(number, status));
        service.attached(raft);
        server.life = new Life(raft, service);
        channel.begin();
        network.addServer(nameOf(number), (from, request, reply) -> {
            if (from == ClientEnd.NO_SERVER) {
                service.handle(request, reply);
            } else {
                raft.handler().handle(from, request, reply);
            }
        });
    }

    private ClientEnd newEnd(String name, int from, int to) {
        String unique = name + " #" + ends++;
        ClientEnd end = network.makeEnd(unique, from, to);
        network.connect(unique, nameOf(to));
        return end;
    }

    private void accept(int server, LabService service, ApplyMsg message) {
        service.accept(message);
        if (setting.trace().isOn()) {
            raft(server)
                    .map(LabRaft::status)
                    .ifPresent(status -> setting.trace()
                            .record(new TraceEvent.Progress(
                                    time().elapsedNanos(),
                                    server,
                                    status.raft().commitIndex(),
                                    status.appliedIndex())));
        }
    }

    /**
     * Crashes a server as by a power failure: its disk keeps synced data only. Does nothing if the server is stopped.
     */
    public void crash(int number) {
        disconnect(number);
        Server server = servers.get(number);
        network.deleteServer(nameOf(number));
        Life ending = server.life;
        if (ending != null) {
            server.persister = server.persister.copy();
            server.life = null;
            ending.service().killed();
            ending.raft().kill();
            record(number, Change.CRASHED);
        }
    }

    /** Crashes all running servers. */
    public void crashAll() {
        IntStream.range(0, size()).forEach(this::crash);
    }

    /** Enables or disables calls between two servers, in both directions. */
    public void link(int one, int other, boolean enabled) {
        oneWay(one, other, enabled);
        oneWay(other, one, enabled);
    }

    private void oneWay(int from, int to, boolean enabled) {
        List<ClientEnd> outgoing = servers.get(from).outgoing;
        if (!outgoing.isEmpty()) {
            network.enable(outgoing.get(to).name(), enabled);
        }
    }

    /** Connects a server with all connected servers. */
    public void connect(int server) {
        servers.get(server).connected = true;
        IntStream.range(0, size()).filter(this::isConnected).forEach(other -> link(server, other, true));
        record(server, Change.CONNECTED);
    }

    /** Disconnects a server from all others. It continues to run. */
    public void disconnect(int server) {
        boolean was = servers.get(server).connected;
        servers.get(server).connected = false;
        IntStream.range(0, size()).forEach(other -> link(server, other, false));
        if (was) {
            record(server, Change.DISCONNECTED);
        }
    }

    /** Creates a client's end to a server. It is disabled until {@link LabNetwork#enable} is called with its name. */
    public ClientEnd clientEnd(String client, int server) {
        return newEnd(client + "-" + server, ClientEnd.NO_SERVER, server);
    }

    /** Returns the size in bytes of the largest persistent Raft state of all servers, without snapshots. */
    public int logSize() {
        return servers.stream()
                .mapToInt(server -> server.persister.raftStateSize())
                .max()
                .orElse(0);
    }

    /** Returns the size in bytes of the largest snapshot of all servers. */
    public int snapshotSize() {
        return servers.stream()
                .mapToInt(server -> server.persister.snapshotSize())
                .max()
                .orElse(0);
    }

    /** Adds a note to the trace: the next step of the scenario, or a result. */
    public void note(String text) {
        if (setting.trace().isOn()) {
            setting.trace().record(new TraceEvent.Note(time().elapsedNanos(), text));
        }
    }

    private void record(int server, Change change) {
        if (setting.trace().isOn()) {
            setting.trace().record(new TraceEvent.Life(time().elapsedNanos(), server, change));
        }
    }

    private void recordRole(int server, NodeStatus status) {
        if (setting.trace().isOn() && status.health() != NodeStatus.Health.CLOSED) {
            setting.trace()
                    .record(new TraceEvent.Role(
                            time().elapsedNanos(),
                            server,
                            status.raft().role().name(),
                            status.raft().term()));
        }
    }
}
