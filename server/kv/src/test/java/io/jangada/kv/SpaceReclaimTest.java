package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.engine.EngineException;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeScan;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class SpaceReclaimTest {
    private static final int VALUES = 100;
    private static final int VALUE_BYTES = 50_000;

    @Test
    @Timeout(120)
    void spaceThatAReaderKeepsIsFreedAfterItsEnd(@TempDir Path folder) throws IOException {
        try (KeyValueStore store = KeyValueStore.onDisk(folder)) {
            Random random = new Random(1);
            for (int i = 0; i < VALUES; i++) {
                byte[] value = new byte[VALUE_BYTES];
                random.nextBytes(value);
                apply(store, new PutRequest(Bytes.of("key"), Bytes.wrap(value), 0, false, false, false));
            }
            store.flush();
            apply(store, Requests.put("key", "small"));
            CompletableFuture<Long> freed = new CompletableFuture<>();
            try (RangeScan reader = store.scan(Requests.get("key"))) {
                apply(store, new CompactRequest(reader.revision(), true));
                assertThat(store.reclaimSpace().join()).isTrue();
                assertThat(store.sizeBytes()).isGreaterThan((long) VALUES * VALUE_BYTES / 2);
                store.whenSpaceIsReclaimed(() -> freed.complete(store.sizeBytes()));
            }
            assertThat(freed.join()).isLessThan(2L * VALUE_BYTES);
        }
    }

    /** Snapshots link the old tables, so each needless copy takes space on a disk that is nearly full. */
    @Test
    void tablesWithoutDeletedDataAreNotRewritten(@TempDir Path folder) throws IOException {
        try (KeyValueStore store = KeyValueStore.onDisk(folder)) {
            for (String key : List.of("a", "b")) {
                byte[] value = new byte[key.equals("a") ? 300_000 : 600_000];
                new Random(1).nextBytes(value);
                apply(store, new PutRequest(Bytes.of(key), Bytes.wrap(value), 0, false, false, false));
                store.flush();
            }
            List<Path> kept = tablesAbove(folder, 600_000);
            apply(store, Requests.delete("a"));
            apply(store, new CompactRequest(store.revision(), true));
            assertThat(store.reclaimSpace().join()).isTrue();
            assertThat(store.sizeBytes()).isLessThan(700_000);
            assertThat(tablesAbove(folder, 600_000)).hasSize(1).isEqualTo(kept);
        }
    }

    @Test
    @Timeout(120)
    void damageInAFileThatIsEmptiedIsReported(@TempDir Path folder) throws IOException {
        try (KeyValueStore store = KeyValueStore.onDisk(folder)) {
            for (String key : List.of("a", "b")) {
                byte[] value = new byte[300_000];
                new Random(1).nextBytes(value);
                apply(store, new PutRequest(Bytes.of(key), Bytes.wrap(value), 0, false, false, false));
            }
            store.flush();
            try (RandomAccessFile values =
                    new RandomAccessFile(tablesAbove(folder, 600_000).get(0).toFile(), "rw")) {
                values.seek(400_000);
                values.writeLong(1);
            }
            CompletableFuture<EngineException> damage = new CompletableFuture<>();
            store.whenDamaged(damage::complete);
            apply(store, Requests.delete("a"));
            apply(store, new CompactRequest(store.revision(), true));
            assertThat(store.reclaimSpace().join()).isFalse();
            assertThat(damage.getNow(null)).hasMessageContaining("checksum mismatch");
        }
    }

    private static List<Path> tablesAbove(Path folder, long bytes) throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve("db-00000001"))) {
            return files.filter(file -> file.toFile().length() > bytes).toList();
        }
    }

    private static void apply(KeyValueStore store, KvRequest request) {
        long index = store.lastApplied() + 1;
        store.apply(index, 1, KvCommands.encode(request));
        store.batchApplied(index);
    }
}
