package io.jangada.server.api;

import com.google.protobuf.MessageLite;
import io.grpc.ServerServiceDefinition;
import io.jangada.etcd.rpc.AuthDisableRequest;
import io.jangada.etcd.rpc.AuthDisableResponse;
import io.jangada.etcd.rpc.AuthEnableRequest;
import io.jangada.etcd.rpc.AuthEnableResponse;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.AuthRoleAddRequest;
import io.jangada.etcd.rpc.AuthRoleAddResponse;
import io.jangada.etcd.rpc.AuthRoleDeleteRequest;
import io.jangada.etcd.rpc.AuthRoleDeleteResponse;
import io.jangada.etcd.rpc.AuthRoleGetRequest;
import io.jangada.etcd.rpc.AuthRoleGetResponse;
import io.jangada.etcd.rpc.AuthRoleGrantPermissionRequest;
import io.jangada.etcd.rpc.AuthRoleGrantPermissionResponse;
import io.jangada.etcd.rpc.AuthRoleListRequest;
import io.jangada.etcd.rpc.AuthRoleListResponse;
import io.jangada.etcd.rpc.AuthRoleRevokePermissionRequest;
import io.jangada.etcd.rpc.AuthRoleRevokePermissionResponse;
import io.jangada.etcd.rpc.AuthStatusRequest;
import io.jangada.etcd.rpc.AuthStatusResponse;
import io.jangada.etcd.rpc.AuthUserAddRequest;
import io.jangada.etcd.rpc.AuthUserAddResponse;
import io.jangada.etcd.rpc.AuthUserChangePasswordRequest;
import io.jangada.etcd.rpc.AuthUserChangePasswordResponse;
import io.jangada.etcd.rpc.AuthUserDeleteRequest;
import io.jangada.etcd.rpc.AuthUserDeleteResponse;
import io.jangada.etcd.rpc.AuthUserGetRequest;
import io.jangada.etcd.rpc.AuthUserGetResponse;
import io.jangada.etcd.rpc.AuthUserGrantRoleRequest;
import io.jangada.etcd.rpc.AuthUserGrantRoleResponse;
import io.jangada.etcd.rpc.AuthUserListRequest;
import io.jangada.etcd.rpc.AuthUserListResponse;
import io.jangada.etcd.rpc.AuthUserRevokeRoleRequest;
import io.jangada.etcd.rpc.AuthUserRevokeRoleResponse;
import io.jangada.etcd.rpc.AuthenticateRequest;
import io.jangada.etcd.rpc.AuthenticateResponse;
import io.jangada.etcd.rpc.ResponseHeader;
import io.jangada.kv.auth.AuthState;
import io.jangada.kv.auth.Role;
import io.jangada.kv.auth.User;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvException;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.StoreReads;
import io.jangada.server.api.call.UnaryCall;
import io.jangada.server.api.message.ByteStrings;
import io.jangada.server.api.message.EtcdHeaders;
import io.jangada.server.api.message.PermissionMessages;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.auth.AuthUpgrade;
import io.jangada.server.auth.Caller;
import io.jangada.server.auth.LoginConnection;
import io.jangada.server.auth.Logins;
import io.jangada.server.auth.Passwords;
import io.jangada.server.cluster.LeaderWatch;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** The Auth service: users, roles, permissions and tokens. */
final class AuthService {
    private final AccessControl access;
    private final Passwords passwords;
    private final Logins logins;
    private final AuthUpgrade upgrade;
    private final LeaderWatch watch;
    private final EtcdHeaders headers;
    private final Commands commands;
    private final StoreReads reads;

    AuthService(Backend backend, EtcdHeaders headers, Commands commands) {
        this.access = backend.access();
        this.passwords =
                new Passwords(backend.readPool().dedicated(), backend.requests().clock()::nanoTime, backend.budget());
        this.logins = new Logins(access, passwords);
        this.upgrade = new AuthUpgrade(access, backend.writes());
        this.watch = backend.watch();
        this.headers = headers;
        this.commands = commands;
        this.reads = new StoreReads(backend.readPool());
    }

    ServerServiceDefinition definition(Backend backend) {
        return new ServiceMethods(backend, AuthGrpc.getServiceDescriptor())
                .waiting(AuthGrpc.getAuthenticateMethod(), "authenticate", this::authenticate)
                .unary(AuthGrpc.getAuthStatusMethod(), "auth status", this::authStatus)
                .unary(AuthGrpc.getUserGetMethod(), "user get", this::userGet)
                .unary(AuthGrpc.getUserListMethod(), "user list", this::userList)
                .unary(AuthGrpc.getRoleGetMethod(), "role get", this::roleGet)
                .unary(AuthGrpc.getRoleListMethod(), "role list", this::roleList)
                .waiting(AuthGrpc.getUserAddMethod(), "user add", this::userAdd)
                .waiting(AuthGrpc.getUserChangePasswordMethod(), "user passwd", this::userChangePassword)
                .unary(AuthGrpc.getAuthEnableMethod(), "auth enable", this::authEnable)
                .unary(AuthGrpc.getAuthDisableMethod(), "auth disable", this::authDisable)
                .unary(AuthGrpc.getUserDeleteMethod(), "user delete", this::userDelete)
                .unary(AuthGrpc.getUserGrantRoleMethod(), "user grant-role", this::userGrantRole)
                .unary(AuthGrpc.getUserRevokeRoleMethod(), "user revoke-role", this::userRevokeRole)
                .unary(AuthGrpc.getRoleAddMethod(), "role add", this::roleAdd)
                .unary(AuthGrpc.getRoleDeleteMethod(), "role delete", this::roleDelete)
                .unary(AuthGrpc.getRoleGrantPermissionMethod(), "role grant-permission", this::roleGrantPermission)
                .unary(AuthGrpc.getRoleRevokePermissionMethod(), "role revoke-permission", this::roleRevokePermission)
                .build();
    }

