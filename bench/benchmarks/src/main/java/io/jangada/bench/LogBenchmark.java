package io.jangada.bench;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Writes batches of entries of 256 bytes alternately to the log and to a plain file, with a sync after each batch. */
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class LogBenchmark {
    static final int ENTRY_BYTES = 256;

    /** The size of an entry in the log file without its payload ({@code docs/internals/formats/log.md}). */
    private static final int ENTRY_HEADER_BYTES = 21;

    /** The size of a record without its entries. A record holds up to 64 KiB of entries. */
    private static final int RECORD_HEADER_BYTES = 144;

    private static final int RECORD_BYTES = 64 << 10;

    /** The number of entries in a batch. */
    @State(Scope.Thread)
    public static class Batch {
        @Param({"1", "64", "1024"})
        int size;

        /** Returns the number of bytes that the log writes for a batch, or slightly less. */
        int fileBytes() {
            int body = size * (ENTRY_BYTES + ENTRY_HEADER_BYTES);
            return body + (body / RECORD_BYTES + 1) * RECORD_HEADER_BYTES;
        }
    }

    /** A log that is never compacted, so every segment is a new file. */
    @State(Scope.Thread)
    public static class Growing extends MeasuredLog {
        @Setup(Level.Invocation)
        public void prepare(Batch batch) {
            prepare(batch.size, false);
        }
    }

    /** A log that is compacted, so it can reuse the files of old segments. */
    @State(Scope.Thread)
    public static class Compacted extends MeasuredLog {
        @Setup(Level.Invocation)
        public void prepare(Batch batch) {
            prepare(batch.size, true);
        }
    }

    @Benchmark
    public void fresh(Batch batch, BareFile file, Growing log, WriteTimes turns) throws IOException {
        inTurns(batch, file, log, turns);
    }

    @Benchmark
    public void recycled(Batch batch, BareFile file, Compacted log, WriteTimes turns) throws IOException {
        inTurns(batch, file, log, turns);
    }

    private static void inTurns(Batch batch, BareFile file, MeasuredLog log, WriteTimes turns) throws IOException {
        long begin = System.nanoTime();
        file.write(batch.fileBytes());
        long between = System.nanoTime();
        log.append();
        turns.took(between - begin, System.nanoTime() - between);
    }
}
