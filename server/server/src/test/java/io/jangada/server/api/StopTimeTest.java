package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.StreamObserver;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests that connected clients do not delay the stop of a server. */
class StopTimeTest {
    private final TestPort port = new TestPort();

    @AfterEach
    void close() {
        port.close();
    }

    private Duration stopTime() {
        long begin = System.nanoTime();
        port.stop();
        return Duration.ofNanos(System.nanoTime() - begin);
    }

    /** The HTTP server would otherwise wait for one second. */
    @Test
    void aConnectionWithoutCallsDoesNotDelayTheStop() {
        assertThat(port.client()
                        .build(HealthGrpc.HealthBlockingStub.class)
                        .check(HealthCheckRequest.getDefaultInstance())
                        .isInitialized())
                .isTrue();
        assertThat(stopTime()).isLessThan(Duration.ofSeconds(1));
    }

    /** The client does not end its side of the call. Calls in progress get two seconds. */
    @Test
    void anOpenWatchDoesNotDelayTheStop() throws InterruptedException {
        Received<WatchResponse> received = new Received<>();
        StreamObserver<WatchRequest> requests =
                port.client().build(WatchGrpc.WatchStub.class).watch(received);
        requests.onNext(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.getDefaultInstance())
                .build());
        received.next();
        assertThat(stopTime()).isLessThan(Duration.ofSeconds(2));
    }
}
