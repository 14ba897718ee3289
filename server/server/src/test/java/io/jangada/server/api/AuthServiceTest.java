package io.jangada.server.api;

import static io.jangada.server.api.TestUsers.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.etcd.auth.Permission;
import io.jangada.etcd.auth.UserAddOptions;
import io.jangada.etcd.rpc.AuthDisableRequest;
import io.jangada.etcd.rpc.AuthEnableRequest;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.AuthRoleAddRequest;
import io.jangada.etcd.rpc.AuthRoleGetRequest;
import io.jangada.etcd.rpc.AuthRoleGrantPermissionRequest;
import io.jangada.etcd.rpc.AuthRoleListRequest;
import io.jangada.etcd.rpc.AuthStatusRequest;
import io.jangada.etcd.rpc.AuthUserAddRequest;
import io.jangada.etcd.rpc.AuthUserChangePasswordRequest;
import io.jangada.etcd.rpc.AuthUserGetRequest;
import io.jangada.etcd.rpc.AuthUserGrantRoleRequest;
import io.jangada.etcd.rpc.AuthUserListRequest;
import io.jangada.etcd.rpc.AuthenticateRequest;
import io.jangada.etcd.rpc.AuthenticateResponse;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.kv.BackupState;
import io.jangada.server.auth.PasswordHash;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests users, roles and logins as a client sees them. */
@Execution(ExecutionMode.CONCURRENT)
class AuthServiceTest {
    private static final String LOGIN_FAILED =
            "INVALID_ARGUMENT etcdserver: authentication failed, invalid user ID or password";

    private final TestPort port = new TestPort();
    private final AuthGrpc.AuthBlockingStub auth = port.client().build(AuthGrpc.AuthBlockingStub.class);

    @AfterEach
    void close() {
        port.close();
    }

    static void assertError(ThrowingCallable call, String expected) {
        assertThatThrownBy(call).isInstanceOfSatisfying(StatusRuntimeException.class, failure -> {
            Status status = failure.getStatus();
            assertThat(status.getCode() + " " + status.getDescription()).isEqualTo(expected);
        });
    }

