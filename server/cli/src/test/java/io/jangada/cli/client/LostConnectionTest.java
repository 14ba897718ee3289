package io.jangada.cli.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.grpc.GrpcService;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.jangada.etcd.admin.ChangeRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseKeepAliveRequest;
import io.jangada.etcd.rpc.LeaseKeepAliveResponse;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.net.ServerError;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what the clients report if a server closes the connection after it has received a request. */
class LostConnectionTest {
    private final Server broken = Server.builder()
            .http(0)
            .service("prefix:/", (context, request) -> {
                request.aggregate().thenRun(() -> {
                    Channel connection = context.log().partial().channel();
                    connection.unsafe().close(connection.unsafe().voidPromise());
                });
                return HttpResponse.streaming();
            })
            .build();

    private final Server working = Server.builder()
            .http(0)
            .service(GrpcService.builder()
                    .addService(new KVGrpc.KVImplBase() {
                        @Override
                        public void range(RangeRequest request, StreamObserver<RangeResponse> observer) {
                            observer.onNext(
                                    RangeResponse.newBuilder().setCount(7).build());
                            observer.onCompleted();
                        }
                    })
                    .build())
            .build();

    private final ServerEndpoint first = endpoint(broken);
    private final ServerEndpoint second = endpoint(working);

    private static ServerEndpoint endpoint(Server server) {
        server.start().join();
        return ServerEndpoint.parse("127.0.0.1:" + server.activeLocalPort(), Duration.ofSeconds(20));
    }

    @AfterEach
    void close() {
        // Waiting would take two seconds for each server.
        CompletableFuture.allOf(broken.closeAsync(), working.closeAsync());
    }

    @Test
    void aReadIsRepeatedOnTheNextEndpoint() {
        ClusterClient client = new ClusterClient(List.of(first, second));
        assertThat(client.range(RangeRequest.getDefaultInstance()).getCount()).isEqualTo(7);
    }

    @Test
    void aWriteIsNotRepeatedAndHasAnUnknownOutcome() {
        ClusterClient client = new ClusterClient(List.of(first, second));
        assertThatThrownBy(() -> client.put(PutRequest.getDefaultInstance()))
                .hasMessage("the connection to " + first + " was lost (UNAVAILABLE). The outcome of the write is"
                        + " unknown: read the key before you repeat it.");
    }

    @ParameterizedTest
    @EnumSource(names = {"NOT_FOR_LEARNERS", "REBUILDING", "BEHIND_FULL_DISK"})
    void aWriteThatAMemberCannotServeGoesToTheNextEndpoint(ServerError error) {
        Server learner = Server.builder()
                .http(0)
                .service(GrpcService.builder()
                        .addService(new KVGrpc.KVImplBase() {
                            @Override
                            public void put(PutRequest request, StreamObserver<PutResponse> observer) {
                                observer.onError(error.status().asRuntimeException());
                            }
                        })
                        .build())
                .build();
        try {
            ServerEndpoint rejecting = endpoint(learner);
            assertThatThrownBy(() -> new ClusterClient(List.of(rejecting)).put(PutRequest.getDefaultInstance()))
                    .hasMessage(error.text() + " (UNAVAILABLE)");
            assertThatThrownBy(() -> new ClusterClient(List.of(rejecting, first)).put(PutRequest.getDefaultInstance()))
                    .hasMessageStartingWith("the connection to " + first);
        } finally {
            learner.closeAsync();
        }
    }

    @Test
    void aMembershipChangeHasAnUnknownOutcome() {
        AdminClient client = new AdminClient(List.of(first, second));
        assertThatThrownBy(() -> client.change(ChangeRequest.getDefaultInstance()))
                .hasMessage("the connection to " + first + " was lost (UNAVAILABLE). The outcome is unknown: check"
                        + " 'jangada member list' before you repeat the change.");
    }

    @Test
    void aRenewalOfAShortLeaseWaitsIfAllServersAreSlow() {
        ServerCalls.UnaryMethod<LeaseKeepAliveRequest, LeaseKeepAliveResponse> late = (request, observer) ->
                CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS).execute(() -> {
                    observer.onNext(
                            LeaseKeepAliveResponse.newBuilder().setTTL(1).build());
                    observer.onCompleted();
                });
        ServerServiceDefinition leases = ServerServiceDefinition.builder(LeaseGrpc.SERVICE_NAME)
                .addMethod(
                        LeaseGrpc.getLeaseKeepAliveMethod().toBuilder()
                                .setType(MethodType.UNARY)
                                .build(),
                        ServerCalls.asyncUnaryCall(late))
                .build();
        Server slow = Server.builder()
                .http(0)
                .service(GrpcService.builder().addService(leases).build())
                .build();
        try {
            ServerEndpoint endpoint = endpoint(slow);
            ClusterClient client = new ClusterClient(List.of(endpoint, endpoint));

            assertThat(client.keepAlive(1, Duration.ofMillis(300)).getTTL()).isEqualTo(1);
        } finally {
            slow.closeAsync();
        }
    }

    @Test
    @Timeout(60)
    void aRenewalLeavesAServerThatHangs() {
        Server hanging = Server.builder()
                .http(0)
                .requestTimeoutMillis(0)
                .service("prefix:/", (context, request) -> HttpResponse.streaming())
                .build();
        try {
            ClusterClient client =
                    new ClusterClient(List.of(endpoint(hanging).withTimeout(Duration.ofDays(1)), second));

            // On a busy machine, the second server can time out too.
            assertThatThrownBy(() -> client.keepAlive(1, Duration.ofSeconds(1)))
                    .hasMessageFindingMatch("UNIMPLEMENTED|" + second + " did not answer");
        } finally {
            hanging.closeAsync();
        }
    }
}
