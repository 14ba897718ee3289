package io.jangada.server.api;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.jangada.etcd.admin.StateRequest;
import io.jangada.etcd.admin.UsageRequest;
import io.jangada.etcd.election.ElectionGrpc;
import io.jangada.etcd.lock.LockGrpc;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.SnapshotRequest;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.server.api.call.Backend;
import io.jangada.server.auth.CallAccess;
import io.jangada.server.cluster.ActiveAlarms;
import io.jangada.server.net.ServerError;
import io.jangada.server.rpc.IncomingCall;
import io.netty.channel.Channel;
import io.netty.util.AsciiString;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The checks that each call passes before its service. The first one that fails decides the error. */
final class Gate {
    private static final AsciiString CLIENT_API_VERSION = AsciiString.cached("client-api-version");
    private static final Pattern SINCE_3_6 = Pattern.compile("(3\\.([6-9]|\\d\\d+)|([4-9]|\\d\\d+)\\.\\d+)(\\..*)?");
    private static final Set<String> SERVICES_WITH_KEYS = Set.of(
            KVGrpc.SERVICE_NAME,
            WatchGrpc.SERVICE_NAME,
            LeaseGrpc.SERVICE_NAME,
            LockGrpc.SERVICE_NAME,
            ElectionGrpc.SERVICE_NAME);

    private final List<Check> checks = List.of(
            new Check(Scope.CALL, Gate::apiVersion),
            new Check(Scope.CALL, this::leader),
            new Check(Scope.CALL, this::learner),
            new Check(Scope.CALL, this::rebuild),
            new Check(Scope.REQUEST, this::credentials),
            new Check(Scope.REQUEST, this::corruption));

    private final Backend backend;
    private final CallAccess access;
    private final ActiveAlarms alarms;
    private final boolean needsUsers;

    /** The part of a stream of requests to which a check applies: its start, or each request. Other calls pass both. */
    private enum Scope {
        CALL,
        REQUEST
    }

    private record Check(Scope scope, Rule rule) {}

    private interface Rule {
        @Nullable
        Status errorFor(IncomingCall call, MethodDescriptor<?, ?> method, @Nullable Object request);
    }

    Gate(Backend backend) {
        this.backend = backend;
        this.access = new CallAccess(backend.access());
        this.alarms = backend.alarms();
        this.needsUsers = backend.needsUsers();
    }

    /**
     * Returns why the current call is rejected, or null if it is allowed.
     *
     * @param request null at the start of a stream of requests
     */
    @Nullable
    Status errorFor(IncomingCall call, MethodDescriptor<?, ?> method, @Nullable Object request) {
        Scope ofStream = request == null ? Scope.CALL : Scope.REQUEST;
        for (Check check : checks) {
            if (method.getType().clientSendsOneMessage() || check.scope() == ofStream) {
                Status error = check.rule().errorFor(call, method, request);
                if (error != null) {
                    return error;
                }
            }
        }
        return null;
    }

    /** The version must be UTF-8. Header values have one character for each byte, and invalid bytes become U+FFFD. */
    private static @Nullable Status apiVersion(
            IncomingCall call, MethodDescriptor<?, ?> method, @Nullable Object request) {
        String version = call.metadata(CLIENT_API_VERSION);
        boolean invalid = version != null
                && new String(version.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8).contains("\uFFFD");
        return invalid ? ServerError.INVALID_CLIENT_API_VERSION.status() : null;
    }

    private @Nullable Status leader(IncomingCall call, MethodDescriptor<?, ?> method, @Nullable Object request) {
        return call.requiresLeader() && !backend.watch().leaderKnown() ? ServerError.NO_LEADER.status() : null;
    }

    /**
     * A member without a vote sends clients to a voter, as in etcd. etcd's client in Go repeats a single request only
     * after the exact error of its own version, whose code has changed in 3.6. All versions reopen a stream of requests
     * after {@code Unavailable}.
     */
    private @Nullable Status learner(IncomingCall call, MethodDescriptor<?, ?> method, @Nullable Object request) {
        // Installers use a new voter as soon as it is healthy, which can be a moment before its promotion.
        if (!backend.clusterView().staysLearner() || isForLearners(request)) {
            return null;
        }
        String version = call.metadata(CLIENT_API_VERSION);
        return request != null && version != null && SINCE_3_6.matcher(version).matches()
                ? ServerError.NOT_FOR_LEARNERS_SINCE_3_6.status()
                : ServerError.NOT_FOR_LEARNERS.status();
    }

    /** Returns whether a learner accepts this request: a serializable read, a status request or a backup. */
    static boolean isForLearners(@Nullable Object request) {
        return request instanceof RangeRequest range
                ? range.getSerializable()
                : request instanceof StatusRequest
                        || request instanceof StateRequest
                        || request instanceof UsageRequest
                        || request instanceof SnapshotRequest;
    }

    /** A store that is being rebuilt answers only the requests that show its progress. */
    private @Nullable Status rebuild(IncomingCall call, MethodDescriptor<?, ?> method, @Nullable Object request) {
        boolean needsNoStore = (request instanceof StatusRequest || request instanceof StateRequest)
                && credentials(call, method, request) == null;
        if (needsNoStore || backend.rebuild().mayAnswer()) {
            return null;
        }
        return (backend.rebuild().lacksSpace() ? ServerError.BEHIND_FULL_DISK : ServerError.REBUILDING).status();
    }

    private @Nullable Status credentials(IncomingCall call, MethodDescriptor<?, ?> method, @Nullable Object request) {
        if (needsUsers
                && !backend.access().state().isEnabled()
                && (isFromOtherMachine(call.channel()) || call.isForwarded())) {
            return ServerError.NEEDS_USERS.status();
        }
        return access.errorFor(method.getFullMethodName(), String.valueOf(method.getServiceName()));
    }

    /** A program that connects to an address of its own machine gets that address as its source. */
    private static boolean isFromOtherMachine(Channel connection) {
        return connection.remoteAddress() instanceof InetSocketAddress remote
                && connection.localAddress() instanceof InetSocketAddress own
                && !remote.getAddress().isLoopbackAddress()
                && !remote.getAddress().equals(own.getAddress());
    }

    /** A member with the alarm CORRUPT serves no keys, as in etcd. {@code Writes} handles the alarm NOSPACE. */
    private @Nullable Status corruption(IncomingCall call, MethodDescriptor<?, ?> method, @Nullable Object request) {
        boolean rejected = alarms.isAnyRaised()
                && (SERVICES_WITH_KEYS.contains(method.getServiceName()) || request instanceof SnapshotRequest)
                && alarms.isCorrupt();
        return rejected ? ServerError.CORRUPT.status() : null;
    }
}
