package io.jangada.remote;

import java.net.InetSocketAddress;
import io.jangada.transport.tls.PlainTextDetection;
import io.jangada.transport.tls.TlsDetection;
import io.jangada.transport.netty.NettyLoops;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The threads, channels and credentials of one client or server. Thread-safe. */
final class Network implements AutoCloseable {
    /** Runs callbacks of users and name lookups. It has no queue, so a task that blocks delays no other task. */
    static final Executor BLOCKING = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            5,
            TimeUnit.SECONDS,
            new SynchronousQueue<>(),
            new DefaultThreadFactory("jangada-remote-task", true));

    final EventLoopGroup threads;
    final ChannelGroup channels;
    private final @Nullable TlsHandlers tls;

    Network(String name, int threadCount, @Nullable TlsHandlers tls) {
        this.tls = tls;
        threads = NettyLoops.newGroup(threadCount, new DefaultThreadFactory(name, true), false);
        channels = new DefaultChannelGroup(threads.next(), true);
    }

    /** Returns whether connections can use TLS or plain text. */
    boolean acceptsBoth() {
        return tls != null && tls.orPlain;
    }

    /** Adds the handlers to a new channel of a server. */
    void accept(Channel channel, Connection connection) {
        if (tls != null) {
            channel.pipeline()
                    .addLast(tls.orPlain ? new TlsDetection(tls::forServer, connection::sendPreface) : tls.forServer());
        }
        attach(channel, connection);
    }

    /** Adds the handlers to a new channel of a client. */
    void dial(Channel channel, InetSocketAddress server, boolean plain, Connection connection) {
        if (tls != null && !plain) {
            channel.pipeline().addLast(new PlainTextDetection(), tls.forClientOf(server));
        }
        attach(channel, connection);
    }

    private void attach(Channel channel, Connection connection) {
        channel.pipeline().addLast(connection);
        channels.add(channel);
    }

    @Nullable
    String revocationOf(Channel channel) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        return tls == null || handler == null ? null : tls.revocationOf(handler);
    }

    /** Runs a task on a network thread. Does nothing after {@link #close}, when all its channels are closed. */
    static void runUnlessClosed(EventLoop loop, Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            if (!loop.isShuttingDown()) {
                throw e;
            }
        }
    }

    /** Closes all channels and ends the threads. Waits at most ten seconds. */
    @Override
    public void close() {
        channels.close().awaitUninterruptibly(5, TimeUnit.SECONDS);
        threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
        if (tls != null) {
            tls.close();
        }
    }
}
