package io.jangada.verify.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.MethodDescriptor;
import io.jangada.etcd.election.ElectionGrpc;
import io.jangada.etcd.lock.LockGrpc;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.ClusterGrpc;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.WatchGrpc;
import java.io.InputStream;
import java.util.List;
import java.util.stream.Stream;

/** Creates a request for each gRPC method from its descriptor, so that new methods and fields are fuzzed too. */
final class SampleRequests {
    static final List<MethodDescriptor<?, ?>> METHODS = Stream.of(
                    KVGrpc.getServiceDescriptor(),
                    WatchGrpc.getServiceDescriptor(),
                    LeaseGrpc.getServiceDescriptor(),
                    ClusterGrpc.getServiceDescriptor(),
                    MaintenanceGrpc.getServiceDescriptor(),
                    AuthGrpc.getServiceDescriptor(),
                    LockGrpc.getServiceDescriptor(),
                    ElectionGrpc.getServiceDescriptor())
            .flatMap(service -> service.getMethods().stream())
            .toList();

    private static final int MAX_DEPTH = 4;

    private SampleRequests() {}

    static Descriptor typeOf(MethodDescriptor<?, ?> method) {
        return ((Message) method.parseRequest(InputStream.nullInputStream())).getDescriptorForType();
    }

    /** Returns a request in which each field has a value. Of alternative fields, the variant selects one. */
    static Message of(MethodDescriptor<?, ?> method, int variant) {
        return filled(typeOf(method), variant, 0);
    }

    static byte[] json(Message request) throws InvalidProtocolBufferException {
        return JsonFormat.printer()
                .omittingInsignificantWhitespace()
                .print(request)
                .getBytes(UTF_8);
    }

    private static Message filled(Descriptor type, int variant, int depth) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : depth < MAX_DEPTH ? type.getFields() : List.<FieldDescriptor>of()) {
            var choice = field.getContainingOneof();
            if (field.isRepeated()) {
                message.addRepeatedField(field, valueOf(field, variant, depth));
            } else if (choice == null || choice.getField(variant % choice.getFieldCount()) == field) {
                message.setField(field, valueOf(field, variant, depth));
            }
        }
        return message.build();
    }

    private static Object valueOf(FieldDescriptor field, int variant, int depth) {
        return switch (field.getJavaType()) {
            case INT -> 1;
            case LONG -> 1L;
            case FLOAT -> 1f;
            case DOUBLE -> 1d;
            case BOOLEAN -> variant % 2 == 1;
            case STRING -> "a";
            case BYTE_STRING -> ByteString.copyFromUtf8("k");
            case ENUM ->
                field.getEnumType()
                        .getValues()
                        .get(variant % field.getEnumType().getValues().size());
            case MESSAGE -> filled(field.getMessageType(), variant, depth + 1);
        };
    }
}
