package io.jangada.server.net;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the JSON requests of a call.
 *
 * <p>The whole body is checked and converted to gRPC messages before a request object is built. The parser of the gRPC
 * method then builds the objects, so its limits apply to both protocols.
 *
 * <p>The time is linear in the size of the body. The messages are at most twice as large as the body. The conversion of
 * a string needs up to six times its size until the next value is read.
 */
final class JsonRequests {

    private JsonRequests() {}

    /**
     * Returns the requests in the body of an HTTP request: one, or any number for a stream. An empty body is an empty
     * request.
     *
     * @throws io.grpc.StatusRuntimeException if the body is not a valid request
     */
    static <Q> List<Q> read(MethodDescriptor<Q, ?> method, ByteBuf body) {
        return parse(method, messages(method, body));
    }

    /** Parses the result of {@link #messages}. */
    static <Q> List<Q> parse(MethodDescriptor<Q, ?> method, List<ByteBuf> messages) {
        return messages.stream()
                .map(message -> MessageCost.parse(method, message))
                .toList();
    }

    /**
     * Returns the requests in the body as gRPC messages. Their buffers are on the heap and need no release.
     *
     * @throws io.grpc.StatusRuntimeException if the body is not a valid request
     */
    static List<ByteBuf> messages(MethodDescriptor<?, ?> method, ByteBuf body) {
        Descriptor type = ((Message) method.parseRequest(InputStream.nullInputStream())).getDescriptorForType();
        JsonInput input = new JsonInput(body);
        ByteBuf output = Unpooled.buffer(body.readableBytes());
        MessageConverter converter = new MessageConverter(input, output);
        List<ByteBuf> messages = new ArrayList<>();
        try {
            while (input.hasNextRequest()) {
                if (!messages.isEmpty() && method.getType().clientSendsOneMessage()) {
                    throw JsonInput.invalid("it has more than one object");
                }
                converter.request(type);
                messages.add(output.readSlice(output.readableBytes()));
            }
        } catch (CharacterCodingException e) {
            throw JsonInput.invalid("it is not UTF-8 text");
        } catch (IOException e) {
            throw JsonInput.malformed(e);
        }
        return messages.isEmpty() ? List.of(Unpooled.EMPTY_BUFFER) : messages;
    }
}
