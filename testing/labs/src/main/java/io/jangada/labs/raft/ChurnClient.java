package io.jangada.labs.raft;

import io.jangada.labs.Start;
import io.jangada.testkit.sim.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A client of the churn scenarios. It starts commands on all servers and records those that it has seen committed. Runs
 * in its own thread.
 */
final class ChurnClient implements Runnable {
    private static final long[] POLL_MILLIS = {10, 20, 50, 100, 200};

    private final RaftLab lab;
    private final int number;
    private final BooleanSupplier isStopped;
    private final SimRandom chance;
    private final List<ScenarioCommand> seen = new ArrayList<>();

    ChurnClient(RaftLab lab, int number, BooleanSupplier isStopped) {
        this.lab = lab;
        this.number = number;
        this.isStopped = isStopped;
        this.chance = lab.chance().fork("client " + number);
    }

    @Override
    public void run() {
        while (!isStopped.getAsBoolean()) {
            ScenarioCommand command = ScenarioCommand.of(chance.next() >>> 1);
            long index = 0;
            for (int server = 0; server < lab.size(); server++) {
                Start start = lab.start(server, command);
                index = start.isLeader() ? start.index() : index;
            }
            if (index == 0) {
                lab.sleep(79 + 17L * number);
            } else {
                awaitCommit(index, command);
            }
        }
    }

    private void awaitCommit(long index, ScenarioCommand command) {
        for (long pause : POLL_MILLIS) {
            if (lab.committed(index) > 0) {
                if (lab.commandAt(index).filter(command::equals).isPresent()) {
                    seen.add(command);
                }
                return;
            }
            lab.sleep(pause);
        }
    }

    /** Returns the commands that this client has seen committed. Call this after its thread has ended. */
    List<ScenarioCommand> seen() {
        return seen;
    }
}
