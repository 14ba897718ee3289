package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.kv.UsageQuery;
import io.jangada.kv.model.Bytes;
import io.jangada.server.auth.Caller;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The rate of writes must not include older writes that a member applies late. */
class KeyUsageTest {
    private final TestPort port = new TestPort();
    private final KVGrpc.KVBlockingStub kv = port.client().build(KVGrpc.KVBlockingStub.class);

    @AfterEach
    void close() {
        port.close();
    }

    @Test
    void writesCountOnlyAfterAStartedMemberHasCaughtUp() {
        KeyUsage usage = new KeyUsage(port.backend());
        port.node().failNext(new TimeoutException("the member lags"));
        usage.sample();
        apply(5);
        assertThat(writes(usage)).isZero();
        usage.sample();
        apply(2);
        assertThat(writes(usage)).isEqualTo(2);
    }

    @Test
    void theWindowIncludesTheWholeTimeWithoutALeader() {
        KeyUsage usage = new KeyUsage(port.backend());
        usage.sample();
        apply(1);
        port.node().lead(NodeId.NONE, 4);
        for (int i = 0; i < 100; i++) {
            usage.sample();
        }
        port.node().lead(TestPort.SELF, 5);
        apply(5);
        usage.sample();
        assertThat(writes(usage)).isEqualTo(6);
    }

    private void apply(int puts) {
        for (int i = 0; i < puts; i++) {
            var _ = kv.put(
                    PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build());
        }
    }

    private static long writes(KeyUsage usage) {
        UsageQuery query = new UsageQuery(Bytes.EMPTY, (byte) '/', 1, 1, UsageQuery.Order.WRITES);
        long deadlineNanos = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        return usage.measure(new Caller(false, null, null, null), query, deadlineNanos)
                .usage()
                .total()
                .writes();
    }
}
