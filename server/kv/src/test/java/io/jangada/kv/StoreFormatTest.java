package io.jangada.kv;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.RocksEngine;
import io.jangada.kv.engine.Snapshot;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.RangeRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the conversion of a stored folder, to which the first release has applied 40 commands. */
class StoreFormatTest {
    private static final int STORED = 40;

    private final Path folder;

    StoreFormatTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        Path database = Files.createDirectory(folder.resolve("db-00000001"));
        try (DirectoryStream<Path> files = Files.newDirectoryStream(Path.of("src/test/resources/store-v1"))) {
            for (Path file : files) {
                Files.copy(file, database.resolve(file.getFileName()));
            }
        }
    }

    @Test
    void aConvertedStoreHasSnapshotsOfFiles() throws IOException {
        try (KeyValueStore store = KeyValueStore.onDisk(folder);
                var snapshot = store.snapshot().orElseThrow()) {
            assertThat(snapshot.files()).isNotEmpty();
        }
        assertThat(record(0).getInt(4)).isEqualTo(5);
    }

    @Test
    void allRevisionsStayReadableUntilTheyAreCompacted() throws IOException {
        try (KeyValueStore store = KeyValueStore.onDisk(folder)) {
            assertThat(store.lastApplied()).isEqualTo(STORED);
            applyUpTo(store, 70);
        }
        try (KeyValueStore store = KeyValueStore.onDisk(folder);
                KeyValueStore twin = KeyValueStore.inMemory()) {
            applyUpTo(store, 100);
            applyUpTo(twin, 100);
            for (long revision = 1; revision <= twin.revision(); revision++) {
                RangeRequest all = Requests.rangeAt(revision, "k", "l");
                assertThat(store.range(all)).isEqualTo(twin.range(all));
            }
            assertThat(SnapshotTest.snapshot(store)).isEqualTo(SnapshotTest.snapshot(twin));
            apply(store, new CompactRequest(store.revision(), true));
            store.physicalCompaction(store.revision()).join();
        }
        try (Engine engine = RocksEngine.open(folder);
                Snapshot state = engine.snapshot();
                Cursor values = state.scan(new byte[] {0x51}, new byte[] {0x52})) {
            int count = 0;
            while (values.next()) {
                count++;
            }
            assertThat(count).as("one value for each key that is not deleted").isEqualTo(6);
        }
    }

    private ByteBuffer record(int key) throws IOException {
        try (Engine engine = RocksEngine.open(folder);
                Snapshot state = engine.snapshot()) {
            return ByteBuffer.wrap(requireNonNull(state.get(new byte[] {(byte) key})));
        }
    }

    private static void applyUpTo(KeyValueStore store, long last) {
        for (long index = store.lastApplied() + 1; index <= last; index++) {
            String key = "k" + index % 7;
            apply(store, index % 10 == 0 ? Requests.delete(key) : Requests.put(key, "v" + index));
        }
    }

    private static void apply(KeyValueStore store, KvRequest request) {
        long index = store.lastApplied() + 1;
        store.apply(index, 1, KvCommands.encode(request));
        store.batchApplied(index);
    }
}
