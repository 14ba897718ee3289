package io.jangada.labs.raft;

import io.jangada.labs.LabCluster;
import io.jangada.labs.LabFailure;
import io.jangada.labs.LabPart;
import io.jangada.labs.LabRaft;
import io.jangada.labs.LabService;
import io.jangada.labs.LabState;
import io.jangada.labs.LabTime;
import io.jangada.labs.Scenario;
import io.jangada.labs.Scenario.Outcome;
import io.jangada.labs.Start;
import io.jangada.testkit.sim.SimRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** A cluster of Raft servers with the checks of the course. Times are in milliseconds of the lab's clock. */
final class RaftLab {
    /** The time that the course allows for an election. */
    static final long ELECTION_MILLIS = 1_000;

    private static final long AGREEMENT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long PROMISE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final LabTime time;
    private final LabCluster cluster;
    private final AppliedCommands appliedCommands;
    private final SimRandom chance;
    private Outcome largestPass = new Outcome(0, 0, 0);

    /** The cluster with which a scenario begins. */
    record Shape(int servers, boolean reliable, boolean snapshots) {}

    /** Returns a scenario that begins with such a cluster, with all servers started and connected. */
    static Scenario scenario(LabPart part, String name, String title, Shape shape, Consumer<RaftLab> text) {
        return new Scenario(part, name, title, shape.servers(), setting -> {
            RaftLab lab = new RaftLab(setting, shape);
            text.accept(lab);
            return lab.end();
        });
    }

    private RaftLab(LabCluster.Setting setting, Shape shape) {
        this.time = setting.time();
        this.appliedCommands = new AppliedCommands(shape.servers());
        this.chance = setting.seeds().fork("scenario");
        LabService.Factory services = shape.snapshots()
                ? (server, persister) -> new SnapshotService(time, appliedCommands, server, persister)
                : (server, persister) -> new PlainService(time, appliedCommands, server);
        this.cluster = new LabCluster(setting, shape.servers(), services);
        setReliable(shape.reliable());
        IntStream.range(0, size()).forEach(cluster::start);
        IntStream.range(0, size()).forEach(cluster::connect);
    }

    LabTime time() {
        return time;
    }

    LabCluster cluster() {
        return cluster;
    }

    AppliedCommands appliedCommands() {
        return appliedCommands;
    }

    int size() {
        return cluster.size();
    }

    SimRandom chance() {
        return chance;
    }

    /** Returns the number of the server {@code places} after this one, in a circle. */
    int after(int server, int places) {
        return (server + places) % size();
    }

    void sleep(long millis) {
        time.sleep(millis);
    }

    void setReliable(boolean reliable) {
        cluster.network().setReliable(reliable);
    }

    void connect(int... servers) {
        for (int server : servers) {
            cluster.connect(server);
        }
    }

    void disconnect(int... servers) {
        for (int server : servers) {
            cluster.disconnect(server);
        }
    }

    void crash(int... servers) {
        for (int server : servers) {
            cluster.crash(server);
        }
    }

    /** Starts servers with their persistent state and connects them. */
    void restart(int... servers) {
        for (int server : servers) {
            cluster.start(server);
            cluster.connect(server);
        }
    }

    /** Crashes all servers, then starts all of them again. */
    void crashAndRestartAll() {
        note("crash all servers, and start them again");
        cluster.crashAll();
        restart(IntStream.range(0, size()).toArray());
    }

    /** Starts the stopped servers and connects all. */
    void bringBackAll() {
        for (int server = 0; server < size(); server++) {
            if (!cluster.isUp(server)) {
                cluster.start(server);
            }
            cluster.connect(server);
        }
    }

    /** Returns a random server. */
    int anyServer() {
        return chance.below(size());
    }

    /** Returns a random command of 63 bits. */
    ScenarioCommand random() {
        return ScenarioCommand.of(chance.next() >>> 1);
    }

    /**
     * Returns the only leader of the highest term in which a connected server leads. Waits for it up to about five
     * seconds.
     */
    int oneLeader() {
        for (int round = 0; round < 10; round++) {
            sleep(chance.between(450, 549));
            OptionalInt leader = connectedStates().leader();
            if (leader.isPresent()) {
                return leader.getAsInt();
            }
        }
        throw new LabFailure("no leader among the connected servers in 10 rounds, about 5 s");
    }

    private ConnectedStates connectedStates() {
        Map<Integer, LabState> states = new HashMap<>();
        for (int server = 0; server < size(); server++) {
            if (cluster.isConnected(server)) {
                int number = server;
                cluster.raft(server).map(LabRaft::getState).ifPresent(state -> states.put(number, state));
            }
        }
        return new ConnectedStates(states);
    }

    /** Returns the common term of all connected servers. */
    long sameTerm() {
        return connectedStates().sameTerm();
    }

    /** Checks that no connected server considers itself the leader. */
    void noLeader() {
        connectedStates().requireNoLeader();
    }

    /** Returns whether all running servers, connected or not, are in this term. */
    boolean areAllIn(long term) {
        return IntStream.range(0, size())
                .mapToObj(cluster::raft)
                .flatMap(Optional::stream)
                .allMatch(raft -> raft.getState().term() == term);
    }

