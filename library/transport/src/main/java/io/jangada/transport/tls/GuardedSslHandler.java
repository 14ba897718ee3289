package io.jangada.transport.tls;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ImmediateExecutor;
import java.util.List;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * A TLS handler that closes its connection if the other side renegotiates, or does not read the answers to its key
 * updates. The engine answers both on its own, so the limits of later handlers do not apply to them.
 */
public class GuardedSslHandler extends SslHandler {
    private static final int MAX_UNSENT_ANSWERS = 200;

    /** The answer to a key update is not larger. The JDK's has 43 bytes. */
    private static final int ANSWER_BYTES = 64;

    private static final int HANDSHAKE_RECORD = 0x16;

    private boolean decoding;
    private boolean refused;
    private int unsentAnswers;

    /** Creates a handler that computes the handshake on the thread of the connection. */
    public GuardedSslHandler(SSLEngine engine) {
        this(engine, ImmediateExecutor.INSTANCE);
    }

    /** Creates a handler that computes the handshake with this executor. */
    public GuardedSslHandler(SSLEngine engine, Executor executor) {
        super(engine, executor);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        context.pipeline().addBefore(context.name(), null, new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext socket, Object record, ChannelPromise promise) {
                if (decoding && record instanceof ByteBuf bytes && isAnswer(bytes)) {
                    unsentAnswers++;
                    socket.write(record, promise.unvoid().addListener(sent -> unsentAnswers--));
                } else {
                    socket.write(record, promise);
                }
            }
        });
        super.handlerAdded(context);
    }

    private static boolean isAnswer(ByteBuf record) {
        return record.isReadable() && record.readableBytes() <= ANSWER_BYTES;
    }

    /** Decodes one record. The input starts at its header. */
    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws SSLException {
        if (refused) {
            in.skipBytes(in.readableBytes());
        } else if (handshakeFuture().isSuccess()
                && in.isReadable()
                && in.getByte(in.readerIndex()) == HANDSHAKE_RECORD) {
            refuse(context, "it starts a second TLS handshake");
        } else {
            decoding = true;
            try {
                super.decode(context, in, out);
            } finally {
                decoding = false;
            }
            if (unsentAnswers > MAX_UNSENT_ANSWERS) {
                refuse(context, "it does not read the answers to its TLS key updates");
            }
        }
    }

    private void refuse(ChannelHandlerContext context, String reason) {
        refused = true;
        reportRefusal(context, reason);
        // This skips the closing message of TLS, which would wait for the other side.
        context.close();
    }

    /** Reports why the connection is about to be closed. By default, the later handlers get an exception. */
    protected void reportRefusal(ChannelHandlerContext context, String reason) {
        context.fireExceptionCaught(new SSLException(reason));
    }
}
