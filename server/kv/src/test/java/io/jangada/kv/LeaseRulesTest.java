package io.jangada.kv;

import static io.jangada.kv.Requests.END;
import static io.jangada.kv.Requests.delete;
import static io.jangada.kv.Requests.get;
import static io.jangada.kv.Requests.put;
import static io.jangada.kv.Requests.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.StateSnapshot;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.engine.Snapshot;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.LeaseRenewRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.WatchEvent;
import io.jangada.kv.watch.Watch;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the rules of leases, and that they are part of the stored state and of snapshots. */
class LeaseRulesTest {
    private static final long LEASE = 7;
    private static final long OTHER = 8;

    private final Engine engine = new MemoryEngine();
    private final KeyValueStore store = KeyValueStore.open(engine);

    @AfterEach
    void close() {
        store.close();
    }

    private KvResponse apply(KvRequest request) {
        return apply(store, request);
    }

    private static KvResponse apply(KeyValueStore store, KvRequest request) {
        long index = store.lastApplied() + 1;
        KvResponse response = store.apply(index, 1, KvCommands.encode(request));
        store.batchApplied(index, 1);
        return response;
    }

    private static PutRequest leased(String key, long lease) {
        return new PutRequest(Bytes.of(key), Bytes.of("v"), lease, false, false, false);
    }

    private static KvResponse refused(long revision, KvError error) {
        return new KvResponse.Refused(revision, error);
    }

    private List<String> keys(long lease) {
        return store.keysOfLease(lease).stream().map(Bytes::toString).toList();
    }

    @Test
    void aKeyHasTheLeaseOfItsLastPut() {
        apply(new LeaseGrantRequest(LEASE, 10));
        apply(new LeaseGrantRequest(OTHER, 10));
        apply(leased("b", LEASE));
        apply(txn(leased("a", LEASE), leased("c", LEASE)));
        assertThat(keys(LEASE)).containsExactly("a", "b", "c");

        apply(new PutRequest(Bytes.of("a"), Bytes.of("w"), 0, false, false, true));
        apply(leased("b", OTHER));
        apply(put("c", "w"));
        assertThat(keys(LEASE)).containsExactly("a");
        assertThat(keys(OTHER)).containsExactly("b");
        assertThat(store.range(get("a")).kvs()).singleElement().satisfies(kv -> {
            assertThat(kv.lease()).isEqualTo(LEASE);
            assertThat(kv.value()).isEqualTo(Bytes.of("w"));
        });

        apply(delete("a", "c"));
        assertThat(keys(LEASE)).isEmpty();
        assertThat(keys(OTHER)).isEmpty();
    }

    @Test
    void aRejectedTransactionAttachesNoKey() {
        apply(new LeaseGrantRequest(LEASE, 10));
        apply(put("b", "1"));
        // The transaction fails after its first put, because it has deleted b itself.
        PutRequest keepsValue = new PutRequest(Bytes.of("b"), Bytes.EMPTY, 0, false, true, false);
        assertThat(apply(txn(leased("a", LEASE), delete("b"), keepsValue)))
                .isEqualTo(refused(2, KvError.KEY_NOT_FOUND));
        assertThat(apply(txn(leased("a", LEASE), leased("c", OTHER)))).isEqualTo(refused(2, KvError.LEASE_NOT_FOUND));
        assertThat(keys(LEASE)).isEmpty();
    }

    @Test
    void revokingDeletesAllKeysInOneRevisionInOrder() {
        apply(new LeaseGrantRequest(LEASE, 10));
        apply(leased("b", LEASE));
        apply(leased("c", LEASE));
        apply(leased("a", LEASE));
        apply(put("d", "1"));
        try (Watch watch = store.watches().open(Bytes.of(END), Bytes.of(END), 0, false, () -> {})) {
            assertThat(apply(new LeaseRevokeRequest(LEASE, LeaseRevokeRequest.ANY)))
                    .isEqualTo(new KvResponse.LeaseRevoke(6, true));
            List<WatchEvent> events = watch.poll(1).events();
            assertThat(events).allSatisfy(event -> {
                assertThat(event.deletion()).isTrue();
                assertThat(event.kv().modRevision()).isEqualTo(6);
            });
            assertThat(events.stream().map(event -> event.kv().key().toString()))
                    .containsExactly("a", "b", "c");
        }
        assertThat(apply(leased("a", LEASE))).isEqualTo(refused(6, KvError.LEASE_NOT_FOUND));
        assertThat(apply(new LeaseRevokeRequest(LEASE, LeaseRevokeRequest.ANY)))
                .isEqualTo(refused(6, KvError.LEASE_NOT_FOUND));
        assertThat(store.leases().ids()).isEmpty();
    }

