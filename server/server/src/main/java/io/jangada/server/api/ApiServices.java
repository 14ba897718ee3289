package io.jangada.server.api;

import io.grpc.ServerServiceDefinition;
import io.grpc.health.v1.HealthGrpc;
import io.jangada.api.internal.MemberReports;
import io.jangada.etcd.admin.AdminGrpc;
import io.jangada.etcd.admin.MemberReport;
import io.jangada.etcd.election.ElectionGrpc;
import io.jangada.etcd.lock.LockGrpc;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.ClusterGrpc;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.StatusResponse;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.OpenStreams;
import io.jangada.server.api.call.Refusals;
import io.jangada.server.api.message.EtcdHeaders;
import io.jangada.server.api.message.GrpcErrors;
import io.jangada.server.auth.Caller;
import io.jangada.server.cluster.Rebuild;
import io.jangada.server.measure.CallCounts;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import io.jangada.server.rpc.CallRules;
import io.jangada.server.rpc.GrpcServices;
import io.jangada.server.rpc.IncomingCall;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC services of one node. Each is created at its first call, because that loads hundreds of classes.
 * Thread-safe.
 */
public final class ApiServices implements GrpcServices.Source {

    /** The number of bytes by which a message may exceed the maximum request size, as in etcd. */
    private static final int MESSAGE_OVERHEAD_BYTES = 512 * 1024;

    /** Fewer than the default limits of the open commands and of the queue for reads. */
    private static final int BUSY_REQUESTS = 4_000;

    /** Clients can raise any number of alarms. */
    private static final int MAX_REPORTED_ERRORS = 100;

    /** The services that reflection describes. */
    private static final List<String> DESCRIBED = List.of(
            KVGrpc.SERVICE_NAME,
            ClusterGrpc.SERVICE_NAME,
            MaintenanceGrpc.SERVICE_NAME,
            AdminGrpc.SERVICE_NAME,
            WatchGrpc.SERVICE_NAME,
            LeaseGrpc.SERVICE_NAME,
            LockGrpc.SERVICE_NAME,
            ElectionGrpc.SERVICE_NAME,
            AuthGrpc.SERVICE_NAME,
            HealthGrpc.SERVICE_NAME);

    private final Backend backend;
    private final OpenStreams streams;
    private final KeyUsage usage;
    private final EtcdHeaders headers;
    private final Commands commands;
    private final Map<String, ServerServiceDefinition> created = new HashMap<>();
    private @Nullable WaitingClients waiting;

    public ApiServices(Backend backend, OpenStreams streams, KeyUsage usage) {
        // Services are created for their first call, but a missing library must fail the start.
        Class<?> _ = KVGrpc.class;
        this.backend = backend;
        this.streams = streams;
        this.usage = usage;
        this.headers = new EtcdHeaders(backend.clusterView(), backend.node());
        this.commands = new Commands(backend);
        if (backend.node() instanceof MemberReports members) {
            members.reportWith(this::report);
        }
    }

    /** Returns the report for a member at which {@code jangada status} asks. */
    private byte[] report() {
        StatusResponse status = new MaintenanceService(backend, headers, commands).status();
        List<String> errors =
                status.getErrorsList().stream().limit(MAX_REPORTED_ERRORS).toList();
        return MemberReport.newBuilder()
                .setStatus(status.toBuilder().clearErrors().addAllErrors(errors))
                .setState(new AdminService(backend, headers, commands, usage).state())
                .build()
                .toByteArray();
    }

    /** Returns the limits for calls. */
    public static CallRules limits(Backend backend) {
        return new CallRules(
                backend.limits().maxRequestBytes() + MESSAGE_OVERHEAD_BYTES,
                method -> requireUser(backend, method),
                () -> backend.requests().pending()
                                + backend.readPool().small().getQueue().size()
                        > BUSY_REQUESTS,
                () -> backend.rebuild().state() == Rebuild.State.CURRENT,
                GrpcErrors::statusOf,
                new CallCounts(() -> backend.access().nameOf(Caller.current())));
    }

    private static CompletableFuture<?> requireUser(Backend backend, String method) {
        if (method.equals("etcdserverpb.Auth/Authenticate")) {
            throw new ServerException(ServerError.CREDENTIALS_TOO_LONG);
        }
        Caller caller = Caller.current();
        Runnable check = () -> backend.access().requireUser(caller);
        CompletableFuture<?> current = Refusals.confirmIfRefused(backend, IncomingCall.current(), false, check);
        return current == null ? CompletableFuture.completedFuture(null) : current.thenRun(check);
    }

    @Override
    public synchronized @Nullable ServerServiceDefinition find(String name) {
        ServerServiceDefinition service = created.get(name);
        if (service == null) {
            service = create(name);
            if (service != null) {
                created.put(name, service);
            }
        }
        return service;
    }

    /** The standard services of gRPC have no checks, so a learner has them too. */
    private @Nullable ServerServiceDefinition create(String name) {
        return switch (name) {
            case KVGrpc.SERVICE_NAME -> new KvService(backend, commands, headers).definition(backend);
            case ClusterGrpc.SERVICE_NAME -> new ClusterService(backend, headers).definition(backend);
            case MaintenanceGrpc.SERVICE_NAME -> new MaintenanceService(backend, headers, commands).definition();
            case AdminGrpc.SERVICE_NAME -> new AdminService(backend, headers, commands, usage).definition();
            case WatchGrpc.SERVICE_NAME -> new WatchService(backend, headers, streams).definition();
            case LeaseGrpc.SERVICE_NAME -> new LeaseService(backend, headers, commands, streams).definition();
            case LockGrpc.SERVICE_NAME ->
                new LockService(backend.store(), headers, commands, waiting()).definition(backend);
            case ElectionGrpc.SERVICE_NAME ->
                new ElectionService(backend, headers, waiting(), streams).definition(backend);
            case AuthGrpc.SERVICE_NAME -> new AuthService(backend, headers, commands).definition(backend);
            case HealthGrpc.SERVICE_NAME -> new HealthService(backend, streams).bindService();
            case ReflectionService.NAME, ReflectionService.FORMER_NAME ->
                ReflectionService.of(
                        name,
                        DESCRIBED.stream()
                                .map(other -> Objects.requireNonNull(find(other)))
                                .toList());
            default -> null;
        };
    }

    private WaitingClients waiting() {
        if (waiting == null) {
            WaitingLine line = new WaitingLine(backend.store(), backend.access(), commands, backend.readPool());
            waiting = new WaitingClients(commands, line, streams);
        }
        return waiting;
    }
}
