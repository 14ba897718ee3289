package io.jangada.verify.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.kv.KeyValueStore;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.RealCluster;
import io.jangada.verify.process.ServerNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends a transaction of 1 MB whose response would have 4 GB, eight times the heap of the server. */
@Tag("process")
final class HugeResponseTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final ByteString KEY = ByteString.copyFromUtf8("k");
    private static final RangeRequest GET =
            RangeRequest.newBuilder().setKey(KEY).build();

    @Test
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void theServerAppliesItAndAppliesItAgainAfterACrash(@TempDir Path folder) throws IOException {
        try (RealCluster cluster = RealCluster.start(1, 0, folder, List.of("--request-timeout", "60000"))) {
            try (MemberChannels channels = new MemberChannels(cluster.endpoints())) {
                assertThatThrownBy(() -> channels.kv(0, LIMIT).txn(putAndReadOften()))
                        .hasMessageStartingWith("INTERNAL: etcdserver: the request was applied at revision 2, but");
            }
            ServerNode node = cluster.nodes().get(0);
            node.kill9();
            try (KeyValueStore store = KeyValueStore.onDisk(cluster.storeOf(0))) {
                assertThat(store.revision()).as("only the log has the entry").isEqualTo(1);
            }
            node.start();
            cluster.awaitServing(LIMIT);
            try (MemberChannels channels = new MemberChannels(cluster.endpoints())) {
                assertThat(channels.kv(0, LIMIT).range(GET).getKvs(0).getModRevision())
                        .isEqualTo(2);
            }
        }
    }

    private static TxnRequest putAndReadOften() {
        RequestOp get = RequestOp.newBuilder().setRequestRange(GET).build();
        RequestOp gets = RequestOp.newBuilder()
                .setRequestTxn(TxnRequest.newBuilder().addAllSuccess(Collections.nCopies(64, get)))
                .build();
        return TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(
                                PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFrom(new byte[1 << 20]))))
                .addAllSuccess(Collections.nCopies(63, gets))
                .build();
    }
}