    private boolean isAnyInLaterTerm(long term) {
        return IntStream.range(0, size())
                .mapToObj(cluster::raft)
                .flatMap(Optional::stream)
                .anyMatch(raft -> raft.getState().term() > term);
    }

    /** Returns the number of servers that have applied a command at this index. */
    int committed(long index) {
        return appliedCommands.committed(index).servers();
    }

    Optional<ScenarioCommand> commandAt(long index) {
        return appliedCommands.committed(index).command();
    }

    /** Requests the replication of a command from this server. A stopped server rejects it. */
    Start start(int server, ScenarioCommand command) {
        return cluster.raft(server).map(raft -> raft.start(command.bytes())).orElseGet(() -> new Start(0, 0, false));
    }

    /** Starts a command on this leader, which must accept it. */
    Start mustStart(int server, ScenarioCommand command) {
        Start start = start(server, command);
        require(start.isLeader(), "server " + server + " rejected " + command + " although it is the leader");
        return start;
    }

    /**
     * Waits for agreement on a command by at least {@code expected} servers and returns its index. A leader must accept
     * the command within 10 s, and agreement must follow within 2 s.
     */
    long one(ScenarioCommand command, int expected) {
        return one(command, expected, false);
    }

    /**
     * As {@link #one}, but starts the command again if there is no agreement within 2 s. The limit is 10 s in total,
     * and the command may be applied twice.
     *
     * <p>The course uses this variant if a leader may fail, or the network may lose messages, after the command was
     * accepted. In this case, Raft gives no guarantee, and the client must try again.
     */
    long oneOrAgain(ScenarioCommand command, int expected) {
        return one(command, expected, true);
    }

    private long one(ScenarioCommand command, int expected, boolean retry) {
        long end = time.elapsedNanos() + AGREEMENT_NANOS;
        int next = 0;
        while (time.elapsedNanos() < end) {
            Start taken = new Start(0, 0, false);
            for (int tried = 0; tried < size() && !taken.isLeader(); tried++) {
                next = after(next, 1);
                if (cluster.isConnected(next)) {
                    taken = start(next, command);
                }
            }
            if (!taken.isLeader()) {
                sleep(50);
            } else if (isAgreed(taken.index(), command, expected)) {
                return taken.index();
            } else if (!retry) {
                throw new LabFailure(command + " was not agreed on by " + expected + " servers within 2 s after index "
                        + taken.index() + " of term " + taken.term() + " was returned");
            }
        }
        throw new LabFailure(command + " was not agreed on by " + expected + " servers within 10 s");
    }

    private boolean isAgreed(long index, ScenarioCommand command, int expected) {
        long end = time.elapsedNanos() + PROMISE_NANOS;
        while (time.elapsedNanos() < end) {
            AppliedCommands.Committed there = appliedCommands.committed(index);
            if (there.servers() >= expected
                    && there.command().filter(command::equals).isPresent()) {
                return true;
            }
            sleep(20);
        }
        return false;
    }

    /**
     * Waits until {@code servers} servers have applied a command at this index, at most about half a minute, and
     * returns it.
     */
    ScenarioCommand await(long index, int servers) {
        return awaitInTerm(index, servers, Long.MAX_VALUE)
                .orElseThrow(() -> new LabFailure("nothing was applied at index " + index));
    }

    /** As {@link #await}, but returns an empty result as soon as any server is in a later term. */
    Optional<ScenarioCommand> awaitInTerm(long index, int servers, long term) {
        long pause = 10;
        for (int poll = 0; poll < 30 && committed(index) < servers; poll++) {
            sleep(pause);
            if (pause < 1_000) {
                pause *= 2;
            }
            if (isAnyInLaterTerm(term)) {
                return Optional.empty();
            }
        }
        AppliedCommands.Committed there = appliedCommands.committed(index);
        require(
                there.servers() >= servers,
                "only " + there.servers() + " servers have applied index " + index + ", expected " + servers);
        return there.command();
    }

    /** Returns the number of requests that the servers have received since their last starts. */
    int received() {
        return IntStream.range(0, size()).map(cluster::received).sum();
    }

    /** Returns the total size in bytes of all requests and of the replies that have arrived. */
    long bytes() {
        return cluster.network().totalBytes();
    }

    /** Adds a note to the trace: the next step of the scenario, or a result. */
    void note(String text) {
        cluster.note(text);
    }

    void require(boolean holds, String message) {
        if (!holds) {
            throw new LabFailure(message);
        }
    }

    /**
     * Runs one pass of a scenario that has several. The result then has the largest figures of one pass, because the
     * course counts each pass separately.
     */
    void pass(Consumer<RaftLab> text) {
        Outcome before = counted();
        text.accept(this);
        Outcome after = counted();
        largestPass = new Outcome(
                Math.max(largestPass.rpcs(), after.rpcs() - before.rpcs()),
                Math.max(largestPass.bytes(), after.bytes() - before.bytes()),
                Math.max(largestPass.agreements(), after.agreements() - before.agreements()));
    }

    private Outcome counted() {
        return new Outcome(cluster.network().totalCount(), cluster.network().totalBytes(), appliedCommands.highest());
    }

    private Outcome end() {
        Outcome outcome = largestPass.rpcs() > 0 ? largestPass : counted();
        cluster.crashAll();
        return outcome;
    }
}
