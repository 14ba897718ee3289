package io.jangada.kv;

import static io.jangada.kv.Requests.compare;
import static io.jangada.kv.Requests.get;
import static io.jangada.kv.Requests.txn;
import static io.jangada.kv.Requests.txnIf;
import static io.jangada.kv.UserRequests.applyAs;
import static io.jangada.kv.UserRequests.applyPlain;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.engine.Snapshot;
import io.jangada.kv.model.Alarm;
import io.jangada.kv.model.AlarmChangeRequest;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.Compare;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.LeaseRenewRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.kv.model.Permission;
import io.jangada.kv.model.PutRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the store checks permissions when it applies a request, and keeps them in snapshots and backups. */
class AuthorizedRequestsTest {
    private final Engine engine = new MemoryEngine();
    private final KeyValueStore store = KeyValueStore.open(engine);

    @AfterEach
    void close() {
        store.close();
    }

    private static PutRequest put(String key) {
        return leased(key, 0);
    }

    private static PutRequest leased(String key, long lease) {
        return new PutRequest(Bytes.of(key), Bytes.of("v"), lease, false, false, false);
    }

    private static DeleteRangeRequest delete(String key, boolean prevKv) {
        return new DeleteRangeRequest(Bytes.of(key), Bytes.EMPTY, prevKv);
    }

    private void permitted(KvRequest request) {
        assertThat(applyAs("u", store, request)).as("%s", request).isNotInstanceOf(KvResponse.Refused.class);
    }

    private void denied(KvRequest request) {
        assertThat(applyAs("u", store, request))
                .as("%s", request)
                .isEqualTo(new KvResponse.Refused(store.revision(), KvError.PERMISSION_DENIED));
    }

    @Test
    void aWriterMayOnlyWrite() {
        UserRequests.enable(store, Permission.Type.WRITE, "a", "c");
        permitted(put("a"));
        permitted(delete("b", false));
        denied(put("c"));
        denied(delete("b", true));
        denied(Requests.put("a", "1"));
        denied(new DeleteRangeRequest(Bytes.of("a"), Bytes.of("d"), false));
        permitted(txn(put("a"), txn(delete("b", false))));
    }

    @Test
    void aTransactionNeedsThePermissionsOfAllItsPartsOnBothBranches() {
        UserRequests.enable(store, Permission.Type.READWRITE, "a", "c");
        Compare readable = compare(Compare.Target.MOD, Compare.Result.EQUAL, "a", 0);
        Compare hidden = compare(Compare.Target.MOD, Compare.Result.EQUAL, "x", 0);
        permitted(txnIf(readable, List.of(put("b")), List.of(get("b"))));
        denied(txnIf(hidden, List.of(), List.of()));
        denied(txnIf(readable, List.of(get("x")), List.of()));
        denied(txnIf(readable, List.of(), List.of(get("x"))));
        denied(txnIf(readable, List.of(), List.of(txn(txnIf(hidden, List.of(), List.of())))));
        denied(txnIf(readable, List.of(txn(txn(delete("x", false)))), List.of()));
    }

    @Test
    void aLeaseNeedsPermissionForAllItsKeys() {
        UserRequests.enable(store, Permission.Type.WRITE, "a", "c");
        permitted(new LeaseGrantRequest(7, 10));
        permitted(leased("a", 7));
        UserRequests.apply(store, leased("x", 7));
        denied(leased("b", 7));
        denied(txn(leased("b", 7)));
        denied(new LeaseRevokeRequest(7, LeaseRevokeRequest.ANY));
        UserRequests.apply(store, put("x"));
        permitted(leased("b", 7));
        permitted(new LeaseRevokeRequest(7, LeaseRevokeRequest.ANY));
    }

    @Test
    void theCheckOfALeaseFindsOneDeniedKeyAmongMany() {
        UserRequests.enable(store, Permission.Type.WRITE, "b", "c");
        for (long lease = 6; lease <= 8; lease++) {
            permitted(new LeaseGrantRequest(lease, 10));
            for (int i = 0; i < 200; i++) {
                UserRequests.apply(store, leased((lease == 7 ? "b" : "x" + lease) + i, lease));
            }
        }
        for (String key : List.of("a", "c", "x")) {
            permitted(leased("b", 7));
            UserRequests.apply(store, leased(key, 7));
            denied(leased("b", 7));
            UserRequests.apply(store, put(key));
        }
    }

    @Test
    void onlyRootMayCompactAndChangeUsersAndAlarms() {
        UserRequests.enable(store, Permission.Type.READWRITE, "\0", "\0");
        permitted(put("a"));
        List<KvRequest> requests = List.of(
                new CompactRequest(2, false),
                new AlarmChangeRequest(true, new Alarm(1, Alarm.Type.NOSPACE, "")),
                new AuthRequest.AddUser("v", "h"),
                new AuthRequest.Disable());
        for (KvRequest request : requests) {
            denied(request);
        }
        for (KvRequest request : requests) {
            assertThat(applyAs("root", store, request)).as("%s", request).isNotInstanceOf(KvResponse.Refused.class);
        }
    }

