package io.jangada.server.net;

import io.grpc.MethodDescriptor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;

/** Gives the fuzz tests access to the parser of JSON requests. */
public final class JsonParser {
    private JsonParser() {}

    /** Returns the requests in a body as gRPC messages. */
    public static List<ByteBuf> messages(MethodDescriptor<?, ?> method, byte[] body) {
        return JsonRequests.messages(method, Unpooled.wrappedBuffer(body));
    }
}
