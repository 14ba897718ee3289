package io.jangada.kv.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.memory.ChunkPool;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests an engine whose buffers are written all the time. Each batch gives all keys the next number. */
class BufferedWritesTest {
    private static final int KEYS = 30;

    private final ChunkPool pool = new ChunkPool(16 << 10, 12);
    private final Path folder;

    BufferedWritesTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    @Timeout(120)
    void concurrentReadersSeeWholeBatchesInOrder() throws IOException {
        int batches = Boolean.getBoolean("jangada.long") ? 20_000 : 500;
        try (Engine engine = RocksEngine.open(folder, pool)) {
            engine.write(batch(0));
            AtomicInteger written = new AtomicInteger();
            CompletableFuture<?> writer = CompletableFuture.runAsync(() -> {
                for (int number = 1; number <= batches; number++) {
                    engine.write(batch(number));
                    written.set(number);
                }
            });
            try {
                while (!writer.isDone()) {
                    int least = written.get();
                    assertThat(numberOf(engine)).isGreaterThanOrEqualTo(least);
                }
            } finally {
                writer.join();
            }
            assertThat(numberOf(engine)).isEqualTo(batches);
        }
        assertThat(pool.availableBytes()).isEqualTo(pool.capacityBytes());
    }

    @Test
    void afterAFailedTableNoLaterBatchReachesTheDisk() throws IOException {
        Path obstacle = folder.resolve("db-00000001/incoming-0/obstacle");
        try (Engine engine = RocksEngine.open(folder, pool)) {
            engine.write(batch(1));
            engine.flush();
            Files.createDirectories(obstacle);
            engine.write(batch(2));
            assertThatThrownBy(engine::flush)
                    .isInstanceOf(EngineException.class)
                    .hasMessageContaining("cannot write");
            Files.delete(obstacle);
            assertThatThrownBy(() -> engine.write(batch(3))).isInstanceOf(EngineException.class);
            assertThatThrownBy(engine::flush).isInstanceOf(EngineException.class);
            assertThat(numberOf(engine)).isEqualTo(2);
        }
        try (Engine engine = RocksEngine.open(folder, pool)) {
            assertThat(numberOf(engine)).isEqualTo(1);
        }
    }

    /** RocksDB links a new table first, and removes its old name later. */
    @Test
    void aTableThatStillHasItsTemporaryNameIsNotOverwritten() throws IOException {
        Path database = folder.resolve("db-00000001");
        Path table = folder.resolve("table");
        try (Engine engine = RocksEngine.open(folder, pool)) {
            engine.write(batch(1));
            engine.flush();
        }
        try (DirectoryStream<Path> tables = Files.newDirectoryStream(database, "*.sst")) {
            Files.createLink(table, tables.iterator().next());
        }
        Files.createLink(database.resolve("incoming-0"), table);
        byte[] content = Files.readAllBytes(table);
        try (Engine engine = RocksEngine.open(folder, pool)) {
            engine.write(batch(2));
            engine.flush();
        }
        assertThat(table).hasBinaryContent(content);
    }

    private static Batch batch(int number) {
        Batch batch = new Batch();
        // Some values exceed a chunk, so that their batch goes directly to the database.
        int bytes = number % 97 == 96 ? 20_000 : 100;
        for (byte key = 0; key < KEYS; key++) {
            batch.put(
                    new byte[] {(byte) (key % 3), key},
                    ByteBuffer.allocate(bytes).putInt(number).array());
        }
        return batch;
    }

    private static int numberOf(Engine engine) {
        List<Integer> numbers = new ArrayList<>();
        try (Snapshot state = engine.snapshot();
                Cursor all = state.scan(new byte[0], new byte[] {3})) {
            while (all.next()) {
                assertThat(state.get(all.key())).isEqualTo(all.value());
                numbers.add(ByteBuffer.wrap(all.value()).getInt());
            }
        }
        assertThat(numbers).hasSize(KEYS).containsOnly(numbers.get(0));
        return numbers.get(0);
    }
}
