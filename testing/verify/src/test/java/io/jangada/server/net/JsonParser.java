package io.jangada.server.net;

import io.grpc.MethodDescriptor;
import io.jangada.server.rpc.JsonRequests;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;

/** Gives the fuzz tests access to the parser of JSON requests. */
public final class JsonParser {
    private JsonParser() {}

    /** Returns the requests in a body as gRPC messages. */
    public static List<ByteBuf> messages(MethodDescriptor<?, ?> method, byte[] body) {
        ByteBuf all = JsonRequests.messages(method, Unpooled.wrappedBuffer(body));
        List<ByteBuf> messages = new ArrayList<>();
        while (all.isReadable()) {
            messages.add(all.readSlice(all.skipBytes(1).readInt()));
        }
        return messages;
    }
}