    private void addUser(String name, String password, String... roles) {
        auth.userAdd(AuthUserAddRequest.newBuilder()
                .setName(name)
                .setPassword(password)
                .build());
        for (String role : roles) {
            auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                    .setUser(name)
                    .setRole(role)
                    .build());
        }
    }

    private String login(String name, String password) {
        return auth.authenticate(AuthenticateRequest.newBuilder()
                        .setName(name)
                        .setPassword(password)
                        .build())
                .getToken();
    }

    private KVGrpc.KVBlockingStub kv(String token) {
        return port.client().setHeader("token", token).build(KVGrpc.KVBlockingStub.class);
    }

    /** These are the steps in etcd's documentation. */
    @Test
    void usersLogInAndUseTheirPermissions() {
        auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("reader").build());
        auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName("reader")
                .setPerm(Permission.newBuilder()
                        .setPermType(Permission.Type.READ)
                        .setKey(bytes("a")))
                .build());
        addUser("root", "r", "root");
        addUser("u", "pw", "reader");
        auth.authEnable(AuthEnableRequest.getDefaultInstance());

        RangeRequest read = RangeRequest.newBuilder().setKey(bytes("a")).build();
        PutRequest write = PutRequest.newBuilder().setKey(bytes("a")).build();
        KVGrpc.KVBlockingStub user = kv(login("u", "pw"));
        assertThat(user.range(read).getCount()).isZero();
        assertError(() -> user.put(write), "PERMISSION_DENIED etcdserver: permission denied");
        assertError(
                () -> user.range(read.toBuilder().setKey(bytes("b")).build()),
                "PERMISSION_DENIED etcdserver: permission denied");
        String root = login("root", "r");
        assertThat(kv(root).put(write).getHeader().getRevision()).isEqualTo(2);
        assertError(
                () -> port.client().build(KVGrpc.KVBlockingStub.class).range(read),
                "INVALID_ARGUMENT etcdserver: user name is empty");
        assertError(() -> kv("x").range(read), "UNAUTHENTICATED etcdserver: invalid auth token");

        AuthGrpc.AuthBlockingStub asRoot =
                port.client().setHeader("token", root).build(AuthGrpc.AuthBlockingStub.class);
        asRoot.userChangePassword(AuthUserChangePasswordRequest.newBuilder()
                .setName("u")
                .setPassword("new")
                .build());
        assertError(() -> user.range(read), "INVALID_ARGUMENT etcdserver: revision of auth store is old");
        assertError(() -> login("u", "pw"), LOGIN_FAILED);
        assertThat(kv(login("u", "new")).range(read).getCount()).isEqualTo(1);
        asRoot.authDisable(AuthDisableRequest.getDefaultInstance());
        assertThat(kv("x").range(read).getCount()).isEqualTo(1);
        assertError(() -> login("u", "new"), "FAILED_PRECONDITION etcdserver: authentication is not enabled");
    }

    /** Backups do not contain the key for tokens. */
    @Test
    void usersLogInAfterABackupWasRestored() throws IOException {
        addUser("root", "r", "root");
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
        String old = login("root", "r");
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        try (BackupState state = port.store().backup()) {
            state.writeTo(backup);
        }
        port.store().restore(port.store().lastApplied(), 1, new ByteArrayInputStream(backup.toByteArray()));
        RangeRequest read = RangeRequest.newBuilder().setKey(bytes("a")).build();
        assertError(() -> kv(old).range(read), "UNAUTHENTICATED etcdserver: invalid auth token");
        assertThat(kv(login("root", "r")).range(read).getCount()).isZero();
    }

    @Test
    void failedLoginsRevealNothingAndAreLimited() {
        addUser("u", "pw");
        new TestUsers(port).add("without-password");
        assertError(() -> login("u", "x"), LOGIN_FAILED);
        assertError(() -> login("none", "x"), LOGIN_FAILED);
        assertError(() -> login("without-password", ""), LOGIN_FAILED);
        assertThat(login("u", "pw")).isNotEmpty();
        for (int i = 1; i < 10; i++) {
            assertError(() -> login("none", "x"), LOGIN_FAILED);
        }
        // A slow machine misses the first pauses. They double with each failure, up to a minute.
        assertThat(Stream.generate(() -> loginFrom("127.0.0.1", "none"))
                        .limit(8)
                        .anyMatch(answer -> answer.contains("too many failed logins of this user")))
                .isTrue();
        assertThat(login("u", "pw")).isNotEmpty();
        assumeFalse(OS.MAC.isCurrentOs(), "needs a second loopback address");
        assertThat(loginFrom("127.0.0.2", "none")).contains("authentication failed");
    }

    /** Returns the response to a login over HTTP from another address of this machine. */
    private String loginFrom(String address, String user) {
        URI server = URI.create("http://" + port.authority());
        try (Socket socket = new Socket(server.getHost(), server.getPort(), InetAddress.getByName(address), 0)) {
            String body = "{\"name\":\"" + user + "\"}";
            String request = "POST /v3/auth/authenticate HTTP/1.1\r\nHost: a\r\nConnection: close\r\nContent-Length: "
                    + body.length() + "\r\n\r\n" + body;
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void listsAndDetailsAreThoseOfEtcd() {
        auth.userAdd(AuthUserAddRequest.newBuilder()
                .setName("u")
                .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                .build());
        auth.roleAdd(AuthRoleAddRequest.newBuilder().setName("r").build());
        auth.userGrantRole(
                AuthUserGrantRoleRequest.newBuilder().setUser("u").setRole("r").build());
        Permission permission = Permission.newBuilder()
                .setPermType(Permission.Type.READWRITE)
                .setKey(bytes("a"))
                .setRangeEnd(bytes("b"))
                .build();
        auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName("r")
                .setPerm(permission)
                .build());
        assertThat(auth.userList(AuthUserListRequest.getDefaultInstance()).getUsersList())
                .containsExactly("u");
        assertThat(auth.roleList(AuthRoleListRequest.getDefaultInstance()).getRolesList())
                .containsExactly("r");
        assertThat(auth.userGet(AuthUserGetRequest.newBuilder().setName("u").build())
                        .getRolesList())
                .containsExactly("r");
        assertThat(auth.roleGet(AuthRoleGetRequest.newBuilder().setRole("r").build())
                        .getPermList())
                .containsExactly(permission);
        assertThat(auth.authStatus(AuthStatusRequest.getDefaultInstance()))
                .satisfies(status -> assertThat(status.getEnabled()).isFalse())
                .satisfies(status -> assertThat(status.getAuthRevision()).isEqualTo(5));
        assertError(
                () -> auth.roleGrantPermission(
                        AuthRoleGrantPermissionRequest.newBuilder().setName("r").build()),
                "INVALID_ARGUMENT etcdserver: permission not given");
        assertError(
                () -> auth.userAdd(AuthUserAddRequest.getDefaultInstance()),
                "INVALID_ARGUMENT etcdserver: user name is empty");
    }

    private static AuthUserChangePasswordRequest.Builder passwordOf(String user) {
        return AuthUserChangePasswordRequest.newBuilder().setName(user);
    }

    @Test
    void aPasswordThatWouldNotBeStoredIsRejected() {
        addUser("u", "pw");
        AuthUserAddRequest robot = AuthUserAddRequest.newBuilder()
                .setName("robot")
                .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                .build();
        assertThatThrownBy(
                        () -> auth.userAdd(robot.toBuilder().setPassword("pw").build()))
                .hasMessageContainingAll("INVALID_ARGUMENT", "no_password");
        assertThatThrownBy(() ->
                        auth.userAdd(robot.toBuilder().setHashedPassword("JDJh").build()))
                .hasMessageContainingAll("INVALID_ARGUMENT", "no_password");
        auth.userAdd(robot);
        assertThatThrownBy(() -> auth.userChangePassword(
                        passwordOf("robot").setPassword("pw").build()))
                .hasMessageContainingAll("FAILED_PRECONDITION", "without a password");
        assertThatThrownBy(() -> auth.userChangePassword(
                        passwordOf("u").setHashedPassword("JDJh").build()))
                .hasMessageContainingAll("INVALID_ARGUMENT", "hashedPassword");
        new TestUsers(port);
        assertError(() -> login("u", ""), LOGIN_FAILED);
        assertThat(login("u", "pw")).isNotEmpty();
    }

    @Test
    void aBcryptHashIsAccepted() {
        addUser("u", "pw");
        String longest = "ü".repeat(36);
        String hash = PasswordHash.bcryptOf(longest);
        assertThatThrownBy(() -> changeToHash(hash.replace("$04$", "$15$"))).hasMessageContaining("at most 14");
        changeToHash(hash);
        new TestUsers(port);
        assertError(() -> login("u", "pw"), LOGIN_FAILED);
        assertThat(login("u", longest)).isNotEmpty();
        assertThat(login("u", longest + "ignored, as in etcd")).isNotEmpty();
    }

    @Test
    void newPasswordsUseBcrypt() {
        addUser("u", "pw");
        assertThat(port.store().auth().users().values())
                .singleElement()
                .matches(user -> PasswordHash.isBcrypt(user.passwordHash()));
    }

    private void changeToHash(String hash) {
        String field = Base64.getEncoder().encodeToString(hash.getBytes(StandardCharsets.US_ASCII));
        auth.userChangePassword(passwordOf("u").setHashedPassword(field).build());
    }

    @Test
    void anEmptyPasswordLocksTheUserOutUntilTheNextChange() {
        addUser("u", "pw");
        auth.userChangePassword(passwordOf("u").build());
        TestUsers users = new TestUsers(port);
        assertError(() -> login("u", ""), LOGIN_FAILED);
        assertError(() -> login("u", "pw"), LOGIN_FAILED);
        users.client("root", AuthGrpc.AuthBlockingStub.class)
                .userChangePassword(passwordOf("u").setPassword("new").build());
        assertThat(login("u", "new")).isNotEmpty();
    }

    @Test
    void longNamesAndPasswordsAreRejected() {
        String longest = "x".repeat(4_096);
        assertThatThrownBy(() -> addUser(longest + "x", "pw")).hasMessageContainingAll("INVALID_ARGUMENT", "4096");
        assertThatThrownBy(() -> addUser("u", longest + "x")).hasMessageContainingAll("INVALID_ARGUMENT", "4096");
        addUser(longest, longest);
        new TestUsers(port);
        assertThat(login(longest, longest)).isNotEmpty();
        assertThatThrownBy(() -> login(longest + "x", "pw")).hasMessageContainingAll("INVALID_ARGUMENT", "4096");
    }

    @Test
    void manyLoginsAtOnceWait() throws Exception {
        addUser("u", "pw");
        new TestUsers(port);
        AuthGrpc.AuthFutureStub calls = port.client().build(AuthGrpc.AuthFutureStub.class);
        AuthenticateRequest request =
                AuthenticateRequest.newBuilder().setName("u").setPassword("pw").build();
        for (Future<AuthenticateResponse> login :
                Stream.generate(() -> calls.authenticate(request)).limit(50).toList()) {
            assertThat(login.get().getToken()).isNotEmpty();
        }
    }
}
