package io.jangada.remote;

import io.jangada.transport.netty.NettyLoops;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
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

    Network(String name, int threadCount, @Nullable RemoteTls settings) throws IOException {
        tls = settings == null ? null : new TlsHandlers(settings);
        threads = NettyLoops.newGroup(threadCount, new DefaultThreadFactory(name, true), false);
        channels = new DefaultChannelGroup(threads.next(), true);
    }

    /** Adds the handlers to a new channel. */
    void attach(Channel channel, Function<TlsHandlers, SslHandler> side, Connection connection) {
        if (tls != null) {
            channel.pipeline().addLast(side.apply(tls));
        }
        channel.pipeline().addLast(connection);
        channels.add(channel);
    }

    boolean isRevoked(Channel channel) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        return tls != null && handler != null && tls.isRevoked(handler);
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
