package io.jangada.kv;

import static io.jangada.kv.UserRequests.apply;
import static io.jangada.kv.UserRequests.applyAs;
import static io.jangada.kv.UserRequests.applyPlain;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.auth.Access;
import io.jangada.kv.engine.Engine;
import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.engine.Snapshot;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.LeaseRenewRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.kv.model.Permission;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.TxnRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the owners of leases, and ended tokens. The users u and v may read and write the keys from a to b. */
class OwnersAndLogoutsTest {
    private static final KvRequest REVOKE = new LeaseRevokeRequest(7, LeaseRevokeRequest.ANY);

    private final Engine engine = new MemoryEngine();
    private final KeyValueStore store = KeyValueStore.open(engine);

    @BeforeEach
    void addUsers() {
        UserRequests.enable(store, Permission.Type.READWRITE, "a", "c");
        add("v");
    }

    @AfterEach
    void close() {
        store.close();
    }

    private void add(String user) {
        apply(store, new AuthRequest.AddUser(user, "h"));
        apply(store, new AuthRequest.GrantRole(user, "r"));
    }

    private void upgradeAndGrant() {
        apply(store, new AuthRequest.Upgrade());
        applyAs("u", store, new LeaseGrantRequest(7, 100));
    }

    private static PutRequest put(String key, long lease) {
        return new PutRequest(Bytes.of(key), Bytes.EMPTY, lease, false, false, false);
    }

    private static @Nullable KvError errorOf(KvResponse response) {
        return response instanceof KvResponse.Refused refused ? refused.error() : null;
    }

    private Access accessOf(String user) {
        return requireNonNull(store.auth().accessOf(user));
    }

    private @Nullable KvError putWith(KeyValueStore target, @Nullable Bytes token) {
        return errorOf(
                applyPlain(target, new AuthorizedRequest("u", UserRequests.since(store, "u"), token, put("a", 0))));
    }

    @Test
    void onlyTheOwnerUsesALeaseWithoutKeys() {
        upgradeAndGrant();
        applyPlain(store, new LeaseRenewRequest(List.of(7L)));
        apply(store, new AuthRequest.ChangePassword("u", "other"));
        for (KvRequest request :
                List.of(REVOKE, put("a", 7), new TxnRequest(List.of(), List.of(put("a", 7)), List.of()))) {
            assertThat(errorOf(applyAs("v", store, request))).isEqualTo(KvError.PERMISSION_DENIED);
        }
        assertThatThrownBy(() -> store.requireWritableLease(7, accessOf("v"))).hasMessageContaining("denied");
        assertThat(store.leasesFor(accessOf("v"))).isEmpty();
        assertThat(store.leasesFor(accessOf("u"))).containsExactly(7L);
        assertThat(errorOf(applyAs("u", store, put("a", 7)))).isNull();
        assertThat(store.leasesFor(accessOf("v"))).containsExactly(7L);
        assertThat(errorOf(applyAs("v", store, put("b", 7)))).isNull();
        assertThat(errorOf(applyAs("root", store, put("x", 7)))).isNull();
        assertThatThrownBy(() -> store.leasesFor(accessOf("u"))).hasMessageContaining("denied");
    }

    @Test
    void aRecreatedUserOwnsOnlyItsNewLeases() {
        upgradeAndGrant();
        for (long lease = 7; lease < 9; lease++) {
            apply(store, new AuthRequest.DeleteUser("u"));
            add("u");
            assertThat(errorOf(applyAs("u", store, put("a", lease)))).isEqualTo(KvError.PERMISSION_DENIED);
            applyAs("u", store, new LeaseGrantRequest(lease + 1, 100));
        }
        assertThat(store.leasesFor(accessOf("u"))).containsExactly(9L);
        assertThat(errorOf(applyAs("root", store, REVOKE))).isNull();
    }

    @Test
    void aLeaseFromBeforeTheUpgradeOrWithoutAuthenticationHasNoOwner() {
        applyAs("u", store, new LeaseGrantRequest(5, 100));
        upgradeAndGrant();
        apply(store, new AuthRequest.Disable());
        applyAs("u", store, new LeaseGrantRequest(6, 100));
        apply(store, new AuthRequest.Enable(Bytes.of("key")));
        assertThat(store.leasesFor(accessOf("v"))).containsExactly(5L, 6L);
    }

    @Test
    void onlyTheUpgradeRaisesTheFormatsAboveThoseOfTheLastRelease() throws IOException {
        applyAs("u", store, new LeaseGrantRequest(5, 100));
        apply(store, new AuthRequest.EndToken("u", Bytes.of("t"), 9, 1));
        assertThat(formats()).containsExactly(5, 4);
        apply(store, new AuthRequest.Upgrade());
        assertThat(formats()).containsExactly(6, 5);
    }

    private List<Integer> formats() throws IOException {
        try (Snapshot state = engine.snapshot()) {
            return List.of((int) requireNonNull(state.get(new byte[] {0}))[7], (int) SnapshotTest.snapshot(store)[7]);
        }
    }

    @Test
    void snapshotsAndBackupsKeepOwnersAndLogouts() throws IOException {
        upgradeAndGrant();
        apply(store, new AuthRequest.EndToken("u", Bytes.of("ended"), 9, 1));
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        try (BackupState state = store.backup()) {
            state.writeTo(backup);
        }
        for (byte[] stream : List.of(SnapshotTest.snapshot(store), backup.toByteArray())) {
            try (KeyValueStore restored = KeyValueStore.inMemory()) {
                restored.restore(store.lastApplied(), 1, new ByteArrayInputStream(stream));
                assertThat(restored.auth().settings().upgraded()).isTrue();
                assertThat(restored.auth().users()).isEqualTo(store.auth().users());
                assertThat(errorOf(applyAs("v", restored, REVOKE))).isEqualTo(KvError.PERMISSION_DENIED);
                assertThat(putWith(restored, Bytes.of("ended"))).isEqualTo(KvError.OLD_CREDENTIALS);
                assertThat(putWith(restored, null)).isEqualTo(KvError.OLD_CREDENTIALS);
                assertThat(putWith(restored, Bytes.of("other"))).isNull();
            }
        }
    }

    @Test
    void aLogoutRemovesOnlyExpiredRecordsOfItsUser() {
        apply(store, new AuthRequest.Upgrade());
        apply(store, new AuthRequest.EndToken("v", Bytes.of("of v"), 1, 0));
        for (int second = 1; second <= 101; second++) {
            apply(store, new AuthRequest.EndToken("u", Bytes.of("t" + second), second + 2, second));
        }
        assertThat(store.auth().endedTokens()).containsOnlyKeys(Bytes.of("of v"), Bytes.of("t100"), Bytes.of("t101"));
        apply(store, new AuthRequest.DeleteUser("u"));
        assertThat(store.auth().endedTokens()).containsOnlyKeys(Bytes.of("of v"));
    }
}
