package io.jangada.server.rpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.Status;
import io.jangada.kv.model.KvError;
import io.jangada.server.net.Charge;
import io.jangada.server.net.Limit;
import io.jangada.server.net.ServerError;
import io.netty.buffer.ByteBufInputStream;
import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.FastThreadLocal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Checks the fields of a request and computes its memory from its bytes alone, and parses it after that. */
final class MessageCost {
    /** More than the store allows. Only transactions can be nested, and each needs two levels. */
    private static final int MAX_LEVELS = 300;

    /** The content exists in the message, in the command, and in the store's request when the command is applied. */
    private static final int COPIES = 3;

    /** The objects for a message or an unknown field, in the API's request and in the store's request. */
    private static final int OBJECT_BYTES = 256;

    private static final int FIELD_BYTES = 48;

    /** Shorter messages are not scanned, so most short-lived servers never load the descriptors. */
    private static final int TINY_BYTES = 64;

    private static final Status MALFORMED = Status.INTERNAL.withDescription("Invalid protobuf byte sequence");

    private static final int REUSED_BYTES = 64 << 10;

    /** Protobuf would copy each direct buffer to a new array. No parsed message refers to this one. */
    private static final FastThreadLocal<byte[]> REUSED = new FastThreadLocal<>() {
        @Override
        protected byte[] initialValue() {
            return new byte[REUSED_BYTES];
        }
    };

    private final CodedInputStream input;
    private final Descriptor root;
    private final Charge charge;
    private int fields;
    private long bytes;

    private MessageCost(ByteBuffer message, Descriptor root, Charge charge) {
        // The message is not charged yet, so a large one is scanned without a copy.
        this.input = message.remaining() > REUSED_BYTES
                ? CodedInputStream.newInstance(new ByteBufInputStream(Unpooled.wrappedBuffer(message)))
                : inputOf(message);
        this.root = root;
        this.charge = charge;
    }

    /**
     * Returns the memory for a request of this method.
     *
     * @throws io.grpc.StatusRuntimeException if the message is malformed, or has too many fields or levels
     */
    static long of(MethodDescriptor<?, ?> method, ByteBuffer message, Charge charge) {
        if (message.remaining() <= TINY_BYTES) {
            return (long) message.remaining() * FIELD_BYTES;
        }
        Descriptor type = prototypeOf(method).getDescriptorForType();
        MessageCost cost = new MessageCost(message, type, charge);
        try {
            cost.scan(type, 1);
        } catch (IOException e) {
            throw MALFORMED.asRuntimeException();
        }
        return cost.bytes + (long) COPIES * message.remaining();
    }

    /** Parses a request. The parser of the method itself would allow only 50 nested transactions. */
    static <Q> Q parse(MethodDescriptor<Q, ?> method, ByteBuffer message) {
        CodedInputStream input = inputOf(message);
        input.setRecursionLimit(MAX_LEVELS);
        try {
            Message request = prototypeOf(method).getParserForType().parseFrom(input);
            input.checkLastTagWas(0);
            return marshallerOf(method).getMessageClass().cast(request);
        } catch (IOException e) {
            throw MALFORMED.asRuntimeException();
        }
    }

    /** Returns a reader that is valid until this thread calls this method again. */
    private static CodedInputStream inputOf(ByteBuffer message) {
        if (message.remaining() > REUSED_BYTES) {
            return CodedInputStream.newInstance(message);
        }
        byte[] copy = REUSED.get();
        message.get(message.position(), copy, 0, message.remaining());
        return CodedInputStream.newInstance(copy, 0, message.remaining());
    }

    private static <Q> PrototypeMarshaller<Q> marshallerOf(MethodDescriptor<Q, ?> method) {
        return (PrototypeMarshaller<Q>) method.getRequestMarshaller();
    }

    private static Message prototypeOf(MethodDescriptor<?, ?> method) {
        return (Message) Objects.requireNonNull(marshallerOf(method).getMessagePrototype());
    }

    /** Scans the fields of a message, or of an unknown group if the type is null. */
    private void scan(@Nullable Descriptor type, int level) throws IOException {
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            int form = WireFormat.getTagWireType(tag);
            if (form == WireFormat.WIRETYPE_END_GROUP && type == null) {
                return;
            }
            FieldDescriptor field = type == null ? null : type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            boolean known = field != null && form == field.getLiteType().getWireType();
            boolean nested = field != null && known && field.getType() == FieldDescriptor.Type.MESSAGE;
            count(1, known && !nested ? FIELD_BYTES : OBJECT_BYTES, level);
            if (field != null && nested) {
                int outer = input.pushLimit(input.readRawVarint32());
                scan(field.getMessageType(), level + 1);
                input.popLimit(outer);
            } else if (form == WireFormat.WIRETYPE_START_GROUP) {
                scan(null, level + 1);
            } else if (field != null && field.isPackable() && form == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                int length = input.readRawVarint32();
                input.skipRawBytes(length);
                count(length, FIELD_BYTES, level);
            } else if (!input.skipField(tag)) {
                throw new IOException("a group ends that has not begun");
            }
        }
    }

    private void count(int more, int eachBytes, int level) {
        fields += more;
        bytes += (long) more * eachBytes;
        if (fields > Limit.REQUEST_FIELDS.value() || level > MAX_LEVELS || bytes > charge.maxBytes()) {
            charge.refused(Limit.REQUEST_FIELDS);
            boolean transaction = root.getName().equals("TxnRequest");
            throw (transaction ? ServerError.statusOf(KvError.TOO_MANY_OPS) : ServerError.REQUEST_TOO_LARGE.status())
                    .asRuntimeException();
        }
    }
}
