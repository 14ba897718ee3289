package io.jangada.server.etcdfile;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.BackupState;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.RangeScan;
import io.jangada.kv.model.TxnRequest;
import io.jangada.kv.mvcc.RevisionScan;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreExportTest {
    private static final long LEASE = -7;

    private final Random random = new Random(1);
    private final AtomicLong mostHeapBytes = new AtomicLong();
    private final Path folder;
    private long index;

    StoreExportTest(@TempDir Path folder) {
        this.folder = folder;
    }

    private void apply(KeyValueStore store, KvRequest request) {
        store.apply(++index, 1, KvCommands.encode(request));
        store.batchApplied(index, 1);
    }

    private PutRequest put(String key, int valueBytes, long lease) {
        byte[] value = new byte[valueBytes];
        random.nextBytes(value);
        return new PutRequest(Bytes.of(key), Bytes.wrap(value), lease, false, false, false);
    }

    private KvRequest change() {
        String key = "k" + random.nextInt(20);
        int[] sizes = {0, 1, 127, 128, 2_000, 4_096, 70_000};
        return random.nextInt(4) == 0
                ? new DeleteRangeRequest(Bytes.of(key), Bytes.of(key + "5"), false)
                : put(key, sizes[random.nextInt(sizes.length)], random.nextBoolean() ? 0 : LEASE);
    }

    private void change(KeyValueStore store, int count) {
        for (int i = 0; i < count; i++) {
            List<KvRequest> steps =
                    Stream.generate(this::change).limit(1 + random.nextInt(4)).toList();
            apply(store, new TxnRequest(List.of(), steps, List.of()));
        }
    }

    /** The folder for temporary files does not exist, so the export fails if it writes one. */
    private Path export(RevisionScan state) throws IOException {
        Path file = folder.resolve("direct");
        try (state;
                OutputStream out = Files.newOutputStream(file)) {
            StoreExport.write(state, new Scratch.Place(folder.resolve("absent"), 0), out, this::charge);
        }
        return file;
    }

    private void charge(long bytes) {
        mostHeapBytes.accumulateAndGet(bytes, Math::max);
    }

    private Path convert(KeyValueStore store) throws IOException {
        Path file = folder.resolve("converted");
        try (BackupState state = store.backup();
                EtcdExport export = new EtcdExport(new Scratch.Place(folder, 0), Map.of());
                OutputStream out = Files.newOutputStream(file)) {
            state.forEachRecord(export);
            export.write(state.appliedIndex(), state.revision(), state.compactRevision(), out, Progress.NONE);
        }
        return file;
    }

    private List<String> recordsOf(Path file) throws IOException {
        List<String> records = new ArrayList<>();
        try (FileChannel channel = FileChannel.open(file);
                EtcdImport source = EtcdImport.open(channel, "db", new Scratch.Place(folder, 0), Progress.NONE)) {
            source.writeState(
                    OutputStream.nullOutputStream(),
                    (key, value) -> records.add(HexFormat.of().formatHex(key) + " " + Arrays.hashCode(value)));
        }
        return records;
    }

    private void assertSameAsConversion(KeyValueStore store) throws IOException {
        Path converted = convert(store);
        Path direct = export(store.backupByRevision(this::charge));
        assertThat(recordsOf(direct)).isEqualTo(recordsOf(converted));
        // The import skips compacted versions, so only the size shows them. Their order can change the padding.
        assertThat(Files.size(direct)).isLessThan(Files.size(converted) * 11 / 10);
    }

    @Test
    void theFileHasTheStateAfterCompactionsAndRestores() throws IOException {
        try (KeyValueStore store = KeyValueStore.onDisk(folder.resolve("store"))) {
            assertSameAsConversion(store);
            apply(store, new LeaseGrantRequest(LEASE, 60));
            apply(store, new AuthRequest.AddRole("reader"));
            apply(store, new AuthRequest.AddUser("guest", ""));
            for (int round = 0; round < 4; round++) {
                change(store, 40);
                assertSameAsConversion(store);
                // This reader keeps the compacted versions in the engine.
                try (RangeScan _ = store.scan(RangeRequest.of(Bytes.of("k"), Bytes.of("l")))) {
                    apply(store, new CompactRequest(store.revision() - round, false));
                    assertSameAsConversion(store);
                }
                if (round % 2 == 1) {
                    ByteArrayOutputStream stream = new ByteArrayOutputStream();
                    try (BackupState state = store.backup()) {
                        state.writeTo(stream);
                    }
                    store.restore(index, 1, new ByteArrayInputStream(stream.toByteArray()));
                    assertSameAsConversion(store);
                }
            }
        }
    }

    @Test
    void anOpenScanKeepsItsStateAndDelaysNoCompaction() throws Exception {
        try (KeyValueStore store = KeyValueStore.onDisk(folder.resolve("store"))) {
            apply(store, new LeaseGrantRequest(LEASE, 60));
            change(store, 40);
            apply(store, new CompactRequest(store.revision() - 5, false));
            List<String> expected = recordsOf(convert(store));
            RevisionScan state = store.backupByRevision(this::charge);
            change(store, 40);
            apply(store, new CompactRequest(store.revision(), false));
            store.physicalCompaction(store.revision()).get();
            assertThat(recordsOf(export(state))).isEqualTo(expected);
        }
    }

    @Test
    void valuesOfOnePageNeedLittlePaddingAndNoTemporaryFile() throws IOException {
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            for (int i = 0; i < 1_000; i++) {
                apply(store, put("k" + i, 4_096, 0));
            }
            apply(store, new CompactRequest(store.revision(), false));
            assertThat(Files.size(export(store.backupByRevision(this::charge)))).isLessThan(1_000L * 4_096 * 11 / 10);
            assertThat(mostHeapBytes.get()).isBetween(4_096L, 16_000L);
        }
    }
}