    void authenticate(AuthenticateRequest request, UnaryCall<AuthenticateResponse> call) {
        LoginConnection connection = LoginConnection.current();
        Passwords.requireShort(request.getName());
        Passwords.requireShort(request.getPassword());
        Supplier<CompletableFuture<String>> login = () -> logins.login(
                request.getName(),
                request.getPassword(),
                connection,
                call::whenCancelled,
                change -> commands.propose(change, Caller.SERVER, call.eventLoop()));
        call.replyAfter(
                withCurrentUsers(login, call),
                token -> AuthenticateResponse.newBuilder()
                        .setHeader(header())
                        .setToken(token)
                        .build());
    }

    /**
     * Runs a login with the latest users. Without a leader, the users that this member knows are enough, so that an
     * operator can save a backup. A token for a replaced password is invalid on every member that knows the new one.
     */
    private CompletableFuture<String> withCurrentUsers(Supplier<CompletableFuture<String>> login, UnaryCall<?> call) {
        Supplier<CompletableFuture<String>> confirmed = () -> call.readBarrier().thenCompose(index -> login.get());
        return watch.leaderKnown() ? confirmed.get() : login.get().exceptionallyCompose(failure -> confirmed.get());
    }

    private ResponseHeader header() {
        return headers.at(commands.revision());
    }

    void authStatus(AuthStatusRequest request, UnaryCall<AuthStatusResponse> call) {
        read(call, (state, caller) -> {
            return AuthStatusResponse.newBuilder()
                    .setHeader(header())
                    .setEnabled(state.isEnabled())
                    .setAuthRevision(state.revision())
                    .build();
        });
    }

    void userGet(AuthUserGetRequest request, UnaryCall<AuthUserGetResponse> call) {
        read(call, (state, caller) -> {
            if (!state.isEnabled() || !access.userOf(caller).name().equals(request.getName())) {
                access.requireRoot(caller);
            }
            User user = state.users().get(request.getName());
            if (user == null) {
                throw new KvException(KvError.USER_NOT_FOUND);
            }
            return AuthUserGetResponse.newBuilder()
                    .setHeader(header())
                    .addAllRoles(user.roles())
                    .build();
        });
    }

    void userList(AuthUserListRequest request, UnaryCall<AuthUserListResponse> call) {
        read(call, (state, caller) -> {
            access.requireRoot(caller);
            return AuthUserListResponse.newBuilder()
                    .setHeader(header())
                    .addAllUsers(state.users().keySet())
                    .build();
        });
    }

    void roleGet(AuthRoleGetRequest request, UnaryCall<AuthRoleGetResponse> call) {
        read(call, (state, caller) -> {
            if (!state.isEnabled() || !access.userOf(caller).roles().contains(request.getRole())) {
                access.requireRoot(caller);
            }
            Role role = state.roles().get(request.getRole());
            if (role == null) {
                throw new KvException(KvError.ROLE_NOT_FOUND);
            }
            return AuthRoleGetResponse.newBuilder()
                    .setHeader(header())
                    .addAllPerm(role.permissions().stream()
                            .map(PermissionMessages::encode)
                            .toList())
                    .build();
        });
    }

    void roleList(AuthRoleListRequest request, UnaryCall<AuthRoleListResponse> call) {
        read(call, (state, caller) -> {
            access.requireRoot(caller);
            return AuthRoleListResponse.newBuilder()
                    .setHeader(header())
                    .addAllRoles(state.roles().keySet())
                    .build();
        });
    }

    /** Replies with the newest state. */
    private <T extends MessageLite> void read(UnaryCall<T> call, BiFunction<AuthState, Caller, T> answer) {
        call.whenCurrent(() -> reads.send(call, StoreReads.whole(() -> answer.apply(access.state(), call.caller()))));
    }

    void userAdd(AuthUserAddRequest request, UnaryCall<AuthUserAddResponse> call) {
        access.requireRoot(call.caller());
        Passwords.requireShort(request.getName());
        boolean noPassword = request.getOptions().getNoPassword();
        boolean given =
                !request.getPassword().isEmpty() || !request.getHashedPassword().isEmpty();
        require(!noPassword || !given, ServerError.PASSWORD_AND_NO_PASSWORD);
        CompletableFuture<String> hashed = noPassword
                ? CompletableFuture.completedFuture("")
                : hash(request.getPassword(), request.getHashedPassword(), call);
        execute(
                call,
                hashed.thenApply(hash -> new AuthRequest.AddUser(request.getName(), hash)),
                header -> AuthUserAddResponse.newBuilder().setHeader(header).build());
    }

