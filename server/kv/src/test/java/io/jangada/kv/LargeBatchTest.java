package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.engine.Snapshot;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.TxnRequest;
import io.jangada.seeds.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests batches that are written to the engine in parts, because they change more than fits into memory. */
class LargeBatchTest {
    private static final int KEYS = 200;
    private static final int VALUE_BYTES = 1_000;
    private static final int SEEDS = Seeds.count(Boolean.getBoolean("jangada.long") ? 500 : 60);

    /** An engine in memory that wants small batches. It keeps the state after each write, as a crash would leave it. */
    private static final class SmallBatchEngine implements Engine {
        private final long limit;
        private final MemoryEngine memory = new MemoryEngine();
        private final List<Snapshot> states = new ArrayList<>();
        private long largestBatch;

        SmallBatchEngine(long limit) {
            this.limit = limit;
        }

        @Override
        public long maxBatchBytes() {
            return limit;
        }

        @Override
        public void write(Batch batch) {
            memory.write(batch);
            states.add(memory.snapshot());
            long bytes = 0;
            for (int i = 0; i < batch.size(); i++) {
                byte[] value = batch.valueAt(i);
                bytes += batch.keyAt(i).length + (value == null ? 0 : value.length);
            }
            largestBatch = Math.max(largestBatch, bytes);
        }

        @Override
        public String place() {
            return "a test";
        }

        @Override
        public Snapshot snapshot() {
            return memory.snapshot();
        }

        @Override
        public void flush() {}

        @Override
        public void reclaim(byte[] from, byte[] to) {}

        @Override
        public long sizeBytes() {
            return memory.sizeBytes();
        }

        @Override
        public long sizeInUseBytes() {
            return memory.sizeInUseBytes();
        }

        @Override
        public Engine replaceBy(Filling filling) throws IOException {
            return memory.replaceBy(filling);
        }

        @Override
        public void close() {}
    }

    @ParameterizedTest
    @ValueSource(strings = {"delete range", "transaction", "lease"})
    void aDeletionOfMuchDataNeedsLittleMemory(String kind) {
        SmallBatchEngine engine = new SmallBatchEngine(10 * VALUE_BYTES);
        try (KeyValueStore store = KeyValueStore.open(engine)) {
            apply(store, new LeaseGrantRequest(7, 60));
            Bytes value = Bytes.wrap(new byte[VALUE_BYTES]);
            for (int i = 0; i < KEYS; i++) {
                apply(store, new PutRequest(Bytes.of("key" + i), value, 7, false, false, false));
            }
            long revision = store.revision();
            DeleteRangeRequest all = new DeleteRangeRequest(Bytes.of("key"), Bytes.of("kez"), false);
            apply(
                    store,
                    switch (kind) {
                        case "transaction" -> new TxnRequest(List.of(), List.of(all), List.of());
                        case "lease" -> new LeaseRevokeRequest(7, LeaseRevokeRequest.ANY);
                        default -> all;
                    });
            assertThat(store.range(Requests.range("key", "kez")).kvs()).isEmpty();
            assertThat(store.revision()).isEqualTo(revision + 1);
            assertThat(store.range(Requests.rangeAt(revision, "key", "kez")).kvs())
                    .hasSize(KEYS)
                    .allMatch(kv -> kv.value().equals(value));
        }
        assertThat(engine.largestBatch).isLessThan(12 * VALUE_BYTES);
    }

    private static void apply(KeyValueStore store, KvRequest request) {
        long index = store.lastApplied() + 1;
        assertThat(store.apply(index, 1, KvCommands.encode(request))).isNotInstanceOf(KvResponse.Refused.class);
        store.batchApplied(index);
    }

    /** Opens each state that a crash can leave, and compares it with the state after the same number of commands. */
    @Test
    void aCrashLeavesTheStateOfTheAppliedIndex() {
        int reverted = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            SmallBatchEngine engine = new SmallBatchEngine(400);
            Map<Long, Long> hashes = run(seed, engine);
            for (Snapshot state : engine.states) {
                SmallBatchEngine copy = new SmallBatchEngine(400);
                copyTo(copy.memory, state);
                try (KeyValueStore store = KeyValueStore.open(copy)) {
                    assertThat(store.stateHash())
                            .as("seed %d, index %d", seed, store.lastApplied())
                            .isEqualTo(hashes.get(store.lastApplied()));
                    reverted += copy.states.isEmpty() ? 0 : 1;
                }
            }
        }
        assertThat(reverted).as("states with a part of a batch").isGreaterThan(SEEDS);
    }

    /** Applies random commands, and returns the hash after each of them as a store computes it that writes no parts. */
    private static Map<Long, Long> run(long seed, Engine engine) {
        Map<Long, Long> hashes = new HashMap<>();
        RandomRequests random = new RandomRequests(seed);
        try (KeyValueStore store = KeyValueStore.open(engine);
                KeyValueStore twin = KeyValueStore.inMemory()) {
            hashes.put(0L, twin.stateHash());
            for (long index = 1; index <= 60; index++) {
                byte[] command = KvCommands.encode(random.command(twin.revision()));
                assertThat(store.apply(index, 1, command))
                        .as("seed %d, index %d", seed, index)
                        .isEqualTo(twin.apply(index, 1, command));
                twin.batchApplied(index);
                hashes.put(index, twin.stateHash());
                if (random.nextInt(8) == 0) {
                    store.batchApplied(index);
                    assertThat(store.stateHash()).isEqualTo(twin.stateHash());
                }
            }
        }
        return hashes;
    }

    private static void copyTo(Engine engine, Snapshot state) {
        Batch everything = new Batch();
        try (Cursor records = state.scan(new byte[0], new byte[] {(byte) 0xFF})) {
            while (records.next()) {
                everything.put(records.key(), records.value());
            }
        }
        engine.write(everything);
    }
}
