package io.jangada.kv;

import static io.jangada.kv.Requests.delete;
import static io.jangada.kv.Requests.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.StateMarkRequest;
import io.jangada.seeds.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the hashes of two stores are equal if and only if their data is. */
class StoreHashesTest {
    private static final int REQUESTS = 150;

    /** One store only compacts later than the other, and has more changes. */
    @Test
    void keysAtARevisionHaveOneHashWhateverWasChangedOrCompactedSince() {
        for (long seed = 0; seed < Seeds.count(100); seed++) {
            try (KeyValueStore one = KeyValueStore.inMemory();
                    KeyValueStore other = KeyValueStore.inMemory()) {
                apply(one, seed);
                apply(other, seed);
                long revision = one.revision();
                long hash = hashAt(one, 0);
                for (int i = 1; i <= 40; i++) {
                    apply(other, REQUESTS + i, i % 3 == 0 ? delete("a", "b") : put("a" + i % 5, "later"));
                }
                apply(other, REQUESTS + 41, new CompactRequest(revision, false));
                assertThat(other.compactRevision()).isEqualTo(revision);
                assertThat(hashAt(other, revision)).as("seed %d", seed).isEqualTo(hash);
                assertThat(hashAt(other, 0)).as("seed %d", seed).isNotEqualTo(hash);
            }
        }
    }

    /** Members of different program versions compare these hashes. */
    @Test
    void theAlgorithmNeverChanges() {
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            apply(store, 1, put("a", "1"));
            assertThat(hashAt(store, 2)).isEqualTo(0x0E0F6CC31833AE9EL);
        }
    }

    /** The parts end at the same keys on every node, and together they contain all keys. */
    @Test
    void partsContinueWhereThePreviousOneEnds() {
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            for (int i = 1; i <= 9; i++) {
                apply(store, i, put("key" + i, "v".repeat(100)));
            }
            List<String> starts = new ArrayList<>();
            Bytes from = Bytes.EMPTY;
            do {
                apply(store, 10 + starts.size(), new StateMarkRequest(from, 300));
                from = store.hashes()
                        .ofPart(Objects.requireNonNull(store.newestMark()), _ -> {})
                        .next();
                starts.add(from.toString());
            } while (!from.isEmpty());
            assertThat(starts).containsExactly("key4", "key7", "");
        }
    }

    @Test
    void eachChangeChangesTheHashes() {
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            Set<Long> hashes = new HashSet<>();
            KvRequest[] changes = {put("a", "1"), put("a", "1"), put("b", ""), delete("a"), put("a", "1"), delete("b")};
            for (int i = 0; i < changes.length; i++) {
                apply(store, i + 1, changes[i]);
                assertThat(hashes.add(hashAt(store, 0))).isTrue();
                assertThat(hashes.add(store.hashes().ofState(_ -> {}).hash())).isTrue();
            }
        }
    }

    @Test
    void snapshotsAndRestartsKeepTheHashes(@TempDir Path folder) throws IOException {
        long ofKeys;
        long ofState;
        try (KeyValueStore store = KeyValueStore.inMemory();
                KeyValueStore disk = KeyValueStore.onDisk(folder)) {
            apply(store, 3);
            ofKeys = hashAt(store, 0);
            ofState = store.stateHash();
            ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
            try (BackupState state = store.backup()) {
                state.writeTo(snapshot);
            }
            disk.restore(REQUESTS, 1, new ByteArrayInputStream(snapshot.toByteArray()));
            assertThat(hashAt(disk, 0)).isEqualTo(ofKeys);
            assertThat(disk.stateHash()).isEqualTo(ofState);
        }
        try (KeyValueStore again = KeyValueStore.onDisk(folder)) {
            assertThat(hashAt(again, 0)).isEqualTo(ofKeys);
            assertThat(again.stateHash()).isEqualTo(ofState);
        }
    }

    @Test
    void revisionsThatCannotBeReadHaveNoHash() {
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            for (int i = 1; i <= 5; i++) {
                apply(store, i, put("a", "v" + i));
            }
            apply(store, 6, new CompactRequest(4, false));
            assertThat(store.hashes().ofKeys(4, _ -> {})).isEqualTo(new StoreHashes.OfKeys(hashAt(store, 4), 4, 4, 6));
            assertError(store, 3, KvError.COMPACTED);
            assertError(store, 7, KvError.FUTURE_REVISION);
        }
    }

    private static void assertError(KeyValueStore store, long revision, KvError error) {
        assertThatThrownBy(() -> hashAt(store, revision))
                .isInstanceOfSatisfying(
                        KvException.class, e -> assertThat(e.error()).isEqualTo(error));
    }

    @Test
    void theListenerSeesTheProgressAndCanEndIt() {
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            for (int i = 1; i <= 10; i++) {
                apply(store, i, put("key" + i, "v".repeat(1_000)));
            }
            AtomicLong bytes = new AtomicLong();
            store.hashes().ofKeys(0, bytes::addAndGet);
            assertThat(bytes.get()).isBetween(10_000L, 11_000L);
            assertThatThrownBy(() -> store.hashes().ofState(size -> {
                        throw new IllegalStateException("no longer needed");
                    }))
                    .hasMessage("no longer needed");
        }
    }

    private static long hashAt(KeyValueStore store, long revision) {
        return store.hashes().ofKeys(revision, _ -> {}).hash();
    }

    private static void apply(KeyValueStore store, long seed) {
        RandomRequests random = new RandomRequests(seed);
        for (long index = 1; index <= REQUESTS; index++) {
            apply(store, index, random.command(store.revision()));
        }
    }

    private static void apply(KeyValueStore store, long index, KvRequest request) {
        store.apply(index, 1, KvCommands.encode(request));
        store.batchApplied(index, 1);
    }
}
