package io.jangada.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Explains to clients without TLS why the next handler, which expects TLS, closes their connections. Decides by the
 * first byte.
 */
final class PlainTextAnswer extends ChannelInboundHandlerAdapter {
    /** The first byte of a TLS connection. */
    private static final int HANDSHAKE = 0x16;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf bytes && bytes.isReadable()) {
            if (bytes.getByte(bytes.readerIndex()) != HANDSHAKE) {
                context.writeAndFlush(
                        EarlyAnswer.of("400 Bad Request", "This port needs TLS. Use https:// instead of http://"));
            }
            context.pipeline().remove(this);
        }
        context.fireChannelRead(message);
    }
}
