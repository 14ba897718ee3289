package io.jangada.bench.locks;

import io.jangada.bench.measure.FreePorts;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.run.Contender;
import io.jangada.bench.run.Figures;
import io.jangada.bench.run.Settings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/** Measures locks with three durable servers and one client process. */
public final class Locks {
    private static final int HEAP_MEBIBYTES = 512;
    private static final int HELD_LOCKS = 100_000;

    private Locks() {}

    public static void run(Contender system, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        String program = system.isJangada() ? JangadaLocks.class.getName() : "io.jangada.bench.others.CuratorLocks";
        List<String> command = system.java(program, HEAP_MEBIBYTES);
        List<Integer> ports = FreePorts.take(9);
        List<MeasuredProcess> processes = new ArrayList<>();
        try {
            for (int number = 1; number <= LockProgram.CLIENT; number++) {
                processes.add(MeasuredProcess.start(command, number, settings.folder(), ports));
            }
            for (MeasuredProcess process : processes) {
                process.ask("ready");
            }
            MeasuredProcess client = processes.getLast();
            // The load with most requests comes first, because it compiles the code for the others.
            figures.higher("16 threads, 16 locks", "acquisitions per second", rate(client, 16, 16, settings));
            figures.higher("16 threads, 1 lock", "acquisitions per second", rate(client, 16, 1, settings));
            figures.higher("1 thread", "acquisitions per second", rate(client, 1, 1, settings));
            if (system.isJangada()) {
                figures.lower("a job continues after kill -9", "s", failoverSeconds(processes));
                measureRenewals(client, 0, settings, figures);
                measureRenewals(client, settings.scaled(HELD_LOCKS), settings, figures);
            }
        } finally {
            processes.forEach(MeasuredProcess::kill);
        }
    }

    private static double rate(MeasuredProcess client, int threads, int locks, Settings settings) throws IOException {
        int warmUp = Math.ceilDiv(settings.warmUpSeconds(), 3);
        String request = "rate " + threads + " " + locks + " " + warmUp + " " + settings.seconds();
        return Double.parseDouble(client.ask(request));
    }

    /** Kills the leader of the group while it runs the job, which is the slowest case. */
    private static double failoverSeconds(List<MeasuredProcess> processes) throws IOException, InterruptedException {
        int leader = (int) processes.getFirst().number("leader");
        MeasuredProcess victim = processes.get(leader - 1);
        MeasuredProcess next = processes.get(leader % 3);
        victim.ask("job job");
        next.send("job job");
        TimeUnit.MILLISECONDS.sleep(ThreadLocalRandom.current().nextLong(500, 3_000));
        long start = System.nanoTime();
        victim.kill();
        next.receive();
        double seconds = (System.nanoTime() - start) / 1e9;
        victim.restart();
        victim.ask("index");
        return seconds;
    }

    private static void measureRenewals(MeasuredProcess client, int locks, Settings settings, Figures figures)
            throws IOException, InterruptedException {
        String row = Figures.count(client.number("hold " + locks)) + " held locks";
        long before = client.number("renewals");
        Thread.sleep(settings.time());
        figures.lower(row, "renewals in " + settings.seconds() + " s", (double) (client.number("renewals") - before));
    }
}
