package io.jangada.bench.group;

import io.jangada.bench.BenchFolder;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.Measured;
import io.jangada.bench.measure.Processes;
import io.jangada.bench.report.Table;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** The scenario that measures the store of one server at several sizes, in this process and without a log. */
final class StoreSweep {
    private static final int BATCH = 256;
    private static final int INITIAL_VALUE_BYTES = 16;
    private static final int PUTS_BETWEEN_COMPACTIONS = 100_000;

    /** The index may use 45 % of the heap. This covers a key and its share of the history. */
    private static final int HEAP_BYTES_PER_KEY = 3 * 200;

    private final SplittableRandom random = new SplittableRandom(1);
    private final int seconds;
    private long index;
    private int keys;
    private long overwrites;

    private StoreSweep(int seconds) {
        this.seconds = seconds;
    }

    static Table run(ScenarioSetup setup) throws IOException {
        StoreSweep sweep = new StoreSweep(setup.seconds());
        List<List<@Nullable Object>> rows = new ArrayList<>();
        int largest = (int) Math.min(setup.size(), Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_KEY);
        Path folder = BenchFolder.begin(setup.parent());
        try {
            for (int size : List.of(largest / 50, largest / 5, largest)) {
                rows.add(sweep.measure(folder, size));
            }
        } finally {
            BenchFolder.end(folder);
        }
        return new Table(
                "Store size",
                "One store without log and network is filled in key order with values of 16 bytes. One thread then"
                        + " reads random keys, and overwrites them with 256 bytes, with a compaction after 100,000"
                        + " puts. CPU time includes all threads. The restart opens the closed store and reads a key."
                        + " The heap of this process limits the number of keys.",
                List.of(
                        "keys",
                        "reads per second",
                        "CPU s per 100,000 reads",
                        "puts per second",
                        "CPU s per 100,000 puts",
                        "restart s",
                        "disk MiB"),
                rows);
    }

    private List<@Nullable Object> measure(Path folder, int size) throws IOException {
        List<@Nullable Object> row = new ArrayList<>(List.of(size));
        try (KeyValueStore store = KeyValueStore.onDisk(folder)) {
            while (keys < size) {
                put(store, keys++, INITIAL_VALUE_BYTES);
            }
            store.batchApplied(index, 1);
            store.flush();
            row.addAll(rateAndCpu(number -> read(store, number)));
            row.addAll(rateAndCpu(number -> overwrite(store, number)));
            store.batchApplied(index, 1);
        }
        long begin = System.nanoTime();
        try (KeyValueStore store = KeyValueStore.onDisk(folder)) {
            read(store, keys - 1);
            row.add((System.nanoTime() - begin) / 1e9);
        }
        row.add(BenchFolder.bytes(folder) / (double) (1 << 20));
        return row;
    }

    private List<Double> rateAndCpu(IntConsumer operation) {
        // The first run warms up the code and the caches.
        repeat(operation);
        Duration before = Processes.current().cpuTime();
        long begin = System.nanoTime();
        long count = repeat(operation);
        return List.of(
                count * 1e9 / (System.nanoTime() - begin),
                Measured.secondsPer100000(Processes.current().cpuTime().minus(before), count));
    }

    private long repeat(IntConsumer operation) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        long count = 0;
        for (; System.nanoTime() < end; count++) {
            operation.accept(random.nextInt(keys));
        }
        return count;
    }

    private void overwrite(KeyValueStore store, int number) {
        put(store, number, Load.SMALL);
        if (++overwrites % PUTS_BETWEEN_COMPACTIONS == 0) {
            store.batchApplied(index, 1);
            KvResponse response =
                    store.apply(++index, 1, KvCommands.encode(new CompactRequest(store.revision(), false)));
            if (!(response instanceof KvResponse.Compact)) {
                throw new IllegalStateException("a compaction has failed: " + response);
            }
        }
    }

    private void put(KeyValueStore store, int number, int bytes) {
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        KvResponse response = store.apply(
                ++index, 1, KvCommands.encode(new PutRequest(key(number), Bytes.wrap(value), 0, false, false, false)));
        if (!(response instanceof KvResponse.Put)) {
            throw new IllegalStateException("a put has failed: " + response);
        }
        if (index % BATCH == 0) {
            store.batchApplied(index, 1);
        }
    }

    private static void read(KeyValueStore store, int number) {
        if (store.range(RangeRequest.of(key(number), Bytes.EMPTY)).count() != 1) {
            throw new IllegalStateException("the store has lost key " + number);
        }
    }

    /** All keys have the same length, so their order is that of the numbers. */
    private static Bytes key(int number) {
        return Bytes.of("bench/" + (1_000_000_000L + number));
    }
}