    @Test
    void revokingALeaseWithoutKeysCreatesNoRevision() {
        apply(new LeaseGrantRequest(LEASE, 10));
        assertThat(apply(new LeaseRevokeRequest(LEASE, 1))).isEqualTo(new KvResponse.LeaseRevoke(1, true));
    }

    /** The leader decided to revoke the lease before it applied the renewal. */
    @Test
    void anExpiryHasNoEffectAfterARenewal() {
        apply(new LeaseGrantRequest(LEASE, 10));
        apply(leased("a", LEASE));
        assertThat(apply(new LeaseRenewRequest(List.of(LEASE, OTHER))))
                .isEqualTo(new KvResponse.LeaseRenew(2, List.of(10L, 0L)));
        assertThat(apply(new LeaseRevokeRequest(LEASE, 1))).isEqualTo(new KvResponse.LeaseRevoke(2, false));
        assertThat(keys(LEASE)).containsExactly("a");
        assertThat(apply(new LeaseRevokeRequest(LEASE, 3))).isEqualTo(new KvResponse.LeaseRevoke(3, true));
        assertThat(store.range(get("a")).count()).isZero();
    }

    @Test
    void invalidGrantsAreRejected() {
        assertThat(apply(new LeaseGrantRequest(LEASE, -3))).isEqualTo(new KvResponse.LeaseGrant(1, LEASE, 1));
        assertThat(apply(new LeaseGrantRequest(LEASE, 10))).isEqualTo(refused(1, KvError.LEASE_EXISTS));
        assertThat(apply(new LeaseGrantRequest(0, 10))).isEqualTo(refused(1, KvError.LEASE_NOT_FOUND));
        long longest = LeaseGrantRequest.MAX_TTL_SECONDS;
        assertThat(apply(new LeaseGrantRequest(OTHER, longest + 1))).isEqualTo(refused(1, KvError.LEASE_TTL_TOO_LARGE));
        assertThat(apply(new LeaseGrantRequest(OTHER, longest)))
                .isEqualTo(new KvResponse.LeaseGrant(1, OTHER, longest));
        assertThat(store.leases().remainingSeconds(OTHER)).isBetween(longest - 60, longest);
    }

    /** Program versions without leases read only format 1. */
    @Test
    void theFormatChangesWithTheFirstGrant() throws IOException {
        apply(put("a", "1"));
        apply(new LeaseRenewRequest(List.of(LEASE)));
        apply(new LeaseRevokeRequest(LEASE, LeaseRevokeRequest.ANY));
        apply(new LeaseGrantRequest(0, 10));
        assertThat(format(engine)).isEqualTo(1);
        byte[] first = SnapshotTest.snapshot(store);
        assertThat(first[7]).isEqualTo((byte) 1);

        apply(new LeaseGrantRequest(LEASE, 10));
        assertThat(format(engine)).isEqualTo(2);
        assertThat(SnapshotTest.snapshot(store)[7]).isEqualTo((byte) 2);

        Engine restored = new MemoryEngine();
        KeyValueStore other = KeyValueStore.open(restored);
        other.restore(store.lastApplied(), 1, new ByteArrayInputStream(first));
        assertThat(SnapshotTest.snapshot(other)[7]).isEqualTo((byte) 1);
        assertThat(apply(other, new LeaseGrantRequest(LEASE, 10))).isEqualTo(new KvResponse.LeaseGrant(2, LEASE, 10));
        assertThat(SnapshotTest.snapshot(other)[7]).isEqualTo((byte) 2);
        other.close();
    }

    private static int format(Engine engine) {
        try (Snapshot state = engine.snapshot()) {
            byte[] record = state.get(new byte[] {4});
            return record == null ? 0 : record[0];
        }
    }

