package io.jangada.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.timeout.IdleStateEvent;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Selects the version of HTTP by the first bytes of a connection. */
final class ProtocolDetector extends ByteToMessageDecoder {
    /** Each HTTP/2 connection begins with these bytes, which no request of HTTP/1.1 does. */
    private static final byte[] HTTP2 = "PRI * HTTP/2.0".getBytes(StandardCharsets.US_ASCII);

    private final ConnectionParts connection;
    private final int maxStreams;

    ProtocolDetector(ConnectionParts connection, int maxStreams) {
        this.maxStreams = maxStreams;
        this.connection = connection;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf bytes, List<Object> unused) {
        int count = Math.min(bytes.readableBytes(), HTTP2.length);
        for (int i = 0; i < count; i++) {
            if (bytes.getByte(bytes.readerIndex() + i) != HTTP2[i]) {
                context.pipeline().addAfter(context.name(), "session", new Http1Session(connection));
                context.pipeline().addAfter(context.name(), "pace", new PacedWrites());
                context.pipeline().replace(this, "codec", Http1Session.codec());
                return;
            }
        }
        if (count == HTTP2.length) {
            context.pipeline().replace(this, "session", Http2Session.create(connection, maxStreams));
        }
    }

    /** Closes connections on which the client has sent nothing, or too little. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof IdleStateEvent || event instanceof ChannelInputShutdownEvent) {
            context.close();
        } else {
            super.userEventTriggered(context, event);
        }
    }

    /** The connection was lost, or its TLS handshake has failed, which is logged there. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close();
    }
}
