package io.jangada.bench.group;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Measured;
import io.jangada.bench.measure.Processes;
import io.jangada.bench.measure.Step;
import io.jangada.bench.measure.Step.Section;
import io.jangada.bench.measure.SystemUnderTest;
import io.jangada.bench.measure.Trial;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The loads with which a library is compared.
 *
 * @param openLoops whether the open loops follow the closed loops
 */
record LibraryRun(Library library, int heapMebibytes, int warmUpSeconds, boolean openLoops) implements SystemUnderTest {
    static final int LARGE = 4_096;

    /** The load that the time of a sync limits. */
    static final Step SINGLE = new Step(Section.CLOSED_LOOP, 1, Load.SMALL);

    /** The load that the rate of the disk limits. */
    static final Step BULK = new Step(Section.CLOSED_LOOP, 256, LARGE);

    @Override
    public String title() {
        return library.title();
    }

    @Override
    public Trial run(Path parent, int seconds) throws IOException, InterruptedException {
        Path folder = BenchFolder.begin(parent);
        String settings;
        Map<Step, Measured> steps;
        Double syncs;
        long peakMebibytes;
        long commandBytes;
        long writtenBytes;
        try {
            try (Cluster cluster = Cluster.start(library.command(heapMebibytes), Cluster.NODES, folder)) {
                Load first = Load.closed(1_024, Load.SMALL, seconds);
                Measured cold = cluster.measure(first);
                cluster.warmUp(warmUpSeconds - seconds);
                settings = cluster.settings();
                steps = measure(cluster, seconds);
                steps.put(new Step(Section.COLD, first.clients(), Load.SMALL), cold);
                Processes processes = cluster.processes();
                peakMebibytes = processes.peakMebibytes();
                syncs = processes.syncsPerCommand(
                        folder.resolve("syncs"), () -> cluster.run(Load.closed(1, Load.SMALL, 1)));
                commandBytes = cluster.commandBytes();
                cluster.requireEqualNodes();
                writtenBytes = processes.writtenBytes();
            }
            return new Trial(
                    settings, steps, syncs, peakMebibytes, commandBytes, BenchFolder.bytes(folder), writtenBytes);
        } finally {
            BenchFolder.end(folder);
        }
    }

    private Map<Step, Measured> measure(Cluster cluster, int seconds) throws IOException, InterruptedException {
        Map<Step, Measured> steps = new LinkedHashMap<>();
        List<Load> closed = List.of(
                Load.closed(1, Load.SMALL, seconds),
                Load.closed(64, Load.SMALL, seconds),
                Load.closed(1_024, Load.SMALL, seconds),
                Load.closed(256, LARGE, seconds));
        double peak = 0;
        for (Load load : closed) {
            Measured measured = cluster.measure(load);
            steps.put(new Step(Section.CLOSED_LOOP, load.clients(), load.bytes()), measured);
            if (load.bytes() == Load.SMALL) {
                peak = Math.max(peak, measured.result().perSecond());
            }
        }
        if (!openLoops) {
            return steps;
        }
        for (int percent : List.of(25, 50, 75, 90)) {
            Load load = new Load(
                    Load.OPEN_LOOP_CLIENTS, Load.SMALL, (seconds + 1) / 2, Math.max(1, (long) (peak * percent / 100)));
            steps.put(new Step(Section.OPEN_LOOP, percent), cluster.measure(load));
        }
        return steps;
    }
}
