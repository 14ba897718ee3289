package io.jangada.server.net;

import io.jangada.server.net.ConnectionGate.Client;
import io.jangada.server.net.ConnectionGate.State;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.timeout.IdleStateEvent;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Selects the version of HTTP by the first bytes of a connection. HTTP/2 must pass the {@link ConnectionGate}. */
final class ProtocolDetector extends ByteToMessageDecoder {
    /** Each HTTP/2 connection begins with these bytes, which no request of HTTP/1.1 does. */
    private static final byte[] HTTP2 = "PRI * HTTP/2.0".getBytes(StandardCharsets.US_ASCII);

    private final ConnectionParts connection;
    private final int maxStreams;
    private final ConnectionGate gate;
    private @Nullable Http2Session session;
    private boolean followsGate;

    ProtocolDetector(ConnectionParts connection, int maxStreams, ConnectionGate gate) {
        this.maxStreams = maxStreams;
        this.connection = connection;
        this.gate = gate;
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
        if (count < HTTP2.length) {
            return;
        }
        Client client = ConnectionGate.clientOf(bytes);
        if (client == Client.DIRECT) {
            beginHttp2(context);
        } else if (!followsGate && (client == Client.WAITING || gate.state() == State.OPEN)) {
            followsGate = true;
            connection.input().expectHttp2();
            gate.onChange(context.channel(), () -> followGate(context));
            followGate(context);
        }
    }

    private void followGate(ChannelHandlerContext context) {
        if (gate.state() != State.CLOSED) {
            beginHttp2(context);
        } else if (session != null) {
            session.drain();
        } else {
            // The client waits for the server. Otherwise, its first frame ends the time limit.
            connection.input().endTimeLimit();
        }
    }

    private void beginHttp2(ChannelHandlerContext context) {
        if (session == null && context.channel().isActive()) {
            session = Http2Session.create(connection, maxStreams);
            context.pipeline().replace(this, "session", session);
        }
    }

    /**
     * Closes connections on which the client has sent nothing, or too little. A client at the gate stays, because it
     * would pause before its next attempt.
     */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if ((event instanceof IdleStateEvent && !followsGate) || event instanceof ChannelInputShutdownEvent) {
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
