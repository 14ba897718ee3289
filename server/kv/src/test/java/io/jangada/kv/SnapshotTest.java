package io.jangada.kv;

import static io.jangada.kv.Requests.END;
import static io.jangada.kv.Requests.get;
import static io.jangada.kv.Requests.put;
import static io.jangada.kv.Requests.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.StateSnapshot;
import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.model.CompactRequest;
import io.jangada.seeds.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HexFormat;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests snapshots of the store: a restore reproduces the state, all nodes write the same bytes, and a failed restore
 * changes nothing.
 */
class SnapshotTest {
    private static final int REQUESTS = 200;
    private static final int SEEDS = Seeds.count(Boolean.getBoolean("jangada.long") ? 300 : 100);

    @Test
    void randomStatesAreRestoredAndContinueAlike() throws IOException {
        for (long seed = 0; seed < SEEDS; seed++) {
            try (KeyValueStore store = KeyValueStore.inMemory();
                    KeyValueStore other = KeyValueStore.inMemory()) {
                check(seed, store, other);
            }
        }
    }

    @Test
    void randomStatesAreRestoredOnDisk(@TempDir Path folder) throws IOException {
        for (long seed = 1_000; seed < 1_000 + Math.max(1, SEEDS / 20); seed++) {
            Path place = folder.resolve("seed-" + seed);
            long hash;
            try (KeyValueStore store = KeyValueStore.onDisk(folder.resolve("from-" + seed));
                    KeyValueStore other = KeyValueStore.onDisk(place)) {
                apply(other, new RandomRequests(seed + 5), 1, 20);
                check(seed, store, other);
                hash = other.stateHash();
            }
            try (KeyValueStore again = KeyValueStore.onDisk(place)) {
                assertThat(again.stateHash()).isEqualTo(hash);
                assertThat(again.lastApplied()).isEqualTo(2L * REQUESTS);
            }
            assertThat(names(place)).containsExactly("db-00000002");
        }
    }

    private static void check(long seed, KeyValueStore store, KeyValueStore other) throws IOException {
        RandomRequests random = new RandomRequests(seed);
        apply(store, random, 1, REQUESTS);
        byte[] snapshot = snapshot(store);
        other.restore(REQUESTS, 3, new ByteArrayInputStream(snapshot));
        assertSame(seed, store, other);
        assertThat(snapshot(other)).as("seed %d", seed).isEqualTo(snapshot);
        RandomRequests twin = new RandomRequests(seed + 7);
        apply(store, new RandomRequests(seed + 7), REQUESTS + 1, 2 * REQUESTS);
        apply(other, twin, REQUESTS + 1, 2 * REQUESTS);
        assertSame(seed, store, other);
    }

    private static void assertSame(long seed, KeyValueStore store, KeyValueStore other) {
        assertThat(other.stateHash()).as("seed %d", seed).isEqualTo(store.stateHash());
        assertThat(other.lastApplied()).isEqualTo(store.lastApplied());
        assertThat(other.revision()).isEqualTo(store.revision());
        assertThat(other.compactRevision()).isEqualTo(store.compactRevision());
    }

    private static void apply(KeyValueStore store, RandomRequests random, long from, long to) {
        for (long index = from; index <= to; index++) {
            store.apply(index, 1 + index / 100, KvCommands.encode(random.command(store.revision())));
            store.batchApplied(index);
        }
    }

    @Test
    void theProgressOfARemovalDoesNotChangeTheSnapshot() throws IOException {
        Deque<Runnable> never = new ArrayDeque<>();
        try (KeyValueStore lazy = KeyValueStore.open(
                        new MemoryEngine(),
                        new StoreThreads(never::add, Runnable::run, () -> {}, false),
                        System::nanoTime);
                KeyValueStore tidy = KeyValueStore.inMemory()) {
            for (KeyValueStore store : new KeyValueStore[] {lazy, tidy}) {
                for (long index = 1; index <= 3_000; index++) {
                    store.apply(index, 1, KvCommands.encode(put("k" + index % 7, "v" + index)));
                }
                store.apply(3_001, 1, KvCommands.encode(new CompactRequest(2_950, false)));
                store.batchApplied(3_001);
            }
            assertThat(snapshot(lazy)).isEqualTo(snapshot(tidy)).hasSizeLessThan(8_000);
        }
    }

