package io.jangada.labs.course;

import io.jangada.labs.ApplyMsg;
import io.jangada.labs.LabCluster;
import io.jangada.labs.LabFailure;
import io.jangada.labs.LabPart;
import io.jangada.labs.LabRaft;
import io.jangada.labs.LabService;
import io.jangada.labs.Scenario;
import io.jangada.labs.Scenario.Outcome;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Disconnects a leader, gives it a command, and checks that no server applies the command. */
final class MinorityScenario {
    private static final int SERVERS = 3;

    private final LabCluster cluster;
    private final Set<String> applied = ConcurrentHashMap.newKeySet();

    private MinorityScenario(LabCluster.Setting setting) {
        cluster = new LabCluster(setting, SERVERS, (server, persister) -> new Service());
        for (int server = 0; server < SERVERS; server++) {
            cluster.start(server);
        }
        for (int server = 0; server < SERVERS; server++) {
            cluster.connect(server);
        }
    }

    static Scenario scenario() {
        return new Scenario(
                LabPart.LOG,
                "Minority",
                "nothing from a minority",
                SERVERS,
                setting -> new MinorityScenario(setting).play());
    }

    private Outcome play() {
        int first = awaitLeader(-1);
        cluster.disconnect(first);
        cluster.note("server " + first + " is a disconnected leader");
        start(first, "lost");
        int second = awaitLeader(first);
        start(second, "kept");
        cluster.time().sleep(500);
        cluster.connect(first);
        cluster.time().sleep(1_000);
        if (!applied.equals(Set.of("kept"))) {
            throw new LabFailure("expected that only 'kept' is applied, but found " + applied);
        }
        Outcome outcome =
                new Outcome(cluster.network().totalCount(), cluster.network().totalBytes(), applied.size());
        cluster.crashAll();
        return outcome;
    }

    private int awaitLeader(int other) {
        for (int poll = 0; poll < 100; poll++) {
            cluster.time().sleep(50);
            for (int server = 0; server < SERVERS; server++) {
                if (server != other && raft(server).getState().isLeader()) {
                    return server;
                }
            }
        }
        throw new LabFailure("no server except " + other + " is a leader after 5 s");
    }

    private void start(int server, String command) {
        if (!raft(server).start(command.getBytes(StandardCharsets.UTF_8)).isLeader()) {
            throw new LabFailure("server " + server + " rejected '" + command + "' although it is the leader");
        }
    }

    private LabRaft raft(int server) {
        return cluster.raft(server).orElseThrow();
    }

    /** Records the commands that a server applies. */
    private final class Service implements LabService {
        @Override
        public void attached(LabRaft raft) {
            // This service does not call Raft.
        }

        @Override
        public void accept(ApplyMsg message) {
            if (message.commandValid()) {
                applied.add(new String(message.command(), StandardCharsets.UTF_8));
            }
        }
    }
}
