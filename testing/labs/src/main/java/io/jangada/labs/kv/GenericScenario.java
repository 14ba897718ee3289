package io.jangada.labs.kv;

import io.jangada.labs.LabPart;
import io.jangada.labs.Scenario;
import java.util.ArrayList;
import java.util.List;

/**
 * The common scenario of most key-value labs: clients send operations in three iterations of five seconds each, while
 * the network and the servers fail as configured. {@link GenericScenarioRun} runs it.
 *
 * @param maxRaftState see {@link KvServer.Rules}
 */
record GenericScenario(
        int clients, int servers, Net net, Restarts restarts, Partitions partitions, int maxRaftState, Keys keys) {

    /** Selects whether messages are delayed and lost. */
    enum Net {
        RELIABLE,
        UNRELIABLE
    }

    /** Selects whether all servers crash after each iteration. */
    enum Restarts {
        NONE,
        CRASH
    }

    /** Selects whether the servers are partitioned at random. */
    enum Partitions {
        NONE,
        RANDOM
    }

    /** Selects whether each client has its own key. */
    enum Keys {
        OWN,
        RANDOM
    }

    /** Returns this scenario with its part and name in the course. */
    Scenario named(LabPart part, String name) {
        return new Scenario(
                part,
                name,
                title(),
                servers,
                setting -> new GenericScenarioRun(this, new KvLab(setting, setup())).play());
    }

    private KvLab.Setup setup() {
        return KvLab.Setup.of(servers, net == Net.RELIABLE, maxRaftState);
    }

    private String title() {
        List<String> words = new ArrayList<>();
        addIf(net == Net.UNRELIABLE, "unreliable net", words);
        addIf(restarts == Restarts.CRASH, "restarts", words);
        addIf(partitions == Partitions.RANDOM, "partitions", words);
        addIf(maxRaftState != KvServer.NO_SNAPSHOTS, "snapshots", words);
        addIf(keys == Keys.RANDOM, "random keys", words);
        words.add(clients == 1 ? "one client" : "many clients");
        return String.join(", ", words);
    }

    private static void addIf(boolean holds, String word, List<String> words) {
        if (holds) {
            words.add(word);
        }
    }
}
