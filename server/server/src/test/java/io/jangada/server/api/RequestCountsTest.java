package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.sun.management.ThreadMXBean;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseKeepAliveRequest;
import io.jangada.etcd.rpc.LeaseKeepAliveResponse;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Limits the bytes that the client port and the store allocate for a request, and its calls of the node. The limits are
 * 10 to 20 % above the measured counts. Lower them with each saving.
 */
@Isolated
@Timeout(120)
class RequestCountsTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int KEYS = 100;
    private static final ByteString VALUE = ByteString.copyFrom(new byte[4_096]);

    private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
    private final TestPort port = new TestPort();
    private final ManagedChannel channel =
            NettyChannelBuilder.forTarget(port.authority()).usePlaintext().build();
    private final KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel);

    @BeforeEach
    void fill() {
        for (int number = 0; number < KEYS; number++) {
            kv.put(PutRequest.newBuilder().setKey(key(number)).setValue(VALUE).build());
        }
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
        port.close();
    }

    @Test
    void aPut() throws Exception {
        PutRequest put = PutRequest.newBuilder().setKey(key(0)).setValue(VALUE).build();
        assertThat(allocatedBytes(() -> kv.put(put))).isBetween(1L, 21_500L);
    }

    /** The value is copied by the parser, to the message, to the command and to the store's request. */
    @Test
    void aLargePut() throws Exception {
        ByteString value = ByteString.copyFrom(new byte[100_000]);
        PutRequest put = PutRequest.newBuilder().setKey(key(0)).setValue(value).build();
        assertThat(allocatedBytes(() -> kv.put(put))).isBetween(1L, 460_000L);
    }

    @Test
    void aGet() throws Exception {
        RangeRequest get = RangeRequest.newBuilder().setKey(key(0)).build();
        assertThat(allocatedBytes(() -> kv.range(get))).isBetween(1L, 5_400L);
    }

    @Test
    void aPage() throws Exception {
        RangeRequest page =
                RangeRequest.newBuilder().setKey(key(0)).setRangeEnd(key(KEYS)).build();
        assertThat(allocatedBytes(() -> kv.range(page))).isBetween(1L, 52_000L);
    }

    @Test
    void aRenewal() throws Exception {
        LeaseGrpc.newBlockingStub(channel)
                .leaseGrant(
                        LeaseGrantRequest.newBuilder().setID(1_000).setTTL(600).build());
        LeaseKeepAliveRequest renewal =
                LeaseKeepAliveRequest.newBuilder().setID(1_000).build();
        Received<LeaseKeepAliveResponse> responses = new Received<>();
        StreamObserver<LeaseKeepAliveRequest> stream =
                LeaseGrpc.newStub(channel).leaseKeepAlive(responses);
        long bytes = allocatedBytes(() -> {
            stream.onNext(renewal);
            return responses.next();
        });
        assertThat(bytes).isBetween(1L, 6_100L);
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("key-" + (1_000 + number));
    }

    /** Returns the lower quartile of many requests, which excludes the work of timers and of loading classes. */
    private long allocatedBytes(Callable<?> request) throws Exception {
        for (int i = 0; i < 10; i++) {
            request.call();
        }
        long[] threads = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("jangada-") && !earlierThreads.contains(thread))
                .mapToLong(Thread::threadId)
                .toArray();
        long[] bytes = new long[51];
        long calls = port.node().calls();
        long before = 0;
        for (int i = 0; i < bytes.length; i++) {
            request.call();
            long after = Arrays.stream(THREADS.getThreadAllocatedBytes(threads)).sum();
            bytes[i] = after - before;
            before = after;
        }
        assertThat(port.node().calls() - calls).as("commands and read barriers").isEqualTo(bytes.length);
        Arrays.sort(bytes);
        return bytes[bytes.length / 4];
    }
}
