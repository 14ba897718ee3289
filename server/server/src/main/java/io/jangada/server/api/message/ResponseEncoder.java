package io.jangada.server.api.message;

import com.google.protobuf.CodedOutputStream;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.CompactionResponse;
import io.jangada.etcd.rpc.DeleteRangeResponse;
import io.jangada.etcd.rpc.PutResponse;
import io.jangada.etcd.rpc.RangeResponse;
import io.jangada.etcd.rpc.ResponseHeader;
import io.jangada.etcd.rpc.ResponseOp;
import io.jangada.etcd.rpc.TxnResponse;
import io.jangada.kv.model.KvResponse;

/** Converts responses of the store to responses of the API. */
public final class ResponseEncoder {
    private final EtcdHeaders headers;

    public ResponseEncoder(EtcdHeaders headers) {
        this.headers = headers;
    }

    public PutResponse put(KvResponse answer) {
        return put((KvResponse.Put) answer, headers.at(answer.revision()));
    }

    public RangeResponse range(KvResponse answer) {
        return range((KvResponse.Range) answer, headers.at(answer.revision()));
    }

    public DeleteRangeResponse deleteRange(KvResponse answer) {
        return deleteRange((KvResponse.DeleteRange) answer, headers.at(answer.revision()));
    }

    public TxnResponse txn(KvResponse answer) {
        return txn((KvResponse.Txn) answer, headers.at(answer.revision()));
    }

    public CompactionResponse compact(KvResponse answer) {
        return CompactionResponse.newBuilder()
                .setHeader(headers.at(answer.revision()))
                .build();
    }

    private static PutResponse put(KvResponse.Put answer, ResponseHeader header) {
        PutResponse.Builder response = PutResponse.newBuilder().setHeader(header);
        io.jangada.kv.model.KeyValue previous = answer.prevKv();
        if (previous != null) {
            response.setPrevKv(keyValue(previous));
        }
        return response.build();
    }

    private static RangeResponse range(KvResponse.Range answer, ResponseHeader header) {
        RangeResponse.Builder response = RangeResponse.newBuilder()
                .setHeader(header)
                .setMore(answer.more())
                .setCount(answer.count());
        KeyValue.Builder pair = KeyValue.newBuilder();
        answer.kvs().forEach(kv -> response.addKvs(keyValue(kv, pair)));
        return response.build();
    }

    private static DeleteRangeResponse deleteRange(KvResponse.DeleteRange answer, ResponseHeader header) {
        DeleteRangeResponse.Builder response =
                DeleteRangeResponse.newBuilder().setHeader(header).setDeleted(answer.deleted());
        answer.prevKvs().forEach(kv -> response.addPrevKvs(keyValue(kv)));
        return response.build();
    }

    private static TxnResponse txn(KvResponse.Txn answer, ResponseHeader header) {
        TxnResponse.Builder response =
                TxnResponse.newBuilder().setHeader(header).setSucceeded(answer.succeeded());
        answer.responses().forEach(part -> response.addResponses(operation(part)));
        return response.build();
    }

    /** Encodes the response to one operation of a transaction. Its header contains only the revision. */
    private static ResponseOp operation(KvResponse answer) {
        ResponseHeader header =
                ResponseHeader.newBuilder().setRevision(answer.revision()).build();
        ResponseOp.Builder operation = ResponseOp.newBuilder();
        if (answer instanceof KvResponse.Range range) {
            operation.setResponseRange(range(range, header));
        } else if (answer instanceof KvResponse.Put put) {
            operation.setResponsePut(put(put, header));
        } else if (answer instanceof KvResponse.DeleteRange delete) {
            operation.setResponseDeleteRange(deleteRange(delete, header));
        } else if (answer instanceof KvResponse.Txn txn) {
            operation.setResponseTxn(txn(txn, header));
        } else {
            throw new IllegalStateException("a transaction cannot contain the response " + answer);
        }
        return operation.build();
    }

    public static KeyValue keyValue(io.jangada.kv.model.KeyValue kv) {
        return keyValue(kv, KeyValue.newBuilder());
    }

    /** Sets all fields, so the pairs of a range can share one builder. */
    private static KeyValue keyValue(io.jangada.kv.model.KeyValue kv, KeyValue.Builder pair) {
        return pair.setKey(ByteStrings.of(kv.key()))
                .setCreateRevision(kv.createRevision())
                .setModRevision(kv.modRevision())
                .setVersion(kv.version())
                .setValue(ByteStrings.of(kv.value()))
                .setLease(kv.lease())
                .build();
    }

    /** Returns the length of a field with a pair whose empty value has this length instead. */
    public static int pairBytes(io.jangada.kv.model.KeyValue withoutValue, int valueBytes) {
        return fieldBytes(keyValue(withoutValue).getSerializedSize() + fieldBytes(valueBytes));
    }

    /** A field with a number below 16 has a tag of one byte, its length and its content. An empty one is omitted. */
    static int fieldBytes(int contentBytes) {
        return contentBytes == 0 ? 0 : 1 + CodedOutputStream.computeUInt32SizeNoTag(contentBytes) + contentBytes;
    }
}
