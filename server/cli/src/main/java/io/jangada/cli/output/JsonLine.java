package io.jangada.cli.output;

import com.google.gson.stream.JsonWriter;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.jangada.etcd.rpc.ResponseOp;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.util.Base64;
import java.util.List;
import java.util.Set;

/** Writes one JSON value in one line. The value is streamed, because a response can contain a million keys. */
final class JsonLine {
    /** The fields that are written even if they are empty, in addition to the header of a response. */
    private static final Set<String> ALWAYS_WRITTEN = Set.of(
            "etcdserverpb.ResponseHeader.cluster_id", "etcdserverpb.StatusResponse.version", "mvccpb.KeyValue.key");

    private JsonLine() {}

    /** Writes a JSON value. */
    @FunctionalInterface
    interface Content {
        void writeTo(JsonWriter json) throws IOException;
    }

    static String of(Content value) {
        StringWriter text = new StringWriter();
        try {
            value.writeTo(new JsonWriter(text));
        } catch (IOException e) {
            throw new UncheckedIOException("writing to memory failed", e);
        }
        return text.toString();
    }

    /** Returns a number that Java stores in a signed type as an unsigned one. */
    static BigInteger unsigned(long value) {
        return new BigInteger(Long.toUnsignedString(value));
    }

    /** Writes a field of a message as etcdctl does, unless it is zero, false or empty. */
    static void field(JsonWriter json, Message message, FieldDescriptor field) throws IOException {
        boolean present = field.isRepeated() ? message.getRepeatedFieldCount(field) > 0 : message.hasField(field);
        if (present || field.getName().equals("header") || ALWAYS_WRITTEN.contains(field.getFullName())) {
            Object value = message.getField(field);
            boolean unsigned = field.getType() == FieldDescriptor.Type.UINT64 && value instanceof Long;
            value(json.name(field.getName()), unsigned ? unsigned((Long) value) : value);
        }
    }

    /** Writes a message, or the value of one of its fields. */
    static void value(JsonWriter json, Object value) throws IOException {
        if (value instanceof ResponseOp operation) {
            // The JSON of etcdctl has an object for the oneof.
            json.beginObject().name("Response").beginObject();
            for (FieldDescriptor field : operation.getAllFields().keySet()) {
                field(json, operation, field);
            }
            json.endObject().endObject();
        } else if (value instanceof Message message) {
            json.beginObject();
            for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
                field(json, message, field);
            }
            json.endObject();
        } else if (value instanceof List<?> list) {
            json.beginArray();
            for (Object element : list) {
                value(json, element);
            }
            json.endArray();
        } else if (value instanceof ByteString bytes) {
            json.value(Base64.getEncoder().encodeToString(bytes.toByteArray()));
        } else if (value instanceof Number number) {
            json.value(number);
        } else if (value instanceof EnumValueDescriptor constant) {
            json.value(constant.getNumber());
        } else if (value instanceof Boolean flag) {
            json.value(flag);
        } else {
            json.value(value.toString());
        }
    }
}