    @Test
    void aBackupIsTheSameBytesAndCanBeDescribedWithoutAStore() throws IOException {
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            apply(store, new RandomRequests(5), 1, 2_000);
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            StateSummary summary;
            try (BackupState state = store.backup()) {
                store.apply(2_001, 30, KvCommands.encode(put("later", "1")));
                store.batchApplied(2_001);
                state.writeTo(out);
                summary = StateSummary.read(new ByteArrayInputStream(out.toByteArray()));
                assertThat(summary.appliedIndex()).isEqualTo(state.appliedIndex());
                assertThat(summary.appliedTerm()).isEqualTo(state.appliedTerm());
                assertThat(summary.revision()).isEqualTo(state.revision()).isEqualTo(store.revision() - 1);
            }
            try (KeyValueStore other = KeyValueStore.inMemory()) {
                other.restore(2_000, 21, new ByteArrayInputStream(out.toByteArray()));
                assertThat(snapshot(other)).isEqualTo(out.toByteArray());
                assertThat(other.range(range(END, END)).count()).isEqualTo(summary.keys());
            }
        }
    }

    @Test
    void aSnapshotHasTheStateOfItsMoment() throws IOException {
        try (KeyValueStore store = KeyValueStore.inMemory();
                KeyValueStore other = KeyValueStore.inMemory()) {
            store.apply(1, 1, KvCommands.encode(put("a", "1")));
            store.batchApplied(4);
            long hash = store.stateHash();
            StateSnapshot held = store.snapshot().orElseThrow();
            assertThat(held.isFrozen()).isTrue();
            store.apply(5, 1, KvCommands.encode(put("a", "2")));
            store.batchApplied(5);
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try (held) {
                held.writeTo(out);
            }
            other.restore(4, 1, new ByteArrayInputStream(out.toByteArray()));
            assertThat(other.stateHash()).isEqualTo(hash);
            assertThat(other.lastApplied()).isEqualTo(4);
            assertThatThrownBy(() -> other.apply(4, 1, KvCommands.encode(put("b", "1"))))
                    .hasMessageContaining("was applied before");
        }
    }

    @Test
    void aSnapshotCutAnywhereLeavesTheOldState(@TempDir Path folder) throws IOException {
        byte[] snapshot;
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            for (long index = 1; index <= 4; index++) {
                store.apply(index, 1, KvCommands.encode(put("key-" + index % 2, "v" + index)));
                store.batchApplied(index);
            }
            snapshot = snapshot(store);
        }
        for (int length = 0; length < snapshot.length; length++) {
            byte[] cut = Arrays.copyOf(snapshot, length);
            KeyValueStore store = KeyValueStore.inMemory();
            assertThatThrownBy(() -> store.restore(9, 1, new ByteArrayInputStream(cut)))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("it ends too early");
            store.close();
        }
        byte[] half = Arrays.copyOf(snapshot, snapshot.length / 2);
        long hash;
        try (KeyValueStore store = KeyValueStore.onDisk(folder)) {
            store.apply(1, 1, KvCommands.encode(put("old", "state")));
            store.batchApplied(1);
            store.flush();
            hash = store.stateHash();
            assertThatThrownBy(() -> store.restore(9, 1, new ByteArrayInputStream(half)))
                    .isInstanceOf(IOException.class);
            assertThatThrownBy(() -> store.batchApplied(2))
                    .hasMessageContaining("has failed and accepts no more commands");
            assertThat(store.range(get("old")).count()).isEqualTo(1);
        }
        try (KeyValueStore store = KeyValueStore.onDisk(folder)) {
            assertThat(store.stateHash()).isEqualTo(hash);
            assertThat(store.lastApplied()).isEqualTo(1);
        }
        assertThat(names(folder)).containsExactly("db-00000001");
    }

    @Test
    void aBackupOfALongerLogCanFollowARejectedOne() throws IOException {
        try (KeyValueStore source = KeyValueStore.inMemory();
                KeyValueStore store = KeyValueStore.inMemory()) {
            source.apply(7, 1, KvCommands.encode(put("a", "1")));
            source.batchApplied(7);
            assertThatThrownBy(() -> store.restore(2, 1, new ByteArrayInputStream(new byte[100])))
                    .isInstanceOf(IOException.class);

            store.restore(3, 1, new ByteArrayInputStream(snapshot(source)));

            assertThat(store.lastApplied()).isEqualTo(3);
            assertThat(store.apply(4, 1, KvCommands.encode(put("b", "2"))).revision())
                    .isEqualTo(3);
        }
    }

    @Test
    void anInvalidSnapshotIsRejected() throws IOException {
        byte[] snapshot;
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            store.apply(7, 1, KvCommands.encode(put("a", "1")));
            store.batchApplied(7);
            snapshot = snapshot(store);
        }
        assertRefused(changed(snapshot, 0, 'X'), 7, "does not start with the marker");
        assertRefused(changed(snapshot, 7, 9), 7, "format version 9, but this program reads only versions up to 5");
        assertRefused(changed(snapshot, 42, 'x'), 7, "out of order or of an unknown type");
        assertRefused(changed(snapshot, snapshot.length - 1, 99), 7, "it contains 2 records, but should have 99");
        assertRefused(Arrays.copyOf(snapshot, snapshot.length + 1), 7, "more data follows its end");
    }

    /** A backup that passes its check must be restorable. */
    @Test
    void aCheckRejectsAnEventWithoutItsVersion() throws IOException {
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            store.apply(1, 1, KvCommands.encode(Requests.put("z", "1")));
            store.batchApplied(1);
            byte[] intact = snapshot(store);
            // The key of the only event precedes the end of the stream, which has ten bytes.
            byte[] damaged = changed(intact, intact.length - 11, 'y');
            assertThatThrownBy(() -> StateSummary.read(new ByteArrayInputStream(damaged)))
                    .hasMessageContaining("contradict");
            assertRefused(damaged, 1, "has no version");
        }
    }

    private static byte[] changed(byte[] snapshot, int at, int value) {
        byte[] copy = snapshot.clone();
        copy[at] = (byte) value;
        return copy;
    }

    private static void assertRefused(byte[] snapshot, long index, String why) {
        KeyValueStore store = KeyValueStore.inMemory();
        assertThatThrownBy(() -> store.restore(index, 1, new ByteArrayInputStream(snapshot)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(why);
        store.close();
    }

    /** Snapshots are stored on disks and sent between nodes of different versions, so the format must not change. */
    @Test
    void theFormatIsFixed() throws IOException {
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            store.apply(1, 1, KvCommands.encode(put("k", "v")));
            store.apply(2, 1, KvCommands.encode(put("k", "w")));
            store.batchApplied(5);
            assertThat(HexFormat.of().formatHex(snapshot(store)))
                    .isEqualTo(
                            "4a4b565300000001" // magic, version
                                    + "0000000000000005" + "0000000000000001" + "0000000000000003" + "ffffffffffffffff"
                                    + "0002106b21" + "0000000000000002" + "0000000000000003" + "0000000000000002"
                                    + "0000000000000000" + "77" // key k, value w
                                    + "0010206b0001000000000000000300000000" + "21" + "0000000000000002"
                                    + "0000000000000002"
                                    + "0000000000000001" + "0000000000000000" + "76" // replaced version
                                    + "000d30000000000000000200000000" + "02" + "006b" // first event
                                    + "0805" + "0300000000" + "02" + "026b" // second event
                                    + "0000" + "0000000000000004");
        }
    }

    /**
     * A read that runs during a restore finishes on the old state; later reads see the new one. The old files are
     * deleted when the last reader ends.
     */
    @Test
    void aReaderKeepsTheOldStateDuringARestore(@TempDir Path folder) throws IOException {
        byte[] snapshot;
        try (KeyValueStore source = KeyValueStore.inMemory()) {
            source.apply(5, 1, KvCommands.encode(put("new", "state")));
            source.batchApplied(5);
            snapshot = snapshot(source);
        }
        try (KeyValueStore store = KeyValueStore.onDisk(folder)) {
            store.apply(1, 1, KvCommands.encode(put("old", "state")));
            store.batchApplied(1);
            StateSnapshot held = store.snapshot().orElseThrow();
            store.restore(5, 1, new ByteArrayInputStream(snapshot));
            assertThat(store.range(range(END, END)).kvs())
                    .singleElement()
                    .satisfies(kv -> assertThat(kv).isEqualTo(Requests.kv("new", 2, 2, 1, "state")));
            assertThat(names(folder))
                    .filteredOn(name -> name.startsWith("db-"))
                    .containsExactly("db-00000001", "db-00000002");
            ByteArrayOutputStream old = new ByteArrayOutputStream();
            held.writeTo(old);
            held.close();
            assertThat(names(folder)).containsExactly("db-00000002");
            store.restore(1, 1, new ByteArrayInputStream(old.toByteArray()));
            assertThat(store.range(get("old")).count()).isEqualTo(1);
            assertThat(names(folder)).containsExactly("db-00000003");
        }
    }

    static byte[] snapshot(KeyValueStore store) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (StateSnapshot held = store.snapshot().orElseThrow()) {
            held.writeTo(out);
        }
        return out.toByteArray();
    }

    private static Stream<String> names(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList().stream();
        }
    }
}
