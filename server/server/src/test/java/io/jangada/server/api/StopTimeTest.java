package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.StreamObserver;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that connected clients do not delay the stop of a server. If they did, the stop would never end. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StopTimeTest {
    private final TestPort port = new TestPort();

    @AfterEach
    void close() {
        port.close();
    }

    @Test
    void aConnectionWithoutCallsDoesNotDelayTheStop() {
        assertThat(port.client()
                        .build(HealthGrpc.HealthBlockingStub.class)
                        .check(HealthCheckRequest.getDefaultInstance())
                        .isInitialized())
                .isTrue();
        port.stopAfterAllCalls();
    }

    /** The client does not end its side of the call. */
    @Test
    void anOpenWatchDoesNotDelayTheStop() throws InterruptedException {
        Received<WatchResponse> received = new Received<>();
        StreamObserver<WatchRequest> requests =
                port.client().build(WatchGrpc.WatchStub.class).watch(received);
        requests.onNext(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.getDefaultInstance())
                .build());
        received.next();
        port.stopAfterAllCalls();
        assertThat(received.end()).isEqualTo("UNAVAILABLE etcdserver: server stopped");
    }
}
