package io.jangada.bench.parts;

import io.jangada.api.GroupId;
import io.jangada.bench.BenchFolder;
import io.jangada.rocksdb.RocksStateMachine;
import io.jangada.rocksdb.RocksStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.TearDown;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** Adds 1 to random counters in RocksDB: with {@link RocksStore}, and with the same steps written by hand. */
public class RocksBenchmark extends PartBenchmark {
    private static final int COUNTERS = 100_000;
    private static final byte[] POSITION = {0};

    private final SplittableRandom random = new SplittableRandom(1);
    private final Path folder;
    private final RocksStore store;
    private final RocksStateMachine<byte[]> machine;
    private final Options options;
    private final WriteOptions unlogged;
    private final RocksDB db;
    private long index;

    public RocksBenchmark() {
        try {
            folder = BenchFolder.begin(Path.of("target"));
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

    private static byte[] plusOne(byte @Nullable [] value) {
        return bytes(value == null ? 1 : ByteBuffer.wrap(value).getLong() + 1);
    }

    private static byte[] bytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    @Benchmark
    public void library() {
        for (int i = 0; i < BATCH; i++) {
            machine.apply(++index, 1, bytes(random.nextInt(COUNTERS)));
        }
        machine.batchApplied(index, 1);
    }

    @Benchmark
    public void byHand() throws RocksDBException {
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

    @TearDown
    public void close() throws IOException {
        db.close();
        unlogged.close();
        options.close();
        store.close();
        BenchFolder.end(folder);
    }
}
