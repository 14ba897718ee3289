package io.jangada.server.api;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.InvalidProtocolBufferException;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.etcd.rpc.TxnResponse;
import io.jangada.kv.model.KvError;
import io.jangada.server.error.ServerError;
import java.io.IOException;
import java.io.InputStream;

/**
 * Parses nested transactions up to the depth that the store allows. Protobuf's default limit of 100 message levels
 * permits only 50 nested transactions and causes an internal error above that.
 */
final class NestedTransactions implements MethodDescriptor.Marshaller<TxnRequest> {

    /**
     * Each nested transaction adds two message levels: the operation and its transaction. Other operations add a few
     * more.
     */
    private static final int MAX_LEVELS = 2 * RequestDecoder.MAX_DEPTH + 10;

    private final MethodDescriptor.Marshaller<TxnRequest> standard =
            KVGrpc.getTxnMethod().getRequestMarshaller();

    private NestedTransactions() {}

    /** Returns the KV service with this parser for transactions. */
    static ServerServiceDefinition in(KVGrpc.KVImplBase kv) {
        ServerServiceDefinition service = kv.bindService();
        MethodDescriptor<TxnRequest, TxnResponse> txn = KVGrpc.getTxnMethod().toBuilder()
                .setRequestMarshaller(new NestedTransactions())
                .build();
        ServiceDescriptor.Builder description = ServiceDescriptor.newBuilder(KVGrpc.SERVICE_NAME)
                .setSchemaDescriptor(service.getServiceDescriptor().getSchemaDescriptor());
        for (MethodDescriptor<?, ?> method : service.getServiceDescriptor().getMethods()) {
            description.addMethod(method.equals(KVGrpc.getTxnMethod()) ? txn : method);
        }
        ServerServiceDefinition.Builder changed = ServerServiceDefinition.builder(description.build());
        for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
            if (method.getMethodDescriptor().equals(KVGrpc.getTxnMethod())) {
                changed.addMethod(txn, ServerCalls.asyncUnaryCall(kv::txn));
            } else {
                changed.addMethod(method);
            }
        }
        return changed.build();
    }

    @Override
    public InputStream stream(TxnRequest request) {
        return standard.stream(request);
    }

    @Override
    public TxnRequest parse(InputStream bytes) {
        try {
            // A parser for streams would allocate 4 KiB for each request.
            CodedInputStream input = CodedInputStream.newInstance(bytes.readNBytes(bytes.available()));
            input.setRecursionLimit(MAX_LEVELS);
            TxnRequest request = TxnRequest.parseFrom(input);
            input.checkLastTagWas(0);
            return request;
        } catch (InvalidProtocolBufferException e) {
            throw isTooDeep(e)
                    ? ServerError.statusOf(KvError.TOO_MANY_OPS).asRuntimeException()
                    : Status.INTERNAL
                            .withDescription("Invalid protobuf byte sequence")
                            .withCause(e)
                            .asRuntimeException();
        } catch (IOException e) {
            throw Status.INTERNAL
                    .withDescription("cannot read the request")
                    .withCause(e)
                    .asRuntimeException();
        }
    }

    /** Protobuf has one exception for all invalid messages; only the text distinguishes them. */
    private static boolean isTooDeep(InvalidProtocolBufferException e) {
        return String.valueOf(e.getMessage()).contains("too many levels of nesting");
    }
}
