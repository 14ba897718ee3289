package io.jangada.transport;

import io.jangada.transport.tls.TlsFailure;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import org.jspecify.annotations.Nullable;

/**
 * Waits for the TLS handshake of an outgoing connection, so that the greeting is sent only to a node with a valid
 * certificate. Runs on the thread of the connection.
 */
final class TlsHandshake extends ChannelInboundHandlerAdapter {
    /** Receives the result, which is reported once. */
    interface Events {
        /** Returns the reason to refuse the certificate, or null to accept it. */
        @Nullable
        String check(ChannelHandlerContext ctx);

        /** Called if the handshake or the check fails. The connection is being closed. */
        void failed(String why, boolean isPlainText);
    }

    private final OutgoingConnection next;
    private final Events events;
    private boolean finished;

    /**
     * Creates a handler.
     *
     * @param next gets the connection after a successful handshake
     */
    TlsHandshake(OutgoingConnection next, Events events) {
        this.next = next;
        this.events = events;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        // For the next handler, the connection becomes active after the handshake.
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (!finished && event instanceof SslHandshakeCompletionEvent handshake) {
            Throwable cause = handshake.cause();
            String problem = cause == null ? events.check(ctx) : "TLS handshake: " + explain(cause);
            if (problem == null) {
                finished = true;
                ctx.pipeline().addLast(next);
                ctx.fireChannelActive();
                ctx.pipeline().remove(this);
            } else {
                fail(ctx, problem, cause instanceof NotSslRecordException);
            }
        }
    }

    private void fail(ChannelHandlerContext ctx, String why, boolean isPlainText) {
        if (!finished) {
            finished = true;
            ctx.close();
            events.failed(why, isPlainText);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        fail(ctx, "TLS handshake: " + explain(cause), false);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        fail(ctx, "the connection ended during the TLS handshake", false);
    }

    /** Returns the reason why a connection with TLS has failed, and what to do if that is known. */
    static String explain(Throwable failure) {
        TlsFailure problem = TlsFailure.of(failure);
        return problem.explain("this node")
                + switch (problem.kind()) {
                    case PLAIN_TEXT ->
                        "; give it the secret or TLS. Until all nodes have it, call acceptPlainText() here; for"
                                + " certificates, PeerTls.withPlainText(true)";
                    case OWN_CERTIFICATE, PARAMETERS -> "; its log contains the reason";
                    case CERTIFICATE, OTHER -> "";
                };
    }
}
