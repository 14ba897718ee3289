package io.jangada.bench.routes;

import com.google.protobuf.ByteString;
import io.jangada.bench.etcd.Answers;
import io.jangada.bench.etcd.EtcdClient;
import io.jangada.bench.etcd.GrpcConnection;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.etcd.rpc.TxnResponse;
import java.util.concurrent.CompletableFuture;

/** Key-value calls on one connection. Each result fails if the answer is wrong. */
record CheckedCalls(GrpcConnection connection) {
    CompletableFuture<?> get(ByteString key, int bytes) {
        return connection
                .call(
                        "/etcdserverpb.KV/Range",
                        RangeRequest.newBuilder().setKey(key).build(),
                        RangeResponse.parser())
                .thenAccept(found -> {
                    Answers.requireEqual("the number of keys", found.getKvsCount(), 1);
                    Answers.requireEqual("the size", found.getKvs(0).getValue().size(), bytes);
                });
    }

    /** Returns the revision of the put. */
    CompletableFuture<Long> put(ByteString key, int bytes) {
        return put(putOf(key, bytes));
    }

    CompletableFuture<Long> put(PutRequest.Builder request) {
        return connection
                .call("/etcdserverpb.KV/Put", request.build(), PutResponse.parser())
                .thenApply(response -> {
                    Answers.require(response.getHeader().getRevision() > 1, "the put has no revision");
                    return response.getHeader().getRevision();
                });
    }

    /** Returns the revision of a transaction whose comparisons must hold. */
    CompletableFuture<Long> txn(TxnRequest.Builder request) {
        int operations = request.getSuccessCount();
        return connection
                .call("/etcdserverpb.KV/Txn", request.build(), TxnResponse.parser())
                .thenApply(response -> {
                    Answers.require(response.getSucceeded(), "a comparison has failed");
                    Answers.requireEqual("the number of results", response.getResponsesCount(), operations);
                    return response.getHeader().getRevision();
                });
    }

    static PutRequest.Builder putOf(ByteString key, int bytes) {
        return PutRequest.newBuilder().setKey(key).setValue(EtcdClient.randomValue(bytes));
    }
}
