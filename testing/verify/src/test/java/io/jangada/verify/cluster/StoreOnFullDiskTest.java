package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.PutRequest;
import io.jangada.verify.process.Mount;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Applies commands to a real store while another program fills its disk. */
@Timeout(300)
@Tag("process")
final class StoreOnFullDiskTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);
    /** More mebibytes than the memory tables take. */
    private static final int VALUES = 48;

    @Test
    void commandsWaitForSpaceUntilTheStoreIsClosed(@TempDir Path folder) throws IOException {
        try (Mount disk = Mount.small(folder.resolve("disk"), 400)) {
            KeyValueStore store = KeyValueStore.onDisk(disk.folder().resolve("kv"));
            FutureTask<?> first = putUntilWait(store, disk);
            disk.free();
            assertThat(first).succeedsWithin(LIMIT);
            store.flush();

            FutureTask<?> second = putUntilWait(store, disk);
            // RocksDB can report the failed flush once more.
            Throwable _ = catchThrowable(store::close);
            assertThat(second).failsWithin(LIMIT);
            disk.free();
            try (KeyValueStore reopened = KeyValueStore.onDisk(disk.folder().resolve("kv"))) {
                assertThat(reopened.keyCount()).isGreaterThanOrEqualTo(VALUES).isEqualTo(reopened.lastApplied());
            }
        }
    }

    private static FutureTask<?> putUntilWait(KeyValueStore store, Mount disk) {
        disk.fill();
        FutureTask<?> puts = new FutureTask<>(() -> put(store), null);
        Thread thread = Thread.ofPlatform().daemon().start(puts);
        Waiting.until(
                "the wait for space",
                LIMIT,
                () -> puts.isDone() || Arrays.toString(thread.getStackTrace()).matches(".*parkNanos.*DiskWait.*"),
                () -> "");
        assertThat(puts).isNotDone();
        return puts;
    }

    private static void put(KeyValueStore store) {
        byte[] value = new byte[1 << 20];
        new Random(1).nextBytes(value);
        for (int count = 0; count < VALUES; count++) {
            long index = store.lastApplied() + 1;
            PutRequest put = new PutRequest(Bytes.of("key " + index), Bytes.wrap(value), 0, false, false, false);
            store.apply(index, 1, KvCommands.encode(put));
            store.batchApplied(index, 1);
        }
    }
}
