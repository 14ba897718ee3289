package io.jangada.kv.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.memory.ChunkPool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a snapshot that starts while the disk hangs: collecting its files waits, but the applying thread does not. */
class RocksCaptureTest {
    private static final byte[] KEY = {1};

    @Test
    @Timeout(120)
    void aSnapshotWaitsForTheDiskAndContainsNoLaterBatch(@TempDir Path folder) throws IOException {
        StoreFolder home = StoreFolder.open(folder);
        RocksLibrary.load(home);
        CompletableFuture<Boolean> disk = new CompletableFuture<>();
        try (RocksDatabase database = RocksDatabase.open(home, 1);
                BufferedWrites writes = new BufferedWrites(database, new ChunkPool(1_024, 12))) {
            Future<?> hanging = writes.flushAndRun(disk::join);
            writes.write(put((byte) 1));
            try (RocksCapture capture = new RocksCapture(database.db(), writes, home, 1)) {
                writes.write(put((byte) 2));
                assertThat(hanging).isNotDone();
                disk.complete(true);
                writes.flush();
                assertThat(capture.files()).anyMatch(file -> file.name().endsWith(".sst"));
                assertThat(capture.get(KEY)).containsExactly(1);
            }
        }
    }

    private static Batch put(byte value) {
        Batch batch = new Batch();
        batch.put(KEY, new byte[] {value});
        return batch;
    }
}
