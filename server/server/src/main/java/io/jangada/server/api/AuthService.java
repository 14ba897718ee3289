package io.jangada.server.api;

import io.jangada.server.auth.AuthUpgrade;
import com.google.protobuf.MessageLite;
import io.grpc.stub.StreamObserver;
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
import io.jangada.server.auth.Caller;
import io.jangada.server.auth.LoginConnection;
import io.jangada.server.auth.Logins;
import io.jangada.server.auth.Passwords;
import io.jangada.server.cluster.LeaderWatch;
import io.jangada.server.config.ServerLimits;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** The Auth service: users, roles, permissions and tokens. */
final class AuthService extends AuthGrpc.AuthImplBase {
    private final AccessControl access;
    private final Passwords passwords;
    private final Logins logins;
    private final AuthUpgrade upgrade;
    private final long upgradeNanos;
    private final LeaderWatch watch;
    private final EtcdHeaders headers;
    private final Commands commands;
    private final ServerLimits limits;
    private final StoreReads reads;

    AuthService(Backend backend, EtcdHeaders headers, Commands commands, ServerLimits limits) {
        this.access = backend.access();
        this.passwords =
                new Passwords(backend.readPool().dedicated(), backend.requests().clock()::nanoTime, backend.budget());
        this.logins = new Logins(access, passwords);
        this.upgrade = new AuthUpgrade(access, backend.requests());
        this.upgradeNanos = backend.timing().electionTimeoutMinNanos() / 2;
        this.watch = backend.watch();
        this.headers = headers;
        this.commands = commands;
        this.limits = limits;
        this.reads = new StoreReads(backend.readPool());
    }

