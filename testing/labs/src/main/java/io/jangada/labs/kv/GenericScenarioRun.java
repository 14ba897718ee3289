package io.jangada.labs.kv;

import io.jangada.labs.LabTime.LabThread;
import io.jangada.labs.Scenario.Outcome;
import io.jangada.labs.kv.GenericScenario.Keys;
import io.jangada.labs.kv.GenericScenario.Partitions;
import io.jangada.labs.kv.GenericScenario.Restarts;
import io.jangada.testkit.sim.SimRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** One run of a {@link GenericScenario}. */
final class GenericScenarioRun {
    private static final int ITERATIONS = 3;
    private static final long QUIET_MILLIS = 1_000;
    private static final long WORK_MILLIS = 5_000;

    private final GenericScenario scenario;
    private final KvLab lab;
    private final SimRandom halves;

    GenericScenarioRun(GenericScenario scenario, KvLab lab) {
        this.scenario = scenario;
        this.lab = lab;
        this.halves = lab.chance("partitions");
    }

    Outcome play() {
        Clerk checker = lab.clerk();
        for (int iteration = 0; iteration < ITERATIONS; iteration++) {
            lab.note("iteration " + iteration);
            iterate(iteration, checker);
        }
        return lab.end();
    }

    /** A client and its thread. */
    private record RunningClient(WorkloadClient worker, LabThread thread) {}

    private void iterate(int iteration, Clerk checker) {
        AtomicBoolean end = new AtomicBoolean();
        List<RunningClient> clients = new ArrayList<>();
        for (int client = 0; client < scenario.clients(); client++) {
            SimRandom chance = lab.chance("client " + client + " in iteration " + iteration);
            WorkloadClient worker = new WorkloadClient(scenario, lab, client, chance);
            clients.add(new RunningClient(worker, lab.time().spawn("client-" + client, () -> worker.workUntil(end))));
        }
        if (scenario.partitions() == Partitions.RANDOM) {
            lab.sleep(QUIET_MILLIS);
            LabThread partitioner = lab.time().spawn("partitioner", () -> partitionUntil(end));
            lab.sleep(WORK_MILLIS);
            end.set(true);
            partitioner.join();
            lab.connectAll();
            lab.sleep(KvLab.ELECTION_MILLIS);
        } else {
            lab.sleep(WORK_MILLIS);
            end.set(true);
        }
        if (scenario.restarts() == Restarts.CRASH) {
            lab.note("all servers crash");
            lab.crashAll();
            lab.sleep(KvLab.ELECTION_MILLIS);
            lab.startAll();
        }
        clients.forEach(client -> client.thread().join());
        clients.forEach(client -> check(client.worker(), checker));
        lab.checkSizes();
    }

    private void check(WorkloadClient worker, Clerk checker) {
        String text = checker.get(worker.key());
        if (scenario.keys() == Keys.OWN) {
            AppendChecks.check(text, worker.client(), worker.appended());
        }
    }

    private void partitionUntil(AtomicBoolean end) {
        while (!end.get()) {
            List<Integer> half = lab.allServers().stream()
                    .filter(server -> halves.chance(0.5))
                    .toList();
            lab.note("separate servers " + half + " from the others");
            lab.partition(half);
            lab.sleep(KvLab.ELECTION_MILLIS + halves.between(0, 199));
        }
    }
}