    /** The request was checked and proposed before the permission was revoked, but follows the change in the log. */
    @Test
    void aChangeOfPermissionsAppliesToAllLaterRequests() {
        UserRequests.enable(store, Permission.Type.WRITE, "a", "c");
        byte[] proposed = KvCommands.encode(new AuthorizedRequest("u", UserRequests.since(store, "u"), put("a")));
        long index = store.lastApplied() + 1;
        byte[] revoke = KvCommands.encode(
                AuthorizedRequest.ofServer(new AuthRequest.RevokePermission("r", Bytes.of("a"), Bytes.of("c"))));
        store.apply(index, 1, revoke);
        assertThat(store.apply(index + 1, 1, proposed)).isEqualTo(new KvResponse.Refused(1, KvError.PERMISSION_DENIED));
        store.batchApplied(index + 1, 1);
        assertThat(store.range(get("a")).kvs()).isEmpty();
    }

    @Test
    void oldCredentialsEndWithThePasswordOrTheUser() {
        UserRequests.enable(store, Permission.Type.WRITE, "a", "c");
        KvRequest old = new AuthorizedRequest("u", UserRequests.since(store, "u"), put("a"));
        assertThat(applyPlain(store, old)).isInstanceOf(KvResponse.Put.class);
        UserRequests.apply(store, new AuthRequest.ChangePassword("u", "other"));
        assertThat(applyPlain(store, old)).isEqualTo(new KvResponse.Refused(2, KvError.OLD_CREDENTIALS));
        permitted(put("a"));
        UserRequests.apply(store, new AuthRequest.DeleteUser("u"));
        assertThat(applyPlain(store, old)).isEqualTo(new KvResponse.Refused(3, KvError.OLD_CREDENTIALS));
    }

    /** A member that does not know yet that authentication is enabled proposes requests without a user. */
    @Test
    void requestsWithoutAUserAreRejectedUnlessServersSendThem() {
        UserRequests.enable(store, Permission.Type.WRITE, "a", "c");
        UserRequests.apply(store, new LeaseGrantRequest(7, 10));
        for (KvRequest request : List.of(
                put("a"),
                delete("a", false),
                txn(),
                new CompactRequest(1, false),
                new LeaseGrantRequest(8, 10),
                new LeaseRevokeRequest(7, LeaseRevokeRequest.ANY),
                new AuthRequest.Disable())) {
            assertThat(applyPlain(store, request))
                    .as("%s", request)
                    .isEqualTo(new KvResponse.Refused(1, KvError.USER_EMPTY));
        }
        assertThat(applyPlain(store, new LeaseRenewRequest(List.of(7L)))).isInstanceOf(KvResponse.LeaseRenew.class);
        long renewedAt = store.lastApplied();
        assertThat(applyPlain(store, new LeaseRevokeRequest(7, renewedAt)))
                .isEqualTo(new KvResponse.LeaseRevoke(1, true));
    }

    @Test
    void restartsSnapshotsAndBackupsKeepUsersButBackupsHaveNoKeyForTokens(@TempDir Path folder) throws IOException {
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        try (KeyValueStore disk = KeyValueStore.onDisk(folder)) {
            UserRequests.enable(disk, Permission.Type.WRITE, "a", "c");
            UserRequests.apply(disk, new AuthRequest.ExtendTokens(List.of(Bytes.of("t")), 100, 50));
            store.restore(disk.lastApplied(), 1, new ByteArrayInputStream(SnapshotTest.snapshot(disk)));
            assertSameUsers(store, disk);
            assertThat(store.auth().settings()).isEqualTo(disk.auth().settings());
            assertThat(store.auth().tokens()).isEqualTo(disk.auth().tokens()).hasSize(1);
            assertThat(store.stateHash()).isEqualTo(disk.stateHash());
            try (BackupState state = disk.backup()) {
                state.writeTo(backup);
            }
        }
        try (KeyValueStore disk = KeyValueStore.onDisk(folder)) {
            assertSameUsers(store, disk);
            assertThat(store.stateHash()).isEqualTo(disk.stateHash());
        }
        assertThat(backup.toString(StandardCharsets.ISO_8859_1)).doesNotContain("token key");
        try (KeyValueStore restored = KeyValueStore.inMemory()) {
            restored.restore(store.lastApplied(), 1, new ByteArrayInputStream(backup.toByteArray()));
            assertSameUsers(store, restored);
            assertThat(restored.auth().isEnabled()).isTrue();
            assertThat(restored.auth().settings().tokenKey()).isEqualTo(Bytes.EMPTY);
            assertThat(restored.auth().tokens()).isEmpty();
            UserRequests.applyPlain(restored, new AuthRequest.SetTokenKey(Bytes.of("new")));
            UserRequests.applyPlain(restored, new AuthRequest.SetTokenKey(Bytes.of("newer")));
            assertThat(restored.auth().settings().tokenKey()).isEqualTo(Bytes.of("new"));
        }
    }

    private static void assertSameUsers(KeyValueStore actual, KeyValueStore expected) {
        assertThat(actual.auth().users()).isEqualTo(expected.auth().users()).hasSize(2);
        assertThat(actual.auth().roles()).isEqualTo(expected.auth().roles()).hasSize(1);
        assertThat(actual.auth().revision()).isEqualTo(expected.auth().revision());
    }

    /** Older program versions must reject a store with users, but must be able to read one without. */
    @Test
    void theFormatRisesWithTheFirstUserOrRole() {
        applyPlain(store, new AuthRequest.Disable());
        applyPlain(store, new AuthRequest.DeleteUser("u"));
        applyPlain(store, put("a"));
        assertThat(format()).isEqualTo(1);
        applyPlain(store, new AuthRequest.AddRole("r"));
        assertThat(format()).isEqualTo(4);
    }

    private int format() {
        try (Snapshot state = engine.snapshot()) {
            byte[] record = state.get(new byte[] {4});
            return record == null ? 0 : record[0];
        }
    }
}
