package io.jangada.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.DeleteRangeResponse;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.ResponseHeader;
import org.junit.jupiter.api.Test;

/** The JSON is that of {@code etcdctl -w json}. */
class JsonOutputTest {
    private static final ResponseHeader HEADER = ResponseHeader.newBuilder()
            .setClusterId(-1)
            .setMemberId(17)
            .setRevision(2)
            .setRaftTerm(3)
            .build();
    private static final String HEADER_JSON =
            "{\"header\":{\"cluster_id\":18446744073709551615,\"member_id\":17,\"revision\":2,\"raft_term\":3}";

    @Test
    void aPutHasOnlyAHeader() {
        assertThat(JsonOutput.of(PutResponse.newBuilder().setHeader(HEADER).build()))
                .isEqualTo(HEADER_JSON + "}");
    }

    @Test
    void keysAndValuesAreBase64AndZerosAreLeftOut() {
        RangeResponse response = RangeResponse.newBuilder()
                .setHeader(HEADER)
                .setCount(1)
                .addKvs(KeyValue.newBuilder()
                        .setKey(ByteString.copyFromUtf8("a"))
                        .setValue(ByteString.copyFromUtf8("1"))
                        .setCreateRevision(2)
                        .setModRevision(2)
                        .setVersion(1))
                .build();
        assertThat(JsonOutput.of(response))
                .isEqualTo(HEADER_JSON + ",\"kvs\":[{\"key\":\"YQ==\",\"create_revision\":2,\"mod_revision\":2,"
                        + "\"version\":1,\"value\":\"MQ==\"}],\"count\":1}");
    }

    @Test
    void previousValuesAndLeasesAreIncluded() {
        KeyValue previous = KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setCreateRevision(2)
                .setModRevision(3)
                .setVersion(2)
                .setLease(7)
                .build();
        String previousJson = "{\"key\":\"YQ==\",\"create_revision\":2,\"mod_revision\":3,\"version\":2,\"lease\":7}";
        assertThat(JsonOutput.of(PutResponse.newBuilder()
                        .setHeader(HEADER)
                        .setPrevKv(previous)
                        .build()))
                .isEqualTo(HEADER_JSON + ",\"prev_kv\":" + previousJson + "}");
        assertThat(JsonOutput.of(DeleteRangeResponse.newBuilder()
                        .setHeader(HEADER)
                        .setDeleted(2)
                        .addPrevKvs(previous)
                        .addPrevKvs(previous)
                        .build()))
                .isEqualTo(HEADER_JSON + ",\"deleted\":2,\"prev_kvs\":[" + previousJson + "," + previousJson + "]}");
        assertThat(JsonOutput.of(RangeResponse.newBuilder()
                        .setHeader(HEADER)
                        .setMore(true)
                        .setCount(3)
                        .build()))
                .isEqualTo(HEADER_JSON + ",\"more\":true,\"count\":3}");
    }
}
