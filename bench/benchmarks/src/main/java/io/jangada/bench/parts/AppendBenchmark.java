package io.jangada.bench.parts;

import io.jangada.bench.MeasuredLog;
import java.io.IOException;
import org.openjdk.jmh.annotations.Benchmark;

/** Creates a batch of entries, appends it to a log on disk, and syncs the log. */
public class AppendBenchmark extends PartBenchmark {
    @Benchmark
    public void append(MeasuredLog log) throws IOException {
        log.prepare(BATCH, true);
        log.append();
    }
}