    void userChangePassword(AuthUserChangePasswordRequest request, UnaryCall<AuthUserChangePasswordResponse> call) {
        access.requireRoot(call.caller());
        CompletableFuture<String> hashed = hash(request.getPassword(), request.getHashedPassword(), call);
        execute(
                call,
                call.readBarrier().thenCombine(hashed, (index, hash) -> {
                    // The store would ignore the password of such a user.
                    User user = access.state().users().get(request.getName());
                    require(user == null || !user.passwordHash().isEmpty(), ServerError.USER_WITHOUT_PASSWORD);
                    return new AuthRequest.ChangePassword(request.getName(), hash);
                }),
                header -> AuthUserChangePasswordResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    private CompletableFuture<String> hash(String password, String hashed, UnaryCall<?> call) {
        if (hashed.isEmpty()) {
            CompletableFuture<String> hash = passwords.hash(password, LoginConnection.current());
            // The queue would keep the request after its charge has ended.
            call.whenCancelled(() -> hash.cancel(false));
            return hash;
        }
        require(password.isEmpty(), ServerError.HASHED_PASSWORD);
        return CompletableFuture.completedFuture(Passwords.decodeHash(hashed));
    }

    private static void require(boolean holds, ServerError otherwise) {
        if (!holds) {
            throw new ServerException(otherwise);
        }
    }

    void authEnable(AuthEnableRequest request, UnaryCall<AuthEnableResponse> call) {
        access.requireRoot(call.caller());
        // The upgrade comes first, so that already the first lease has an owner.
        execute(
                call,
                upgrade.attempt(call.eventLoop())
                        .thenApply(attempted -> new AuthRequest.Enable(AccessControl.newTokenKey())),
                header -> AuthEnableResponse.newBuilder().setHeader(header).build());
    }

    void authDisable(AuthDisableRequest request, UnaryCall<AuthDisableResponse> call) {
        change(
                call,
                () -> new AuthRequest.Disable(),
                header -> AuthDisableResponse.newBuilder().setHeader(header).build());
    }

    void userDelete(AuthUserDeleteRequest request, UnaryCall<AuthUserDeleteResponse> call) {
        change(
                call,
                () -> new AuthRequest.DeleteUser(request.getName()),
                header -> AuthUserDeleteResponse.newBuilder().setHeader(header).build());
    }

    void userGrantRole(AuthUserGrantRoleRequest request, UnaryCall<AuthUserGrantRoleResponse> call) {
        change(
                call,
                () -> new AuthRequest.GrantRole(request.getUser(), request.getRole()),
                header ->
                        AuthUserGrantRoleResponse.newBuilder().setHeader(header).build());
    }

    void userRevokeRole(AuthUserRevokeRoleRequest request, UnaryCall<AuthUserRevokeRoleResponse> call) {
        change(
                call,
                () -> new AuthRequest.RevokeRole(request.getName(), request.getRole()),
                header -> AuthUserRevokeRoleResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    void roleAdd(AuthRoleAddRequest request, UnaryCall<AuthRoleAddResponse> call) {
        change(
                call,
                () -> new AuthRequest.AddRole(request.getName()),
                header -> AuthRoleAddResponse.newBuilder().setHeader(header).build());
    }

    void roleDelete(AuthRoleDeleteRequest request, UnaryCall<AuthRoleDeleteResponse> call) {
        change(
                call,
                () -> new AuthRequest.DeleteRole(request.getRole()),
                header -> AuthRoleDeleteResponse.newBuilder().setHeader(header).build());
    }

    void roleGrantPermission(AuthRoleGrantPermissionRequest request, UnaryCall<AuthRoleGrantPermissionResponse> call) {
        change(
                call,
                () -> new AuthRequest.GrantPermission(request.getName(), PermissionMessages.decode(request)),
                header -> AuthRoleGrantPermissionResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    void roleRevokePermission(
            AuthRoleRevokePermissionRequest request, UnaryCall<AuthRoleRevokePermissionResponse> call) {
        change(
                call,
                () -> new AuthRequest.RevokePermission(
                        request.getRole(), ByteStrings.of(request.getKey()), ByteStrings.of(request.getRangeEnd())),
                header -> AuthRoleRevokePermissionResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    private <T extends MessageLite> void change(
            UnaryCall<T> call, Supplier<AuthRequest> request, Function<ResponseHeader, T> answer) {
        access.requireRoot(call.caller());
        execute(call, CompletableFuture.completedFuture(request.get()), answer);
    }

    private <T extends MessageLite> void execute(
            UnaryCall<T> call, CompletableFuture<AuthRequest> request, Function<ResponseHeader, T> answer) {
        call.replyAfter(
                request.thenCompose(change -> commands.propose(change, call)),
                changed -> answer.apply(headers.at(changed.revision())));
    }
}
