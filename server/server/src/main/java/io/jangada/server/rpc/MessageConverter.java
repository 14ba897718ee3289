package io.jangada.server.rpc;

import com.google.gson.stream.JsonToken;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.jangada.etcd.rpc.Compare;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.kv.model.KvError;
import io.jangada.server.config.NearestName;
import io.jangada.server.net.ServerError;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts JSON objects to Protobuf's binary encoding in one pass. Protobuf's {@code JsonFormat} is not suitable: it
 * builds a tree of all values, expands numbers of any size, and ignores unknown fields only together with unknown enum
 * values.
 */
final class MessageConverter {
    /** The messages in which an ignored field can turn a conditional write into an unconditional one. */
    private static final Set<Descriptor> WITHOUT_UNKNOWN_FIELDS =
            Set.of(TxnRequest.getDescriptor(), Compare.getDescriptor(), RequestOp.getDescriptor());

    /** Each unknown field is compared with all known names, which takes much longer than reading it. */
    private static final int MAX_UNKNOWN_FIELDS = 1000;

    /** More than the store allows. Only transactions can be nested, and each needs two message levels. */
    private static final int MAX_MESSAGE_LEVELS = 300;

    /** The length of a nested message is written after its content, so it has a fixed size. */
    private static final int LENGTH_BYTES = 5;

    private static final Map<EnumDescriptor, String> ENUM_NAMES = new ConcurrentHashMap<>();

    private final JsonInput input;
    private final ByteBuf output;
    private int unknownFields;

    MessageConverter(JsonInput input, ByteBuf output) {
        this.input = input;
        this.output = output;
    }

    /** Appends the next request to the output. As in etcd, null is an empty request. */
    void request(Descriptor type) throws IOException {
        input.count();
        if (!input.skipNull()) {
            message(type, 1);
        }
    }

    private void message(Descriptor type, int level) throws IOException {
        if (level > MAX_MESSAGE_LEVELS) {
            throw ServerError.statusOf(KvError.TOO_MANY_OPS).asRuntimeException();
        }
        input.require(JsonToken.BEGIN_OBJECT, "an object");
        input.beginObject();
        List<FieldDescriptor> present = new ArrayList<>();
        while (input.hasNext()) {
            String name = input.name();
            input.count();
            if (input.skipNull()) {
                continue;
            }
            FieldDescriptor field = fieldOf(type, name);
            if (field == null) {
                skipUnknown(type, name);
            } else {
                checkNoConflict(field, present);
                present.add(field);
                field(field, level);
            }
        }
        input.endObject();
    }

    private static @Nullable FieldDescriptor fieldOf(Descriptor type, String name) {
        for (FieldDescriptor field : type.getFields()) {
            if (name.equals(field.getName()) || name.equals(field.getJsonName())) {
                return field;
            }
        }
        return null;
    }

    /** Ignores a field as etcd does, unless the field is probably a mistake. */
    private void skipUnknown(Descriptor type, String name) throws IOException {
        if (++unknownFields > MAX_UNKNOWN_FIELDS) {
            throw JsonInput.invalid("it has more than " + MAX_UNKNOWN_FIELDS + " unknown fields");
        }
        List<String> known =
                type.getFields().stream().map(FieldDescriptor::getName).toList();
        Optional<String> meant = NearestName.ofMisspelling(name, known);
        if (meant.isPresent() || WITHOUT_UNKNOWN_FIELDS.contains(type)) {
            throw JsonInput.invalid("unknown field '" + input.field() + "'; "
                    + meant.map(field -> "did you mean '" + field + "'?")
                            .orElse("the fields are " + String.join(", ", known)));
        }
        input.discard();
    }

    private void checkNoConflict(FieldDescriptor field, List<FieldDescriptor> present) {
        for (FieldDescriptor other : present) {
            if (other.equals(field)) {
                throw JsonInput.invalid(input.field() + " is set twice");
            }
            if (field.getContainingOneof() != null && field.getContainingOneof().equals(other.getContainingOneof())) {
                throw JsonInput.invalid(input.field() + " and " + other.getName() + " exclude each other");
            }
        }
    }

    private void field(FieldDescriptor field, int level) throws IOException {
        if (!field.isRepeated()) {
            value(field, level);
            return;
        }
        input.require(JsonToken.BEGIN_ARRAY, "a list");
        input.beginArray();
        while (input.hasNext()) {
            input.count();
            value(field, level);
        }
        input.endArray();
    }

    private void value(FieldDescriptor field, int level) throws IOException {
        WireFormat.FieldType type = field.getLiteType();
        writeVarint((long) field.getNumber() << 3 | type.getWireType());
        switch (type) {
            case INT64 -> writeVarint(input.integer(true, isRevision(field)));
            case UINT64 -> writeVarint(input.integer(false, false));
            case BOOL -> writeVarint(input.bool() ? 1 : 0);
            case ENUM -> writeVarint(enumNumber(field.getEnumType()));
            case STRING -> writeBytes(input.utf8());
            case BYTES -> writeBytes(input.base64());
            case MESSAGE -> nested(field.getMessageType(), level + 1);
            default -> throw new IllegalStateException("no JSON form for the type of " + field.getFullName());
        }
    }

    private static boolean isRevision(FieldDescriptor field) {
        return field.getName().endsWith("revision") || field.getName().equals("rev");
    }

    private int enumNumber(EnumDescriptor type) throws IOException {
        String expected = ENUM_NAMES.computeIfAbsent(type, MessageConverter::namesOf);
        String text = input.text(expected);
        BigInteger number = JsonInput.integerOf(text);
        for (EnumValueDescriptor value : type.getValues()) {
            if (value.getName().equals(text)
                    || BigInteger.valueOf(value.getNumber()).equals(number)) {
                return value.getNumber();
            }
        }
        throw input.wrongValue(text, expected);
    }

    private static String namesOf(EnumDescriptor type) {
        return type.getValues().stream()
                .map(EnumValueDescriptor::getName)
                .collect(Collectors.joining(", ", "one of ", ""));
    }

    private void nested(Descriptor type, int level) throws IOException {
        int start = output.writerIndex();
        output.writeZero(LENGTH_BYTES);
        message(type, level);
        int length = output.writerIndex() - start - LENGTH_BYTES;
        for (int i = 0; i < LENGTH_BYTES; i++) {
            output.setByte(start + i, ((length >>> (7 * i)) & 0x7F) | (i < LENGTH_BYTES - 1 ? 0x80 : 0));
        }
    }

    private void writeBytes(byte[] bytes) {
        writeVarint(bytes.length);
        output.writeBytes(bytes);
    }

    private void writeVarint(long value) {
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            output.writeByte((int) (rest & 0x7F) | 0x80);
            rest >>>= 7;
        }
        output.writeByte((int) rest);
    }
}
