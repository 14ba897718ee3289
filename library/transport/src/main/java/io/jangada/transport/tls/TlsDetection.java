package io.jangada.transport.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.function.Supplier;

/** Starts TLS on an incoming connection if its first byte is not that of a greeting. Then removes itself. */
public final class TlsDetection extends ByteToMessageDecoder {
    /** The first byte of a TLS handshake. A greeting begins with "J". */
    public static final int HANDSHAKE_RECORD = 0x16;

    private final Supplier<SslHandler> tls;
    private final Runnable decided;

    /** Creates a handler that runs {@code decided} as soon as the connection can send. */
    public TlsDetection(Supplier<SslHandler> tls, Runnable decided) {
        this.tls = tls;
        this.decided = decided;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (in.getByte(in.readerIndex()) == HANDSHAKE_RECORD) {
            ctx.pipeline().addAfter(ctx.name(), "tls", tls.get());
        }
        decided.run();
        ctx.pipeline().remove(this);
    }
}
