package io.jangada.server.api;

import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.jangada.api.error.OverloadedException;
import io.jangada.etcd.admin.AdminGrpc;
import io.jangada.etcd.election.ElectionGrpc;
import io.jangada.etcd.lock.LockGrpc;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.ClusterGrpc;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.server.config.ServerLimits;
import io.jangada.server.grpc.GrpcLimits;
import io.jangada.server.grpc.LazyService;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Creates the gRPC services of the API. Methods that are not implemented return {@code Unimplemented}. */
public final class ApiServices {

    /** The number of bytes by which a message may exceed the maximum request size, as in etcd. */
    private static final int MESSAGE_OVERHEAD_BYTES = 512 * 1024;

    private ApiServices() {}

    /** Returns the maximum size of a message. */
    public static int maxMessageBytes(Backend backend) {
        return backend.limits().maxRequestBytes() + MESSAGE_OVERHEAD_BYTES;
    }

    /** Returns the limits for calls. They count rejected requests in {@code rejections}. */
    public static GrpcLimits limits(Backend backend, RejectionCounts rejections) {
        return new GrpcLimits(
                maxMessageBytes(backend),
                backend.memory().requests(),
                () -> rejections.count(OverloadedException.Limit.WORK),
                GrpcErrors::statusOf);
    }

    /** Returns the services of one node. */
    public static List<LazyService> of(Backend backend, RejectionCounts rejections, OpenStreams streams) {
        ServerLimits limits = backend.limits();
        Headers headers = new Headers(backend.clusterView(), backend.node());
        CallLimits calls = new CallLimits(limits.requestTimeout(), limits.slowRequest(), backend.memory(), rejections);
        Commands commands = new Commands(backend);
        WaitingLine line = new WaitingLine(
                backend.store(), backend.access(), commands, backend.readPool().small());
        Waiting waiting = new Waiting(commands, line, streams);
        Map<String, Supplier<ServerServiceDefinition>> services = new LinkedHashMap<>();
        services.put(KVGrpc.SERVICE_NAME, () -> NestedTransactions.in(new KvService(backend, headers, calls)));
        services.put(ClusterGrpc.SERVICE_NAME, () -> new ClusterService(backend, headers, calls).bindService());
        services.put(MaintenanceGrpc.SERVICE_NAME, () -> new MaintenanceService(backend, headers, commands, calls)
                .bindService());
        services.put(AdminGrpc.SERVICE_NAME, () -> new AdminService(backend, headers, calls).bindService());
        services.put(WatchGrpc.SERVICE_NAME, () -> new WatchService(backend, headers, streams).bindService());
        services.put(LeaseGrpc.SERVICE_NAME, () -> new LeaseService(backend, headers, commands, calls, streams)
                .bindService());
        services.put(LockGrpc.SERVICE_NAME, () -> new LockService(backend.store(), headers, commands, waiting, calls)
                .bindService());
        services.put(
                ElectionGrpc.SERVICE_NAME,
                () -> new ElectionService(backend, headers, commands, waiting, calls, streams).bindService());
        services.put(AuthGrpc.SERVICE_NAME, () -> new AuthService(backend, headers, commands, calls).bindService());
        List<LazyService> all = new ArrayList<>();
        services.forEach((name, service) -> all.add(new LazyService(
                name, () -> ServerInterceptors.intercept(service.get(), new CallChecks(backend, rejections)))));
        return all;
    }
}
