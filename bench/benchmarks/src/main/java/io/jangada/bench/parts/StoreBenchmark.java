package io.jangada.bench.parts;

import io.jangada.bench.BenchFolder;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.PutRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Overwrites random keys of a store on disk, and compacts its history, which would otherwise fill the heap. The result
 * does not include background threads.
 */
public class StoreBenchmark extends PartBenchmark {
    private static final int KEYS = 100_000;

    private final SplittableRandom random = new SplittableRandom(1);
    private final Path folder;
    private final KeyValueStore store;
    private long index;

    public StoreBenchmark() {
        try {
            folder = BenchFolder.begin(Path.of("target"));
            store = KeyValueStore.onDisk(folder);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Benchmark
    public void apply() {
        byte[] value = new byte[BYTES];
        for (int i = 0; i < BATCH; i++) {
            random.nextBytes(value);
            Bytes key = Bytes.of("bench/" + random.nextInt(KEYS));
            store.apply(++index, 1, KvCommands.encode(new PutRequest(key, Bytes.wrap(value), 0, false, false, false)));
        }
        store.batchApplied(index, 1);
        if (store.revision() - store.compactRevision() >= KEYS) {
            store.apply(++index, 1, KvCommands.encode(new CompactRequest(store.revision(), false)));
            store.batchApplied(index, 1);
        }
    }

    @TearDown
    public void close() throws IOException {
        store.close();
        BenchFolder.end(folder);
    }
}
