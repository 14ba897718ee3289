package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.etcd.rpc.Compare;
import io.jangada.etcd.rpc.KVGrpc.KVBlockingStub;
import io.jangada.etcd.rpc.MemberAddRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.ports.FreePorts;
import io.jangada.server.config.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends requests to real servers whose limits are raised. */
class LimitSettingsTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("key");

    private final Path folder;

    LimitSettingsTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void aTransactionMayHaveMoreOperationsButNotMoreLevels() throws IOException {
        try (TestServers servers = new TestServers(folder, 1, Map.of(Setting.MAX_TXN_OPS, "20000"))) {
            servers.start(0);
            KVBlockingStub kv = servers.endpoint(0).kv();
            assertThat(kv.txn(puts(20_000)).getResponsesCount()).isEqualTo(20_000);
            assertThatThrownBy(() -> kv.txn(puts(20_001))).hasMessageContaining("too many operations");
            TxnRequest nested = puts(1);
            for (int level = 0; level < 130; level++) {
                nested = TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestTxn(nested))
                        .build();
            }
            TxnRequest deep = nested;
            assertThatThrownBy(() -> kv.txn(deep)).hasMessageContaining("too many operations");
        }
    }

    @Test
    void aLargeRequestIsReplicatedAlsoWhileAMemberHasNotStarted() throws IOException {
        Map<Setting, String> settings =
                Map.of(Setting.MAX_REQUEST_BYTES, Integer.toString(8 << 20), Setting.ELECTION_TIMEOUT, "2000");
        byte[] bytes = new byte[7 << 20];
        new Random(1).nextBytes(bytes);
        ByteString value = ByteString.copyFrom(bytes);
        try (TestServers servers = new TestServers(folder, 2, settings)) {
            servers.start(0, 1);
            for (int member = 0; member < 2; member++) {
                servers.endpoint(member).kv().put(put(KEY, value));
            }
            KVBlockingStub kv = servers.endpoint(0).kv().withMaxInboundMessageSize(8 << 20);
            assertThat(kv.range(RangeRequest.newBuilder().setKey(KEY).build())
                            .getKvs(0)
                            .getValue()
                            .equals(value))
                    .isTrue();
            servers.endpoint(0)
                    .cluster()
                    .memberAdd(MemberAddRequest.newBuilder()
                            .addPeerURLs("http://127.0.0.1:" + FreePorts.take(1).get(0))
                            .setIsLearner(true)
                            .build());
            kv.put(put(KEY, value));
        }
    }

    @Test
    void aPutWithAConditionOnItsKeyMayBeAsLargeAsAnyPut() throws IOException {
        try (TestServers servers = new TestServers(folder, 1, Map.of(Setting.MAX_REQUEST_BYTES, "1024"))) {
            servers.start(0);
            KVBlockingStub kv = servers.endpoint(0).kv();
            int largest = 1024 - 7 - KEY.size();
            PutRequest tooLarge = put(KEY, ByteString.copyFrom(new byte[largest + 1]));
            PutRequest fitting = put(KEY, ByteString.copyFrom(new byte[largest]));
            Compare isNew = Compare.newBuilder().setKey(KEY).build();

            assertThat(kv.txn(guarded(isNew, fitting)).getSucceeded()).isTrue();
            assertThat(kv.txn(guarded(isNew, fitting)).getSucceeded()).isFalse();
            assertThatThrownBy(() -> kv.put(tooLarge)).hasMessageContaining("too large");
            assertThatThrownBy(() -> kv.txn(guarded(isNew, tooLarge))).hasMessageContaining("too large");
            Compare ofOtherKey = Compare.newBuilder().setKey(fitting.getValue()).build();
            assertThatThrownBy(() -> kv.txn(guarded(ofOtherKey, fitting))).hasMessageContaining("too large");
        }
    }

    private static TxnRequest guarded(Compare condition, PutRequest put) {
        return TxnRequest.newBuilder()
                .addCompare(condition)
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .build();
    }

    private static TxnRequest puts(int count) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < count; i++) {
            txn.addSuccessBuilder().setRequestPut(put(ByteString.copyFromUtf8("k" + i), KEY));
        }
        return txn.build();
    }

    private static PutRequest put(ByteString key, ByteString value) {
        return PutRequest.newBuilder().setKey(key).setValue(value).build();
    }
}
