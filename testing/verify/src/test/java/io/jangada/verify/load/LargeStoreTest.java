package io.jangada.verify.load;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Fills a server that has 512 MiB of heap with more data than fits into that memory. */
final class LargeStoreTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final Path folder;
    private final Random random = new Random(17);

    LargeStoreTest(@TempDir Path folder) {
        this.folder = folder;
    }

    /** Needs 10 GiB of disk. */
    @Test
    @Tag("long")
    @Timeout(value = 1800, unit = TimeUnit.SECONDS)
    void aStoreOfFourGibibytesRestartsInFiveSeconds() {
        int values = 4_300;
        try (RealCluster cluster = RealCluster.start(1, folder);
                MemberChannels channels = new MemberChannels(cluster.endpoints())) {
            for (int i = 0; i < values; i++) {
                assertThat(channels.kv(0, LIMIT).put(put(key(i), 1_000_000)).hasPrevKv())
                        .isFalse();
            }
            ServerNode server = cluster.nodes().get(0);
            assertThat(server.stop(LIMIT)).as(cluster.logs()).isZero();
            server.start();
            Duration restart = cluster.awaitServing(LIMIT);
            System.out.println("LargeStoreTest: restarted in " + restart.toMillis() + " ms");
            channels.connectAgain(0);
            for (int i = 0; i < values; i += 100) {
                RangeRequest one = RangeRequest.newBuilder().setKey(key(i)).build();
                assertThat(channels.kv(0, LIMIT).range(one).getKvs(0).getValue().size())
                        .isEqualTo(1_000_000);
            }
            assertThat(restart).as(cluster.logs()).isLessThan(Duration.ofSeconds(5));
        }
    }

    @Test
    @Tag("long")
    @Timeout(value = 900, unit = TimeUnit.SECONDS)
    void aMillionKeysAreReadAtOnceBySeveralClients() throws Exception {
        int keys = 1_000_000;
        try (RealCluster cluster = RealCluster.start(1, folder);
                MemberChannels channels = new MemberChannels(cluster.endpoints())) {
            for (int i = 0; i < keys; i += 100) {
                TxnRequest.Builder some = TxnRequest.newBuilder();
                for (int j = i; j < i + 100; j++) {
                    some.addSuccess(RequestOp.newBuilder().setRequestPut(put(key(j), 100)));
                }
                assertThat(channels.kv(0, LIMIT).txn(some.build()).getSucceeded())
                        .isTrue();
            }
            assertThat(readAll(cluster.endpoints().get(0), 3)).containsOnly((long) keys);
            assertThat(cluster.nodes().get(0).isRunning()).as(cluster.logs()).isTrue();
        }
    }

    private List<Long> readAll(String endpoint, int clients) throws InterruptedException, ExecutionException {
        ExecutorService threads = Executors.newFixedThreadPool(clients);
        try {
            List<Future<Long>> running = new ArrayList<>();
            for (int i = 0; i < clients; i++) {
                running.add(threads.submit(() -> countAll(endpoint)));
            }
            List<Long> counts = new ArrayList<>();
            for (Future<Long> one : running) {
                counts.add(one.get());
            }
            return counts;
        } finally {
            threads.shutdownNow();
        }
    }

    /** Reads all keys with one request and returns their number. */
    private static long countAll(String endpoint) {
        ManagedChannel channel = NettyChannelBuilder.forTarget(endpoint)
                .usePlaintext()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
        try {
            ByteString start = ByteString.copyFrom(new byte[1]);
            MethodDescriptor<RangeRequest, Long> range = KVGrpc.getRangeMethod().toBuilder(
                            KVGrpc.getRangeMethod().getRequestMarshaller(), new PairCounter())
                    .build();
            return ClientCalls.blockingUnaryCall(
                    channel,
                    range,
                    CallOptions.DEFAULT.withDeadlineAfter(LIMIT.toSeconds(), TimeUnit.SECONDS),
                    RangeRequest.newBuilder().setKey(start).setRangeEnd(start).build());
        } finally {
            channel.shutdownNow();
        }
    }

    /** Counts the key-value pairs of a response without keeping them. */
    private static final class PairCounter implements MethodDescriptor.Marshaller<Long> {
        @Override
        public InputStream stream(Long count) {
            throw new UnsupportedOperationException("clients do not send responses");
        }

        @Override
        public Long parse(InputStream response) {
            try {
                long pairs = 0;
                CodedInputStream fields = CodedInputStream.newInstance(response);
                for (int tag = fields.readTag(); tag != 0; tag = fields.readTag()) {
                    if (WireFormat.getTagFieldNumber(tag) == RangeResponse.KVS_FIELD_NUMBER) {
                        pairs++;
                    }
                    fields.skipField(tag);
                }
                return pairs;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private static ByteString key(int number) {
        return ByteString.copyFromUtf8("key/" + number);
    }

    private PutRequest put(ByteString key, int bytes) {
        byte[] value = new byte[bytes];
        random.nextBytes(value);
        return PutRequest.newBuilder()
                .setKey(key)
                .setValue(ByteString.copyFrom(value))
                .build();
    }
}
