package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.auth.AuthState;
import io.jangada.kv.auth.Role;
import io.jangada.kv.auth.User;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.Permission;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the rules of etcd for users, roles and permissions. */
class AuthRequestsTest {
    private static final Bytes TOKEN_KEY = Bytes.of("k");

    private final KeyValueStore store = KeyValueStore.inMemory();

    @AfterEach
    void close() {
        store.close();
    }

    /** Applies a request of the server itself, which may do everything. */
    private KvResponse apply(KvRequest request) {
        return UserRequests.apply(store, request);
    }

    private void accept(KvRequest request) {
        assertThat(apply(request)).isEqualTo(new KvResponse.AuthChange(1));
    }

    private void reject(KvError error, KvRequest request) {
        AuthState before = store.auth();
        assertThat(apply(request)).isEqualTo(new KvResponse.Refused(1, error));
        assertThat(store.auth()).isSameAs(before);
    }

    private static Permission permission(Permission.Type type, String key, String end) {
        return new Permission(type, Bytes.of(key), Bytes.of(end));
    }

    private void enable() {
        accept(new AuthRequest.AddUser("root", "h"));
        accept(new AuthRequest.GrantRole("root", "root"));
        accept(new AuthRequest.Enable(TOKEN_KEY));
    }

    @Test
    void authenticationNeedsARootUserWithTheRootRole() {
        reject(KvError.ROOT_USER_MISSING, new AuthRequest.Enable(TOKEN_KEY));
        accept(new AuthRequest.AddUser("root", "h"));
        reject(KvError.ROOT_ROLE_MISSING, new AuthRequest.Enable(TOKEN_KEY));
        accept(new AuthRequest.GrantRole("root", "root"));
        accept(new AuthRequest.Enable(TOKEN_KEY));
        assertThat(store.auth().isEnabled()).isTrue();
        assertThat(store.auth().settings().tokenKey()).isEqualTo(TOKEN_KEY);
        accept(new AuthRequest.Enable(Bytes.of("other")));
        assertThat(store.auth().settings().tokenKey()).isEqualTo(TOKEN_KEY);
    }

    @Test
    void rootStaysWhileAuthenticationIsEnabled() {
        enable();
        accept(new AuthRequest.AddRole("root"));
        reject(KvError.INVALID_AUTH_MANAGEMENT, new AuthRequest.DeleteUser("root"));
        reject(KvError.INVALID_AUTH_MANAGEMENT, new AuthRequest.RevokeRole("root", "root"));
        reject(KvError.INVALID_AUTH_MANAGEMENT, new AuthRequest.DeleteRole("root"));
        accept(new AuthRequest.Disable());
        accept(new AuthRequest.RevokeRole("root", "root"));
        accept(new AuthRequest.DeleteRole("root"));
        accept(new AuthRequest.DeleteUser("root"));
        assertThat(store.auth().users()).isEmpty();
    }

    @Test
    void disablingMakesAllTokensInvalid() {
        enable();
        accept(new AuthRequest.ExtendTokens(List.of(Bytes.of("t")), 100, 50));
        assertThat(store.auth().tokens()).containsEntry(Bytes.of("t"), 100L);
        accept(new AuthRequest.Disable());
        assertThat(store.auth().settings().tokenKey()).isEqualTo(Bytes.EMPTY);
        assertThat(store.auth().tokens()).isEmpty();
        accept(new AuthRequest.ExtendTokens(List.of(Bytes.of("t")), 100, 50));
        accept(new AuthRequest.SetTokenKey(TOKEN_KEY));
        assertThat(store.auth().settings().tokenKey()).isEqualTo(Bytes.EMPTY);
        assertThat(store.auth().tokens()).isEmpty();
    }

    @Test
    void expiredTokensAreRemovedWithTheNextExtension() {
        enable();
        accept(new AuthRequest.ExtendTokens(List.of(Bytes.of("a"), Bytes.of("b")), 100, 50));
        accept(new AuthRequest.ExtendTokens(List.of(Bytes.of("b")), 200, 99));
        accept(new AuthRequest.ExtendTokens(List.of(Bytes.of("b")), 150, 100));
        assertThat(store.auth().tokens()).containsOnlyKeys(Bytes.of("b")).containsValue(200L);
    }

