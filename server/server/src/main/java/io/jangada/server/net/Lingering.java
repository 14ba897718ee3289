package io.jangada.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection in two steps. If it were closed while the client still sends something, the system would discard
 * the last responses.
 */
final class Lingering {
    private Lingering() {}

    /** Ends the server's side after this write, and the connection when the client has closed it or is too slow. */
    static void close(ChannelFuture last, long patienceMillis) {
        Channel channel = last.channel();
        last.addListener(written -> endOutput(channel));
        Future<?> closing = channel.eventLoop()
                .schedule(
                        () -> channel.unsafe().close(channel.unsafe().voidPromise()),
                        patienceMillis,
                        TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(done -> closing.cancel(false));
    }

    private static void endOutput(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls != null) {
            // Tells the client that nothing is missing.
            tls.closeOutbound();
        } else if (channel instanceof DuplexChannel socket && channel.isActive()) {
            socket.shutdownOutput();
        }
    }
}
