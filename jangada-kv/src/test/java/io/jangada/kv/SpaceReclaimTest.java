package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.PutRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class SpaceReclaimTest {
    private static final int VALUES = 100;
    private static final int VALUE_BYTES = 50_000;

    @Test
    @Timeout(60)
    void spaceThatAReaderKeepsIsFreedAfterItsEnd(@TempDir Path folder) throws IOException {
        try (KeyValueStore store = KeyValueStore.onDisk(folder)) {
            store.format().usePeriods();
            Random random = new Random(1);
            for (int i = 0; i < VALUES; i++) {
                byte[] value = new byte[VALUE_BYTES];
                random.nextBytes(value);
                apply(store, new PutRequest(Bytes.of("key"), Bytes.wrap(value), 0, false, false, false));
            }
            store.flush();
            apply(store, Requests.put("key", "small"));
            CompletableFuture<Long> freed = new CompletableFuture<>();
            try (BackupState reader = store.backup()) {
                apply(store, new CompactRequest(reader.revision(), true));
                assertThat(store.reclaimSpace().join()).isTrue();
                assertThat(store.sizeBytes()).isGreaterThan((long) VALUES * VALUE_BYTES / 2);
                store.whenSpaceIsReclaimed(() -> freed.complete(store.sizeBytes()));
            }
            assertThat(freed.join()).isLessThan(2L * VALUE_BYTES);
        }
    }

    private static void apply(KeyValueStore store, KvRequest request) {
        long index = store.lastApplied() + 1;
        store.apply(index, 1, KvCommands.encode(request));
        store.batchApplied(index);
    }
}