    @Test
    void leasesSurviveRestartsAndSnapshots(@TempDir Path folder) throws IOException {
        long hash;
        try (KeyValueStore disk = KeyValueStore.onDisk(folder.resolve("disk"))) {
            apply(disk, put("a", "1"));
        }
        // The folder has format 1, as one of an older program version.
        try (KeyValueStore disk = KeyValueStore.onDisk(folder.resolve("disk"))) {
            fill(disk);
            hash = disk.stateHash();
            try (KeyValueStore fromFiles = KeyValueStore.onDisk(folder.resolve("files"));
                    StateSnapshot snapshot = disk.snapshot().orElseThrow()) {
                assertThat(snapshot.files()).isNotEmpty();
                fromFiles.restoreFiles(disk.lastApplied(), 1, snapshot.files());
                check(fromFiles, hash);
            }
            try (KeyValueStore fromStream = KeyValueStore.inMemory()) {
                fromStream.restore(disk.lastApplied(), 1, new ByteArrayInputStream(SnapshotTest.snapshot(disk)));
                check(fromStream, hash);
            }
        }
        try (KeyValueStore disk = KeyValueStore.onDisk(folder.resolve("disk"))) {
            check(disk, hash);
        }
    }

    private static void fill(KeyValueStore store) {
        Stream.of(
                        new LeaseGrantRequest(LEASE, 100),
                        new LeaseGrantRequest(-1, 200),
                        new LeaseGrantRequest(OTHER, 300),
                        leased("b", LEASE),
                        leased("c", -1),
                        leased("a", LEASE),
                        new LeaseRenewRequest(List.of(-1L)),
                        new LeaseRevokeRequest(OTHER, 0))
                .forEach(request -> apply(store, request));
    }

    private static void check(KeyValueStore store, long hash) {
        assertThat(store.stateHash()).isEqualTo(hash);
        assertThat(store.leases().ids()).containsExactly(-1L, LEASE);
        assertThat(store.leases().remainingSeconds(LEASE)).isBetween(40L, 100L);
        assertThat(store.leases().remainingSeconds(OTHER)).isEqualTo(-1);
        assertThat(store.keysOfLease(LEASE)).containsExactly(Bytes.of("a"), Bytes.of("b"));
        assertThat(store.keysOfLease(-1)).containsExactly(Bytes.of("c"));
    }

    @Test
    void equalCommandsGiveEqualHashesAndADifferentLeaseAnother() {
        try (KeyValueStore twin = KeyValueStore.inMemory();
                KeyValueStore different = KeyValueStore.inMemory()) {
            fill(store);
            fill(twin);
            fill(different);
            assertThat(twin.stateHash()).isEqualTo(store.stateHash());
            apply(twin, new LeaseRenewRequest(List.of(OTHER)));
            assertThat(twin.stateHash()).isEqualTo(store.stateHash());
            apply(different, new LeaseRenewRequest(List.of(LEASE)));
            assertThat(different.stateHash()).isNotEqualTo(store.stateHash());
        }
    }

    /** Each deletion is a row with its key. */
    @Test
    void revokingNeedsSpaceForTheDeletedKeys() {
        FailingEngine disk = new FailingEngine();
        try (KeyValueStore small = KeyValueStore.open(disk)) {
            apply(small, new LeaseGrantRequest(LEASE, 10));
            Bytes key = Bytes.wrap(new byte[10_000]);
            apply(small, new PutRequest(key, key, LEASE, false, false, false));
            byte[] revoke = KvCommands.encode(new LeaseRevokeRequest(LEASE, 0));
            disk.setUsableBytes((32 << 20) + 19_000);
            assertThat(small.freesSpace(revoke)).isFalse();
            disk.setUsableBytes((32 << 20) + 21_000);
            assertThat(small.freesSpace(revoke)).isTrue();
        }
    }

    @Test
    void leaseRequestsInATransactionAreRejected() {
        assertThatThrownBy(() -> RequestRules.check(txn(new LeaseGrantRequest(LEASE, 10))))
                .hasMessage(KvError.KEY_NOT_FOUND.text());
        assertThatThrownBy(() -> KvCommands.encode(txn(new LeaseGrantRequest(LEASE, 10))))
                .hasMessageContaining("a transaction cannot contain this request");
    }
}
