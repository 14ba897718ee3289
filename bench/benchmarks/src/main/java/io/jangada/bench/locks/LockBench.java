package io.jangada.bench.locks;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.group.Library;
import io.jangada.bench.measure.FreePorts;
import io.jangada.bench.measure.MeasuredProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code ./jangada bench locks}. */
@Command(
        name = "jangada bench locks",
        mixinStandardHelpOptions = true,
        description = "Measures locks with three durable servers and one client process on this machine.")
public final class LockBench implements Callable<Integer> {
    private static final int HEAP_MEBIBYTES = 512;
    private static final int THREADS = 16;

    enum Other {
        CURATOR
    }

    @Option(names = "--compare", paramLabel = "NAME", description = "Another system to measure: curator.")
    private @Nullable Other other;

    @Option(
            names = "--seconds",
            defaultValue = "10",
            description = "Length of each warm-up and measurement (default: ${DEFAULT-VALUE}).")
    private int seconds;

    @Option(
            names = "--held",
            defaultValue = "100000",
            description = "Locks that the client keeps (default: ${DEFAULT-VALUE}).")
    private int held;

    @Option(
            names = "--failovers",
            defaultValue = "3",
            description = "Kills of the member that runs a job (default: ${DEFAULT-VALUE}).")
    private int failovers;

    @Option(
            names = "--folder",
            defaultValue = "target",
            description = "Parent of the data folders (default: ${DEFAULT-VALUE}).")
    private Path parent = Path.of("target");

    public static void main(String[] args) {
        System.exit(new CommandLine(new LockBench())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    @Override
    public Integer call() throws Exception {
        if (seconds < 1) {
            System.err.println("--seconds is " + seconds + "; it must be at least 1");
            return CommandLine.ExitCode.USAGE;
        }
        System.out.println("| acquisitions per second | 1 thread | 16 threads, 16 locks | 16 threads, 1 lock |");
        System.out.println("|---|---:|---:|---:|");
        if (other != null) {
            // The other libraries share one class path.
            measure(Library.JRAFT.command("io.jangada.bench.others.CuratorLocks", HEAP_MEBIBYTES), false);
        }
        measure(Library.JANGADA.command(JangadaLocks.class.getName(), HEAP_MEBIBYTES), true);
        return 0;
    }

    private void measure(List<String> command, boolean isJangada) throws IOException, InterruptedException {
        Path folder = BenchFolder.begin(parent);
        List<Integer> ports = FreePorts.take(9);
        List<MeasuredProcess> processes = new ArrayList<>();
        try {
            for (int number = 1; number <= LockProgram.CLIENT; number++) {
                processes.add(MeasuredProcess.start(command, number, folder, ports));
            }
            for (MeasuredProcess process : processes) {
                process.ask("title");
            }
            MeasuredProcess client = processes.get(LockProgram.CLIENT - 1);
            // The load with most requests comes first, because it compiles the code for the others.
            long apart = client.number("rate " + THREADS + " " + THREADS + " " + seconds);
            long shared = client.number("rate " + THREADS + " 1 " + seconds);
            long single = client.number("rate 1 1 " + seconds);
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %,d | %,d | %,d |%n%s",
                    client.ask("title"),
                    single,
                    apart,
                    shared,
                    isJangada ? "\n" : "");
            if (isJangada) {
                measureFailovers(processes);
                measureRenewals(client, processes.get(0), 0);
                measureRenewals(client, processes.get(0), held);
            }
        } finally {
            processes.forEach(MeasuredProcess::kill);
            BenchFolder.end(folder);
        }
    }

    /** Kills the leader of the group while it runs the job, which is the slowest case. */
    private void measureFailovers(List<MeasuredProcess> processes) throws IOException, InterruptedException {
        for (int round = 0; round < failovers; round++) {
            int leader = (int) processes.get(0).number("leader");
            MeasuredProcess victim = processes.get(leader - 1);
            MeasuredProcess next = processes.get(leader % 3);
            victim.ask("job job" + round);
            next.send("job job" + round);
            TimeUnit.MILLISECONDS.sleep(ThreadLocalRandom.current().nextLong(500, 3_000));
            long start = System.nanoTime();
            victim.kill();
            next.receive();
            System.out.printf(
                    Locale.ROOT,
                    "A job continues %.1f s after kill -9; the time to live is 10 s.%n",
                    (System.nanoTime() - start) / 1e9);
            victim.restart();
            victim.ask("index");
        }
    }

    private void measureRenewals(MeasuredProcess client, MeasuredProcess member, int locks)
            throws IOException, InterruptedException {
        client.ask("hold " + locks);
        long renewals = client.number("renewals");
        long index = member.number("index");
        TimeUnit.SECONDS.sleep(seconds);
        System.out.printf(
                Locale.ROOT,
                "With %,d held locks, %d s cost %d renewals of the client and %d entries of the log.%n",
                client.number("hold 0"),
                seconds,
                client.number("renewals") - renewals,
                member.number("index") - index);
    }
}