    @Override
    public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> observer) {
        UnaryCall<AuthenticateResponse> call = UnaryCall.beginWaiting("authenticate", observer, limits);
        LoginConnection connection = LoginConnection.current();
        call.step(() -> {
            Passwords.requireShort(request.getName());
            Passwords.requireShort(request.getPassword());
            Supplier<CompletableFuture<String>> login = () -> logins.login(
                    request.getName(),
                    request.getPassword(),
                    connection,
                    call::whenCancelled,
                    change -> commands.propose(change, Caller.SERVER, call.eventLoop()));
            call.replyAfter(withCurrentUsers(login, call), token -> AuthenticateResponse.newBuilder()
                    .setHeader(header())
                    .setToken(token)
                    .build());
        });
    }

    /**
     * Runs a login with the latest users. Without a leader, the users that this member knows are enough, so that an
     * operator can save a backup. A token for a replaced password is invalid on every member that knows the new one.
     */
    private CompletableFuture<String> withCurrentUsers(Supplier<CompletableFuture<String>> login, UnaryCall<?> call) {
        Supplier<CompletableFuture<String>> confirmed =
                () -> commands.readBarrier(call).thenCompose(index -> login.get());
        return watch.leaderKnown() ? confirmed.get() : login.get().exceptionallyCompose(failure -> confirmed.get());
    }

    private ResponseHeader header() {
        return headers.at(commands.revision());
    }

    @Override
    public void authStatus(AuthStatusRequest request, StreamObserver<AuthStatusResponse> observer) {
        read("auth status", observer, (state, caller) -> {
            return AuthStatusResponse.newBuilder()
                    .setHeader(header())
                    .setEnabled(state.isEnabled())
                    .setAuthRevision(state.revision())
                    .build();
        });
    }

    @Override
    public void userGet(AuthUserGetRequest request, StreamObserver<AuthUserGetResponse> observer) {
        read("user get", observer, (state, caller) -> {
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

    @Override
    public void userList(AuthUserListRequest request, StreamObserver<AuthUserListResponse> observer) {
        read("user list", observer, (state, caller) -> {
            access.requireRoot(caller);
            return AuthUserListResponse.newBuilder()
                    .setHeader(header())
                    .addAllUsers(state.users().keySet())
                    .build();
        });
    }

    @Override
    public void roleGet(AuthRoleGetRequest request, StreamObserver<AuthRoleGetResponse> observer) {
        read("role get", observer, (state, caller) -> {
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

    @Override
    public void roleList(AuthRoleListRequest request, StreamObserver<AuthRoleListResponse> observer) {
        read("role list", observer, (state, caller) -> {
            access.requireRoot(caller);
            return AuthRoleListResponse.newBuilder()
                    .setHeader(header())
                    .addAllRoles(state.roles().keySet())
                    .build();
        });
    }

    /** Replies with the newest state. */
    private <T extends MessageLite> void read(
            String name, StreamObserver<T> observer, BiFunction<AuthState, Caller, T> answer) {
        UnaryCall<T> call = UnaryCall.begin(name, observer, limits);
        Function<LongConsumer, T> query = StoreReads.whole(() -> answer.apply(access.state(), call.caller()));
        call.step(() -> call.after(commands.readBarrier(call), index -> reads.send(call, query)));
    }

    @Override
    public void userAdd(AuthUserAddRequest request, StreamObserver<AuthUserAddResponse> observer) {
        UnaryCall<AuthUserAddResponse> call = UnaryCall.beginWaiting("user add", observer, limits);
        call.step(() -> {
            access.requireRoot(call.caller());
            Passwords.requireShort(request.getName());
            boolean noPassword = request.getOptions().getNoPassword();
            boolean given = !request.getPassword().isEmpty()
                    || !request.getHashedPassword().isEmpty();
            require(!noPassword || !given, ServerError.PASSWORD_AND_NO_PASSWORD);
            CompletableFuture<String> hashed = noPassword
                    ? CompletableFuture.completedFuture("")
                    : hash(request.getPassword(), request.getHashedPassword(), call);
            execute(
                    call,
                    hashed.thenApply(hash -> new AuthRequest.AddUser(request.getName(), hash)),
                    header -> AuthUserAddResponse.newBuilder().setHeader(header).build());
        });
    }

    @Override
    public void userChangePassword(
            AuthUserChangePasswordRequest request, StreamObserver<AuthUserChangePasswordResponse> observer) {
        UnaryCall<AuthUserChangePasswordResponse> call = UnaryCall.beginWaiting("user passwd", observer, limits);
        call.step(() -> {
            access.requireRoot(call.caller());
            CompletableFuture<String> hashed = hash(request.getPassword(), request.getHashedPassword(), call);
            execute(
                    call,
                    commands.readBarrier(call).thenCombine(hashed, (index, hash) -> {
                        // The store would ignore the password of such a user.
                        User user = access.state().users().get(request.getName());
                        require(user == null || !user.passwordHash().isEmpty(), ServerError.USER_WITHOUT_PASSWORD);
                        return new AuthRequest.ChangePassword(request.getName(), hash);
                    }),
                    header -> AuthUserChangePasswordResponse.newBuilder()
                            .setHeader(header)
                            .build());
        });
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

    @Override
    public void authEnable(AuthEnableRequest request, StreamObserver<AuthEnableResponse> observer) {
        UnaryCall<AuthEnableResponse> call = UnaryCall.begin("auth enable", observer, limits);
        call.step(() -> {
            access.requireRoot(call.caller());
            // The upgrade comes first, so that already the first lease has an owner.
            execute(
                    call,
                    upgrade.attemptWithin(upgradeNanos, call.eventLoop())
                            .thenApply(attempted -> new AuthRequest.Enable(AccessControl.newTokenKey())),
                    header -> AuthEnableResponse.newBuilder().setHeader(header).build());
        });
    }

    @Override
    public void authDisable(AuthDisableRequest request, StreamObserver<AuthDisableResponse> observer) {
        change("auth disable", observer, () -> new AuthRequest.Disable(), header -> AuthDisableResponse.newBuilder()
                .setHeader(header)
                .build());
    }

    @Override
    public void userDelete(AuthUserDeleteRequest request, StreamObserver<AuthUserDeleteResponse> observer) {
        change(
                "user delete",
                observer,
                () -> new AuthRequest.DeleteUser(request.getName()),
                header -> AuthUserDeleteResponse.newBuilder().setHeader(header).build());
    }

    @Override
    public void userGrantRole(AuthUserGrantRoleRequest request, StreamObserver<AuthUserGrantRoleResponse> observer) {
        change(
                "user grant-role",
                observer,
                () -> new AuthRequest.GrantRole(request.getUser(), request.getRole()),
                header ->
                        AuthUserGrantRoleResponse.newBuilder().setHeader(header).build());
    }

    @Override
    public void userRevokeRole(AuthUserRevokeRoleRequest request, StreamObserver<AuthUserRevokeRoleResponse> observer) {
        change(
                "user revoke-role",
                observer,
                () -> new AuthRequest.RevokeRole(request.getName(), request.getRole()),
                header -> AuthUserRevokeRoleResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    @Override
    public void roleAdd(AuthRoleAddRequest request, StreamObserver<AuthRoleAddResponse> observer) {
        change(
                "role add",
                observer,
                () -> new AuthRequest.AddRole(request.getName()),
                header -> AuthRoleAddResponse.newBuilder().setHeader(header).build());
    }

    @Override
    public void roleDelete(AuthRoleDeleteRequest request, StreamObserver<AuthRoleDeleteResponse> observer) {
        change(
                "role delete",
                observer,
                () -> new AuthRequest.DeleteRole(request.getRole()),
                header -> AuthRoleDeleteResponse.newBuilder().setHeader(header).build());
    }

    @Override
    public void roleGrantPermission(
            AuthRoleGrantPermissionRequest request, StreamObserver<AuthRoleGrantPermissionResponse> observer) {
        change(
                "role grant-permission",
                observer,
                () -> new AuthRequest.GrantPermission(request.getName(), PermissionMessages.decode(request)),
                header -> AuthRoleGrantPermissionResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    @Override
    public void roleRevokePermission(
            AuthRoleRevokePermissionRequest request, StreamObserver<AuthRoleRevokePermissionResponse> observer) {
        change(
                "role revoke-permission",
                observer,
                () -> new AuthRequest.RevokePermission(
                        request.getRole(), ByteStrings.of(request.getKey()), ByteStrings.of(request.getRangeEnd())),
                header -> AuthRoleRevokePermissionResponse.newBuilder()
                        .setHeader(header)
                        .build());
    }

    private <T extends MessageLite> void change(
            String name,
            StreamObserver<T> observer,
            Supplier<AuthRequest> request,
            Function<ResponseHeader, T> answer) {
        UnaryCall<T> call = UnaryCall.begin(name, observer, limits);
        call.step(() -> {
            access.requireRoot(call.caller());
            execute(call, CompletableFuture.completedFuture(request.get()), answer);
        });
    }

    private <T extends MessageLite> void execute(
            UnaryCall<T> call, CompletableFuture<AuthRequest> request, Function<ResponseHeader, T> answer) {
        call.replyAfter(
                request.thenCompose(change -> commands.propose(change, call)),
                changed -> answer.apply(headers.at(changed.revision())));
    }
}
