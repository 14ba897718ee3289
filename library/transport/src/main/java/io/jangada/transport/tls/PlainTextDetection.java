package io.jangada.transport.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;

/**
 * Ends the TLS handshake of an outgoing connection if the peer answers in plain text, which begins with "J". Netty
 * takes this answer for the start of an SSLv2 message and waits for its end. Then removes itself.
 */
public final class PlainTextDetection extends ChannelInboundHandlerAdapter {
    /** Creates a handler for one connection. */
    public PlainTextDetection() {}

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ctx.pipeline().remove(this);
        if (message instanceof ByteBuf bytes && bytes.isReadable() && bytes.getByte(bytes.readerIndex()) == 'J') {
            bytes.release();
            ctx.fireUserEventTriggered(new SslHandshakeCompletionEvent(new NotSslRecordException("plain text")));
        } else {
            ctx.fireChannelRead(message);
        }
    }
}
