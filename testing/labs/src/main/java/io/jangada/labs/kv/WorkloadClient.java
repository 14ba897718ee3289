package io.jangada.labs.kv;

import io.jangada.labs.kv.GenericScenario.Keys;
import io.jangada.testkit.sim.SimRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A client in one iteration of a {@link GenericScenario}.
 *
 * <p>The clients of the course never pause. These send a fixed number of operations in each 100 ms and then wait for
 * the next round. So the history has a few thousand operations however fast the servers are, and its linearizability
 * can always be decided. It is still as long as the longest published one. All clients begin their rounds together, so
 * they are as concurrent as without pauses.
 */
final class WorkloadClient {
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The total for all clients. */
    private static final int OPERATIONS_PER_ROUND = 40;

    private final GenericScenario scenario;
    private final KvLab lab;
    private final int client;
    private final SimRandom chance;
    private String predicted = "";
    private int written;

    WorkloadClient(GenericScenario scenario, KvLab lab, int client, SimRandom chance) {
        this.scenario = scenario;
        this.lab = lab;
        this.client = client;
        this.chance = chance;
    }

    /** Returns the number of this client in the iteration. */
    int client() {
        return client;
    }

    /** Returns the client's own key. */
    String key() {
        return Integer.toString(client);
    }

    /**
     * Returns the number of texts that this client has written. Valid after its thread has ended. If the client has its
     * own key, it has appended all of them.
     */
    int appended() {
        return written;
    }

    void workUntil(AtomicBoolean end) {
        Clerk clerk = lab.clerk();
        if (scenario.keys() == Keys.OWN) {
            clerk.put(key(), "");
        }
        int operations = Math.max(1, OPERATIONS_PER_ROUND / scenario.clients());
        while (!end.get()) {
            long nextRound = lab.time().elapsedNanos() + ROUND_NANOS;
            for (int i = 0; i < operations && !end.get(); i++) {
                operate(clerk);
            }
            long rest = nextRound - lab.time().elapsedNanos();
            if (rest > 0) {
                lab.sleep(TimeUnit.NANOSECONDS.toMillis(rest));
            }
        }
        clerk.end();
    }

    private void operate(Clerk clerk) {
        boolean isOwn = scenario.keys() == Keys.OWN;
        String key = isOwn ? key() : Integer.toString(chance.below(scenario.clients()));
        String piece = AppendChecks.piece(client, written);
        if (chance.chance(0.5)) {
            clerk.append(key, piece);
            predicted += piece;
            written++;
        } else if (!isOwn && chance.chance(0.1)) {
            clerk.put(key, piece);
            written++;
        } else if (isOwn) {
            lab.check(clerk, key, predicted);
        } else {
            clerk.get(key);
        }
    }
}
