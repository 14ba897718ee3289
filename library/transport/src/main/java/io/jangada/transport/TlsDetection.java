package io.jangada.transport;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;

/** Starts TLS on an incoming connection if its first byte is not that of a greeting. Then removes itself. */
final class TlsDetection extends ByteToMessageDecoder {
    /** The first byte of a TLS handshake. A greeting begins with "J". */
    private static final int HANDSHAKE_RECORD = 0x16;

    private final TlsEndpoint tls;

    TlsDetection(TlsEndpoint tls) {
        this.tls = tls;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (in.getByte(in.readerIndex()) == HANDSHAKE_RECORD) {
            ctx.pipeline().addAfter(ctx.name(), "tls", tls.listening());
        }
        ctx.pipeline().remove(this);
    }
}
