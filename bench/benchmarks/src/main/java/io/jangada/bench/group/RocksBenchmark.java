package io.jangada.bench.group;

import io.jangada.api.GroupId;
import io.jangada.bench.run.Contender;
import io.jangada.bench.run.Figures;
import io.jangada.bench.run.Settings;
import io.jangada.rocksdb.RocksStateMachine;
import io.jangada.rocksdb.RocksStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** Adds 1 to random counters in RocksDB: with {@link RocksStore}, and with the same steps written by hand. */
public final class RocksBenchmark {
    private static final int BATCH = 64;
    private static final int COUNTERS = 100_000;
    private static final byte[] POSITION = {0};

    private final SplittableRandom random = new SplittableRandom(1);
    private final RocksStore store;
    private final RocksStateMachine<byte[]> machine;
    private final Options options;
    private final WriteOptions unlogged;
    private final RocksDB db;
    private long index;

    private RocksBenchmark(Path folder) {
        try {
            store = RocksStore.open(folder.resolve("library"));
            machine = store.open(GroupId.FIRST, (key, data) -> {
                byte[] value = plusOne(data.get(key));
                data.put(key, value);
                return value;
            });
            options = new Options()
                    .setCreateIfMissing(true)
                    .setWriteBufferSize(32 << 20)
                    .setTableFormatConfig(new BlockBasedTableConfig().setFilterPolicy(new BloomFilter(10)));
            unlogged = new WriteOptions().setDisableWAL(true);
            db = RocksDB.open(options, folder.resolve("by-hand").toString());
        } catch (IOException | RocksDBException e) {
            throw new IllegalStateException("Cannot open the databases", e);
        }
    }

    public static void run(Contender system, Settings settings, Figures figures) throws IOException {
        RocksBenchmark counters = new RocksBenchmark(settings.folder());
        try {
            counters.alternate(settings.warmUp(), (_, _, _, _) -> {});
            counters.alternate(settings.time(), figures);
        } catch (RocksDBException e) {
            throw new IOException("Cannot write to RocksDB: " + e.getMessage(), e);
        } finally {
            counters.close();
        }
    }

    /** Applies batches in both ways in turn, so that a change of the machine's speed affects both. */
    private void alternate(Duration time, Figures figures) throws RocksDBException {
        long begin = System.nanoTime();
        long libraryNanos = 0;
        long commands = 0;
        for (long now = begin; now - begin < time.toNanos(); now = System.nanoTime()) {
            library();
            libraryNanos += System.nanoTime() - now;
            byHand();
            commands += BATCH;
        }
        figures.lower("with jangada-rocksdb", "µs", libraryNanos / 1e3 / commands);
        figures.lower("written by hand", "µs", (System.nanoTime() - begin - libraryNanos) / 1e3 / commands);
    }

    private static byte[] plusOne(byte @Nullable [] value) {
        return bytes(value == null ? 1 : ByteBuffer.wrap(value).getLong() + 1);
    }

    private static byte[] bytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    private void library() {
        for (int i = 0; i < BATCH; i++) {
            machine.apply(++index, 1, bytes(random.nextInt(COUNTERS)));
        }
        machine.batchApplied(index, 1);
    }

    private void byHand() throws RocksDBException {
        Map<ByteBuffer, byte[]> changed = new HashMap<>();
        try (WriteBatch batch = new WriteBatch()) {
            for (int i = 0; i < BATCH; i++) {
                byte[] key = bytes(random.nextInt(COUNTERS));
                byte[] known = changed.get(ByteBuffer.wrap(key));
                byte[] value = plusOne(known != null ? known : db.get(key));
                changed.put(ByteBuffer.wrap(key), value);
                batch.put(key, value);
            }
            index += BATCH;
            batch.put(POSITION, bytes(index));
            db.write(unlogged, batch);
        }
    }

    private void close() throws IOException {
        db.close();
        unlogged.close();
        options.close();
        store.close();
    }
}
