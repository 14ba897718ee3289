package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.StateSnapshot;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.PutRequest;
import io.jangada.verify.process.Mount;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fills the disk of a store just before a snapshot. */
@Tag("release")
final class SnapshotAfterFullDiskTest {
    @Test
    void aFailedSnapshotDoesNotEndLaterOnes(@TempDir Path folder) throws IOException {
        try (Mount disk = Mount.small(folder.resolve("disk"), 300);
                KeyValueStore store = KeyValueStore.onDisk(disk.folder().resolve("kv"))) {
            put(store);
            disk.leave(1 << 20);
            assertThat(takesSnapshot(store)).isFalse();
            disk.free();
            // RocksDB checks for space every five seconds, and reports its recovery to no caller.
            LockSupport.parkNanos(Duration.ofSeconds(20).toNanos());
            put(store);
            assertThat(takesSnapshot(store)).isTrue();
        }
    }

    private static void put(KeyValueStore store) {
        long index = store.lastApplied() + 1;
        byte[] value = new byte[8 << 20];
        new Random(index).nextBytes(value);
        store.apply(
                index, 1, KvCommands.encode(new PutRequest(Bytes.of("a"), Bytes.wrap(value), 0, false, false, false)));
        store.batchApplied(index, 1);
    }

    private static boolean takesSnapshot(KeyValueStore store) {
        try (StateSnapshot snapshot = store.snapshot().orElseThrow()) {
            return !snapshot.files().isEmpty();
        } catch (IOException e) {
            return false;
        }
    }
}
