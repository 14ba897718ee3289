package io.jangada.bench.etcd;

import com.google.protobuf.ByteString;
import io.jangada.etcd.rpc.Compare;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import java.util.concurrent.CompletableFuture;

/** The kinds of measured requests. Each uses one existing key. */
public enum EtcdRequest {
    PUT {
        @Override
        CompletableFuture<?> send(GrpcConnection server, ByteString key, ByteString value) {
            return server.call(PUT_PATH, put(key, value));
        }
    },
    LINEARIZABLE_RANGE {
        @Override
        CompletableFuture<?> send(GrpcConnection server, ByteString key, ByteString value) {
            return server.call(RANGE_PATH, range(key));
        }
    },
    SERIALIZABLE_RANGE {
        @Override
        CompletableFuture<?> send(GrpcConnection server, ByteString key, ByteString value) {
            RangeRequest request = range(key).toBuilder().setSerializable(true).build();
            return server.call(RANGE_PATH, request);
        }
    },
    /** Reads and writes a key if it exists, like an update of a counter or a lock. */
    TRANSACTION {
        @Override
        CompletableFuture<?> send(GrpcConnection server, ByteString key, ByteString value) {
            TxnRequest request = TxnRequest.newBuilder()
                    .addCompare(Compare.newBuilder()
                            .setKey(key)
                            .setTarget(Compare.CompareTarget.VERSION)
                            .setResult(Compare.CompareResult.GREATER)
                            .setVersion(0))
                    .addSuccess(RequestOp.newBuilder().setRequestRange(range(key)))
                    .addSuccess(RequestOp.newBuilder().setRequestPut(put(key, value)))
                    .build();
            return server.call(TXN_PATH, request);
        }
    };

    static final String PUT_PATH = "/etcdserverpb.KV/Put";
    static final String RANGE_PATH = "/etcdserverpb.KV/Range";
    static final String TXN_PATH = "/etcdserverpb.KV/Txn";

    /** Sends a request. The result completes with the answer. */
    abstract CompletableFuture<?> send(GrpcConnection server, ByteString key, ByteString value);

    boolean writes() {
        return this == PUT || this == TRANSACTION;
    }

    static PutRequest put(ByteString key, ByteString value) {
        return PutRequest.newBuilder().setKey(key).setValue(value).build();
    }

    private static RangeRequest range(ByteString key) {
        return RangeRequest.newBuilder().setKey(key).build();
    }
}