    @Test
    void theRulesForUsersAreThoseOfEtcd() {
        reject(KvError.USER_EMPTY, new AuthRequest.AddUser("", "h"));
        accept(new AuthRequest.AddUser("u", "h"));
        reject(KvError.USER_EXISTS, new AuthRequest.AddUser("u", "h"));
        reject(KvError.USER_NOT_FOUND, new AuthRequest.ChangePassword("x", "h"));
        reject(KvError.USER_NOT_FOUND, new AuthRequest.DeleteUser("x"));
        reject(KvError.USER_NOT_FOUND, new AuthRequest.GrantRole("x", "r"));
        reject(KvError.ROLE_NOT_FOUND, new AuthRequest.GrantRole("u", "r"));
        reject(KvError.ROLE_NOT_GRANTED, new AuthRequest.RevokeRole("u", "r"));
        accept(new AuthRequest.AddRole("r"));
        accept(new AuthRequest.AddRole("a"));
        accept(new AuthRequest.GrantRole("u", "r"));
        accept(new AuthRequest.GrantRole("u", "a"));
        accept(new AuthRequest.ChangePassword("u", "new"));
        assertThat(store.auth().users()).containsValue(new User("u", "new", 7, List.of("a", "r")));
        accept(new AuthRequest.DeleteRole("a"));
        accept(new AuthRequest.RevokeRole("u", "r"));
        assertThat(store.auth().users()).containsValue(new User("u", "new", 7, List.of()));
    }

    /** Such a user identifies with a certificate only. */
    @Test
    void aUserWithoutPasswordNeverGetsOne() {
        accept(new AuthRequest.AddUser("u", ""));
        accept(new AuthRequest.ChangePassword("u", "h"));
        assertThat(store.auth().users().values())
                .singleElement()
                .satisfies(user -> assertThat(user.passwordHash()).isEmpty());
    }

    @Test
    void theRulesForRolesAreThoseOfEtcd() {
        reject(KvError.ROLE_EMPTY, new AuthRequest.AddRole(""));
        accept(new AuthRequest.AddRole("r"));
        reject(KvError.ROLE_EXISTS, new AuthRequest.AddRole("r"));
        reject(KvError.ROLE_NOT_FOUND, new AuthRequest.DeleteRole("x"));
        Permission read = permission(Permission.Type.READ, "b", "");
        reject(KvError.ROLE_NOT_FOUND, new AuthRequest.GrantPermission("x", read));
        reject(
                KvError.INVALID_AUTH_MANAGEMENT,
                new AuthRequest.GrantPermission("r", permission(Permission.Type.READ, "", "")));
        reject(
                KvError.INVALID_AUTH_MANAGEMENT,
                new AuthRequest.GrantPermission("r", permission(Permission.Type.READ, "b", "a")));
        accept(new AuthRequest.GrantPermission("r", read));
        Permission all = permission(Permission.Type.WRITE, "a", "\0");
        accept(new AuthRequest.GrantPermission("r", all));
        Permission both = permission(Permission.Type.READWRITE, "b", "");
        accept(new AuthRequest.GrantPermission("r", both));
        assertThat(store.auth().roles()).containsValue(new Role("r", List.of(all, both)));
        reject(KvError.PERMISSION_NOT_GRANTED, new AuthRequest.RevokePermission("r", Bytes.of("a"), Bytes.EMPTY));
        accept(new AuthRequest.RevokePermission("r", Bytes.of("a"), Bytes.of("\0")));
        assertThat(store.auth().roles()).containsValue(new Role("r", List.of(both)));
    }

    @Test
    void onlyChangesIncreaseTheRevision() {
        assertThat(store.auth().revision()).isEqualTo(1);
        enable();
        assertThat(store.auth().revision()).isEqualTo(3);
        accept(new AuthRequest.GrantRole("root", "root"));
        accept(new AuthRequest.ExtendTokens(List.of(), 100, 50));
        assertThat(store.auth().revision()).isEqualTo(3);
        accept(new AuthRequest.Disable());
        accept(new AuthRequest.Disable());
        assertThat(store.auth().revision()).isEqualTo(4);
    }

    @Test
    void noTextContainsAHashOrAKey() {
        accept(new AuthRequest.AddUser("root", "secret"));
        accept(new AuthRequest.GrantRole("root", "root"));
        accept(new AuthRequest.Enable(Bytes.of("secret")));
        assertThat(List.of(
                        store.auth().settings(),
                        store.auth().users(),
                        new AuthRequest.AddUser("u", "secret"),
                        new AuthRequest.ChangePassword("u", "secret"),
                        new AuthRequest.Enable(Bytes.of("secret")),
                        new AuthRequest.SetTokenKey(Bytes.of("secret"))))
                .noneMatch(object -> object.toString().contains("secret"));
    }
}
