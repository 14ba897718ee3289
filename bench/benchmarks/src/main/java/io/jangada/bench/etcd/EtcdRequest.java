package io.jangada.bench.etcd;

import com.google.protobuf.ByteString;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;

/** The paths of the requests for keys, and their most common messages. */
final class EtcdRequest {
    static final String PUT_PATH = "/etcdserverpb.KV/Put";
    static final String RANGE_PATH = "/etcdserverpb.KV/Range";
    static final String TXN_PATH = "/etcdserverpb.KV/Txn";

    private EtcdRequest() {}

    static PutRequest put(ByteString key, ByteString value) {
        return PutRequest.newBuilder().setKey(key).setValue(value).build();
    }

    static RangeRequest range(ByteString key) {
        return RangeRequest.newBuilder().setKey(key).build();
    }
}
