package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.StreamObserver;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.io.IOException;
import java.util.Iterator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the standard services of gRPC: health checks and reflection. */
class StandardServicesTest {
    private static final HealthCheckRequest SERVER = HealthCheckRequest.getDefaultInstance();
    private static final HealthCheckRequest OTHER =
            HealthCheckRequest.newBuilder().setService("etcdserverpb.KV").build();

    private final TestPort port = new TestPort();
    private final HealthGrpc.HealthBlockingStub health = port.client().build(HealthGrpc.HealthBlockingStub.class);

    @AfterEach
    void close() {
        port.close();
    }

    @Test
    void theServerServesOnlyWithALeaderAndAVote() {
        assertThat(health.check(SERVER).getStatus()).isEqualTo(ServingStatus.SERVING);
        port.node().lead(NodeId.NONE, 4);
        assertThat(health.check(SERVER).getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
        port.node().lead(TestPort.OTHER, 5);
        assertThat(health.check(SERVER).getStatus()).isEqualTo(ServingStatus.SERVING);
        port.node().become(Membership.ofVoters(TestPort.OTHER));
        assertThat(health.check(SERVER).getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
    }

    @Test
    void aFailedNodeDoesNotServe() {
        port.node().fail(new IOException("disk broken"));
        assertThat(health.check(SERVER).getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
    }

    @Test
    void aWatchReportsEachChangeUntilTheServerStops() {
        Iterator<HealthCheckResponse> statuses = health.watch(SERVER);
        assertThat(statuses.next().getStatus()).isEqualTo(ServingStatus.SERVING);
        port.node().lead(NodeId.NONE, 4);
        assertThat(statuses.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
        port.node().lead(NodeId.NONE, 5);
        port.node().lead(TestPort.OTHER, 5);
        assertThat(statuses.next().getStatus()).isEqualTo(ServingStatus.SERVING);
        port.stop();
        assertThatThrownBy(statuses::next)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        failure -> assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE));
    }

    /** etcd has no status for single services either. */
    @Test
    void singleServicesAreUnknown() {
        assertThatThrownBy(() -> health.check(OTHER)).isInstanceOfSatisfying(StatusRuntimeException.class, failure -> {
            assertThat(failure.getStatus().getCode()).isEqualTo(Status.Code.NOT_FOUND);
            assertThat(failure.getStatus().getDescription()).startsWith("unknown service etcdserverpb.KV");
        });
        assertThat(health.watch(OTHER).next().getStatus()).isEqualTo(ServingStatus.SERVICE_UNKNOWN);
    }

    @Test
    void reflectionListsAndDescribesAllServices() throws Exception {
        ServerReflectionGrpc.ServerReflectionStub reflection =
                port.client().build(ServerReflectionGrpc.ServerReflectionStub.class);
        Received<ServerReflectionResponse> responses = new Received<>();
        StreamObserver<ServerReflectionRequest> requests = reflection.serverReflectionInfo(responses);
        requests.onNext(ServerReflectionRequest.newBuilder().setListServices("").build());
        assertThat(responses.next().getListServicesResponse().getServiceList())
                .extracting(ServiceResponse::getName)
                .contains(
                        "etcdserverpb.KV",
                        "etcdserverpb.Watch",
                        "etcdserverpb.Lease",
                        "etcdserverpb.Cluster",
                        "etcdserverpb.Maintenance",
                        "etcdserverpb.Auth",
                        "v3lockpb.Lock",
                        "v3electionpb.Election",
                        "jangada.admin.Admin",
                        "grpc.health.v1.Health");
        requests.onNext(ServerReflectionRequest.newBuilder()
                .setFileContainingSymbol("etcdserverpb.KV")
                .build());
        FileDescriptorProto file = FileDescriptorProto.parseFrom(
                responses.next().getFileDescriptorResponse().getFileDescriptorProto(0));
        assertThat(file.getServiceList()).anySatisfy(service -> {
            assertThat(service.getName()).isEqualTo("KV");
            assertThat(service.getMethodCount()).isEqualTo(6);
        });
        requests.onCompleted();
    }

    @Test
    void toolsThatKnowOnlyTheFormerNameOfReflectionWork() throws Exception {
        io.grpc.reflection.v1alpha.ServerReflectionGrpc.ServerReflectionStub reflection =
                port.client().build(io.grpc.reflection.v1alpha.ServerReflectionGrpc.ServerReflectionStub.class);
        Received<io.grpc.reflection.v1alpha.ServerReflectionResponse> responses = new Received<>();
        StreamObserver<io.grpc.reflection.v1alpha.ServerReflectionRequest> requests =
                reflection.serverReflectionInfo(responses);
        requests.onNext(io.grpc.reflection.v1alpha.ServerReflectionRequest.newBuilder()
                .setListServices("")
                .build());
        assertThat(responses.next().getListServicesResponse().getServiceList())
                .extracting(io.grpc.reflection.v1alpha.ServiceResponse::getName)
                .contains("etcdserverpb.KV", "grpc.health.v1.Health");
        requests.onCompleted();
    }
}
