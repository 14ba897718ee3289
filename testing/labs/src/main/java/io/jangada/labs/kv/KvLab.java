package io.jangada.labs.kv;

import io.jangada.api.StateMachine;
import io.jangada.labs.LabCluster;
import io.jangada.labs.LabFailure;
import io.jangada.labs.LabRaft;
import io.jangada.labs.LabState;
import io.jangada.labs.LabTime;
import io.jangada.labs.Scenario.Outcome;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import io.jangada.testkit.history.CheckResult;
import io.jangada.testkit.history.HistoryRecorder;
import io.jangada.testkit.history.LinearizabilityChecker;
import io.jangada.testkit.history.RegisterModel;
import io.jangada.testkit.history.RegisterModel.Op;
import io.jangada.testkit.sim.SimRandom;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * A cluster of key-value servers with its clients, and the checks that all scenarios share. Times are in milliseconds
 * of the lab's clock.
 */
final class KvLab {
    /** The time that the course allows for an election. */
    static final long ELECTION_MILLIS = 1_000;

    private static final long HEARTBEAT_MILLIS = 100;

    /** The allowed ratio between the actual and the configured size of the persistent Raft state. */
    private static final int RAFT_STATE_SLACK = 8;

    /**
     * The configuration of a lab.
     *
     * @param maxRaftState see {@link KvServer.Rules}
     * @param machine creates the state machine of a server at each start
     */
    record Setup(
            int servers, boolean reliable, int maxRaftState, Supplier<StateMachine<SessionReply<String>>> machine) {

        /** Returns a configuration that uses the library's session layer. */
        static Setup of(int servers, boolean reliable, int maxRaftState) {
            return new Setup(
                    servers, reliable, maxRaftState, () -> new SessionStateMachine<>(new KvStore(), ResultCodec.TEXT));
        }
    }

    private final LabTime time;
    private final LabCluster cluster;
    private final Setup setup;
    private final SimRandom seeds;
    private final HistoryRecorder<Op, String> history;
    private final AtomicInteger clerks = new AtomicInteger();

    /** Creates the cluster, starts all servers and connects them. */
    KvLab(LabCluster.Setting setting, Setup setup) {
        this.time = setting.time();
        this.setup = setup;
        this.seeds = setting.seeds();
        this.history = new HistoryRecorder<>(time::elapsedNanos);
        SimRandom tags = seeds.fork("tags");
        KvServer.Rules rules = new KvServer.Rules(time, setup.maxRaftState());
        this.cluster = new LabCluster(
                setting,
                setup.servers(),
                (server, persister) ->
                        new KvServer(rules, setup.machine().get(), new SimRandom(tags.next()), persister));
        cluster.network().setReliable(setup.reliable());
        cluster.network().setLongDelays(false);
        startAll();
    }

    LabTime time() {
        return time;
    }

    void sleep(long millis) {
        time.sleep(millis);
    }

    /** Returns a source of random numbers for this purpose only. */
    SimRandom chance(String purpose) {
        return seeds.fork(purpose);
    }

    List<Integer> allServers() {
        return IntStream.range(0, cluster.size()).boxed().toList();
    }

    void startAll() {
        allServers().forEach(cluster::start);
        connectAll();
    }

    void crashAll() {
        cluster.crashAll();
    }

    /** Connects all servers. */
    void connectAll() {
        allServers().forEach(cluster::connect);
    }

    /** Partitions the servers into this half and the rest. Clients are not affected. */
    void partition(Collection<Integer> half) {
        for (int one = 0; one < cluster.size(); one++) {
            for (int other = 0; other < one; other++) {
                cluster.link(one, other, half.contains(one) == half.contains(other));
            }
        }
    }

    /** Returns a server that considers itself the leader, or the first server if there is none. */
    int anyLeader() {
        return allServers().stream()
                .filter(server -> cluster.raft(server)
                        .map(LabRaft::getState)
                        .filter(LabState::isLeader)
                        .isPresent())
                .findFirst()
                .orElse(0);
    }

    /** Creates a client that reaches all servers. */
    Clerk clerk() {
        return clerk(allServers());
    }

    /** Creates a client that reaches these servers. */
    Clerk clerk(Collection<Integer> servers) {
        Clerk clerk = new Clerk(cluster, history, clerks.getAndIncrement());
        clerk.reach(servers);
        return clerk;
    }

    /** Checks the value of this key. */
    void check(Clerk clerk, String key, String expected) {
        String text = clerk.get(key);
        require(text.equals(expected), "get(" + key + ") returned \"" + text + "\", expected \"" + expected + "\"");
    }

    /** Checks the size of the persistent state after all servers have received the latest commit index. */
    void checkSizes() {
        // The servers of the course take milliseconds for a command. These execute hundreds of commands while a
        // follower's thread waits for a busy CPU.
        sleep(HEARTBEAT_MILLIS);
        if (setup.maxRaftState() == KvServer.NO_SNAPSHOTS) {
            int size = cluster.snapshotSize();
            require(size == 0, "a server has saved a snapshot of " + size + " bytes, but this lab has no snapshots");
        } else {
            int size = cluster.logSize();
            int limit = RAFT_STATE_SLACK * setup.maxRaftState();
            note("the largest Raft state has " + size + " bytes");
            require(size <= limit, "a server's Raft state has " + size + " bytes, more than " + limit);
        }
    }

    /** Checks that there is a snapshot and that none has more than {@code limit} bytes. */
    void checkSnapshotSize(int limit) {
        int size = cluster.snapshotSize();
        note("the largest snapshot has " + size + " bytes");
        require(size > 0, "no server has saved a snapshot");
        require(size <= limit, "a server's snapshot has " + size + " bytes, more than " + limit);
    }

    /** Adds a note to the trace: the next step of the scenario, or a result. */
    void note(String text) {
        cluster.note(text);
    }

    void require(boolean holds, String message) {
        if (!holds) {
            note("FAILED: " + message);
            throw new LabFailure(message);
        }
    }

    /**
     * Ends the scenario: stops all servers and checks that the history of the clients is linearizable. Returns the
     * figures.
     */
    Outcome end() {
        Outcome outcome =
                new Outcome(cluster.network().totalCount(), cluster.network().totalBytes(), history.successes());
        crashAll();
        CheckResult result = new LinearizabilityChecker<>(new RegisterModel()).check(history.history());
        note(history.invocations() + " operations of clients were checked in " + result.steps() + " steps: "
                + result.verdict());
        require(
                result.linearizable(),
                "the history of " + history.invocations() + " operations is " + result.verdict() + " after "
                        + result.steps() + " steps: " + result.explanation());
        return outcome;
    }
}
