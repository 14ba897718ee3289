package io.jangada.server.api;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.StreamObserver;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.ClientStream;
import io.jangada.server.api.call.OpenStreams;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.cluster.DamageWatch;
import io.jangada.server.cluster.LeaderWatch;
import io.jangada.server.cluster.Rebuild;

/**
 * The standard health service of gRPC. As in etcd, the only service name is the empty one, for the whole server. Its
 * status is {@code SERVING} while this member runs, has caught up, knows a leader, has a vote and has found no damage.
 */
final class HealthService extends HealthGrpc.HealthImplBase {
    private final LeaderWatch leader;
    private final ClusterView clusterView;
    private final DamageWatch damage;
    private final Rebuild rebuild;
    private final OpenStreams streams;

    HealthService(Backend backend, OpenStreams streams) {
        this.leader = backend.watch();
        this.clusterView = backend.clusterView();
        this.damage = backend.damage();
        this.rebuild = backend.rebuild();
        this.streams = streams;
    }

    @Override
    public void check(HealthCheckRequest request, StreamObserver<HealthCheckResponse> observer) {
        ServingStatus status = statusOf(request.getService());
        if (status == ServingStatus.SERVICE_UNKNOWN) {
            observer.onError(new StatusRuntimeException(Status.NOT_FOUND.withDescription("unknown service "
                    + request.getService() + ". Use the empty name, which stands for the whole server")));
            return;
        }
        observer.onNext(response(status));
        observer.onCompleted();
    }

    @Override
    public void watch(HealthCheckRequest request, StreamObserver<HealthCheckResponse> observer) {
        StatusStream stream = new StatusStream(observer, request.getService());
        stream.open();
        stream.ready();
    }

    private ServingStatus statusOf(String service) {
        if (!service.isEmpty()) {
            return ServingStatus.SERVICE_UNKNOWN;
        }
        return leader.leaderKnown()
                        && rebuild.mayAnswer()
                        && !clusterView.isLearner()
                        && damage.found().isEmpty()
                ? ServingStatus.SERVING
                : ServingStatus.NOT_SERVING;
    }

    private static HealthCheckResponse response(ServingStatus status) {
        return HealthCheckResponse.newBuilder().setStatus(status).build();
    }

    /** Sends the current status and each change of it. A slow client misses short changes. */
    private final class StatusStream extends ClientStream<HealthCheckResponse> {
        private final String service;
        private final Runnable update = this::update;
        private ServingStatus sent = ServingStatus.UNKNOWN;

        StatusStream(StreamObserver<HealthCheckResponse> observer, String service) {
            super(observer, streams);
            this.service = service;
        }

        @Override
        public void ready() {
            if (!isReady()) {
                // This method is called again when the client has received the previous status.
                return;
            }
            long seen = leader.generation();
            ServingStatus status = statusOf(service);
            if (status != sent) {
                sent = status;
                send(response(status));
            }
            leader.onChangeSince(seen, update);
        }

        private void update() {
            eventLoop().execute(this::ready);
        }

        @Override
        public void close() {
            leader.forget(update);
        }
    }
}
