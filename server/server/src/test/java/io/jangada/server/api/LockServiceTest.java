package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import com.linecorp.armeria.client.WebClient;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import io.grpc.Status;
import io.jangada.etcd.lock.LockGrpc;
import io.jangada.etcd.lock.LockRequest;
import io.jangada.etcd.lock.LockResponse;
import io.jangada.etcd.lock.UnlockRequest;
import io.jangada.etcd.mvcc.Event;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.server.net.ServerError;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the Lock service with several clients. A watch of the lock's keys shows who waits. */
class LockServiceTest {
    private final TestPort port = new TestPort();
    private final LockGrpc.LockFutureStub locks =
            port.client().responseTimeoutMillis(0).build(LockGrpc.LockFutureStub.class);
    private final LeaseGrpc.LeaseBlockingStub leases = port.client().build(LeaseGrpc.LeaseBlockingStub.class);
    private final Received<WatchResponse> line = new Received<>();
    private final Queue<Event> events = new ArrayDeque<>();

    @BeforeEach
    void watchTheLine() throws InterruptedException {
        WatchCreateRequest all = WatchCreateRequest.newBuilder()
                .setKey(bytes("job/"))
                .setRangeEnd(bytes("job0"))
                .build();
        port.client()
                .build(WatchGrpc.WatchStub.class)
                .watch(line)
                .onNext(WatchRequest.newBuilder().setCreateRequest(all).build());
        line.next();
        grant(10);
        grant(11);
    }

    @AfterEach
    void close() {
        port.close();
    }

    @Test
    void clientsGetTheLockInTheOrderOfTheirCalls() throws Exception {
        grant(12);
        ByteString first = lock(10).get().getKey();
        assertThat(first.toStringUtf8()).isEqualTo("job/a");
        assertThat(change()).isEqualTo("PUT job/a");
        ListenableFuture<LockResponse> second = lock(11);
        assertThat(change()).isEqualTo("PUT job/b");
        ListenableFuture<LockResponse> third = lock(12);
        assertThat(change()).isEqualTo("PUT job/c");
        assertThat(second).isNotDone();
        unlock(first);
        assertThat(second.get().getKey().toStringUtf8()).isEqualTo("job/b");
        assertThat(third).isNotDone();
        unlock(second.get().getKey());
        assertThat(third.get().getKey().toStringUtf8()).isEqualTo("job/c");
    }

    @Test
    void theOwnerGetsTheSameLockAgain() throws Exception {
        assertThat(lock(10).get().getKey()).isEqualTo(lock(10).get().getKey());
        unlock(lock(10).get().getKey());
        assertThat(lock(11).get().getKey().toStringUtf8()).isEqualTo("job/b");
    }

    @Test
    void aCanceledRepetitionLeavesTheLine() throws Exception {
        lock(10).get();
        change();
        ListenableFuture<LockResponse> first = lock(11);
        change();
        ListenableFuture<LockResponse> repeated = lock(11);
        change();
        repeated.cancel(true);
        assertThat(change()).isEqualTo("DELETE job/b");
        assertError(first, "UNAVAILABLE " + ServerError.LEFT_THE_LINE.text());
    }

    @Test
    void theEndOfALeaseReleasesTheLock() throws Exception {
        lock(10).get();
        ListenableFuture<LockResponse> second = lock(11);
        change();
        change();
        revoke(10);
        assertThat(second.get().getKey().toStringUtf8()).isEqualTo("job/b");
    }

    @Test
    void aClientWhoseLeaseEndsDoesNotGetTheLock() throws Exception {
        lock(10).get();
        ListenableFuture<LockResponse> second = lock(11);
        change();
        change();
        revoke(11);
        assertError(second, "NOT_FOUND etcdserver: requested lease not found");
        assertError(lock(99), "NOT_FOUND etcdserver: requested lease not found");
    }

    /** A client that has lost its network cannot cancel the call at its deadline. */
    @Test
    void aSilentClientLeavesTheLineAtItsDeadline() throws Exception {
        lock(10).get();
        change();
        byte[] request = LockRequest.newBuilder()
                .setName(bytes("job"))
                .setLease(11)
                .build()
                .toByteArray();
        RequestHeaders headers = RequestHeaders.builder(HttpMethod.POST, "/v3lockpb.Lock/Lock")
                .set("content-type", "application/grpc")
                .set("grpc-timeout", "200m")
                .build();
        byte[] frame = ByteBuffer.allocate(5 + request.length)
                .put((byte) 0)
                .putInt(request.length)
                .put(request)
                .array();
        AggregatedHttpResponse response = WebClient.of("h2c://" + port.authority())
                .execute(headers, frame)
                .aggregate()
                .get();
        assertThat(response.headers().getInt("grpc-status")).isEqualTo(Status.Code.DEADLINE_EXCEEDED.value());
        assertThat(change()).isEqualTo("PUT job/b");
        assertThat(change()).isEqualTo("DELETE job/b");
    }

    @Test
    void aCanceledCallLeavesTheLine() throws Exception {
        lock(10).get();
        ListenableFuture<LockResponse> second = lock(11);
        change();
        assertThat(change()).isEqualTo("PUT job/b");
        second.cancel(true);
        assertThat(change()).isEqualTo("DELETE job/b");
    }

    @Test
    void aClientWithoutALeaseGetsOne() throws Exception {
        String key = lock(0).get().getKey().toStringUtf8();
        long lease = Long.parseUnsignedLong(key.substring("job/".length()), 16);
        assertThat(port.store().leases().remainingSeconds(lease)).isBetween(1L, 60L);
    }

    /** Otherwise the server would stop two seconds later. */
    @Test
    void waitingCallsEndWhenTheServerStops() throws Exception {
        lock(10).get();
        ListenableFuture<LockResponse> second = lock(11);
        change();
        change();
        port.stop();
        assertError(second, "UNAVAILABLE etcdserver: server stopped");
    }

    @Test
    void unlockRequiresAKey() {
        assertError(
                locks.unlock(UnlockRequest.getDefaultInstance()), "INVALID_ARGUMENT etcdserver: key is not provided");
    }

    private void grant(long id) {
        leases.leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(100).build());
    }

    private void revoke(long id) {
        leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
    }

    private ListenableFuture<LockResponse> lock(long lease) {
        return locks.lock(
                LockRequest.newBuilder().setName(bytes("job")).setLease(lease).build());
    }

    private void unlock(ByteString key) throws Exception {
        locks.unlock(UnlockRequest.newBuilder().setKey(key).build()).get();
    }

    /** Waits for the next change of the line. */
    private String change() throws InterruptedException {
        while (events.isEmpty()) {
            events.addAll(line.next().getEventsList());
        }
        Event event = events.remove();
        return event.getType() + " " + event.getKv().getKey().toStringUtf8();
    }

    private static void assertError(ListenableFuture<?> call, String expected) {
        assertThatThrownBy(call::get).satisfies(failure -> {
            Status status = Status.fromThrowable(failure);
            assertThat(status.getCode() + " " + status.getDescription()).isEqualTo(expected);
        });
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }
}
