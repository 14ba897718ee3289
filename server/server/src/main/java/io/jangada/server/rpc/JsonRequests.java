package io.jangada.server.rpc;

import static io.jangada.server.rpc.MessageReader.PREFIX_BYTES;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;

/**
 * Reads the JSON requests of a call.
 *
 * <p>The whole body is checked and converted to gRPC messages before a request object is built. The parser of the gRPC
 * method then builds the objects, so its limits apply to both protocols.
 *
 * <p>The time is linear in the size of the body. The messages are at most three times as large as the body. The
 * conversion of a string needs up to three times its size until the next value is read, or six times beyond ASCII.
 */
public final class JsonRequests {

    private JsonRequests() {}

    /**
     * Returns the requests in a body as gRPC messages with their prefixes: one, or any number for a stream. An empty
     * body is an empty request. The buffer is on the heap and needs no release.
     *
     * @throws io.grpc.StatusRuntimeException if the body is not a valid request
     */
    public static ByteBuf messages(MethodDescriptor<?, ?> method, ByteBuf body) {
        Descriptor type = ((Message) method.parseRequest(InputStream.nullInputStream())).getDescriptorForType();
        JsonInput input = new JsonInput(body);
        ByteBuf output = Unpooled.buffer(PREFIX_BYTES + body.readableBytes());
        MessageConverter converter = new MessageConverter(input, output);
        try {
            while (input.hasNextRequest()) {
                if (output.isReadable() && method.getType().clientSendsOneMessage()) {
                    throw JsonInput.invalid("it has more than one object");
                }
                int start = output.writeZero(PREFIX_BYTES).writerIndex();
                converter.request(type);
                output.setInt(start - Integer.BYTES, output.writerIndex() - start);
            }
        } catch (CharacterCodingException e) {
            throw JsonInput.invalid("it is not UTF-8 text");
        } catch (IOException e) {
            throw JsonInput.malformed(e);
        }
        return output.isReadable() ? output : output.writeZero(PREFIX_BYTES);
    }
}
