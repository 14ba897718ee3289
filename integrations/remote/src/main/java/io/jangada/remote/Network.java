package io.jangada.remote;

import io.jangada.api.internal.FullHeap;
import io.jangada.transport.netty.NettyLoops;
import io.jangada.transport.tls.PlainTextDetection;
import io.jangada.transport.tls.TlsDetection;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The threads, channels and credentials of one client or server. Thread-safe.
 *
 * <p>After an error in a task, or the end of a network thread, the state of the owner is unknown. The network then
 * fails: it closes, and calls the action of {@link #onFailure}.
 */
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

    /** Completes when this network has failed, and has run the action for that. */
    private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();

    /** Waits for a failure. With a full heap, no other thread could be started or given a task. */
    private final Thread guard = new Thread(FullHeap.repeating(this::awaitFailure), "jangada-remote-guard");

    private volatile Consumer<Throwable> onFailure = cause -> {};
    private volatile @Nullable Throwable failure;
    private volatile boolean closing;

    Network(String name, int threadCount, @Nullable TlsHandlers tls) {
        this.tls = tls;
        ThreadFactory named = new DefaultThreadFactory(name, true);
        Throwable ended = new IllegalStateException("a network thread has ended after an error");
        threads = NettyLoops.newGroup(threadCount, loop -> named.newThread(() -> runLoop(loop, ended)), false);
        channels = new DefaultChannelGroup(threads.next(), true);
        guard.setDaemon(true);
    }

    /** Netty ends an event loop if it cannot handle an error, and never restarts it. */
    private void runLoop(Runnable loop, Throwable ended) {
        try {
            loop.run();
        } finally {
            fail(ended);
        }
    }

    /** Sets the action that follows a failure. It may block, and is repeated while the heap is full. Call this once. */
    void onFailure(Consumer<Throwable> action) {
        onFailure = action;
        guard.start();
    }

    /** Records a failure, unless this network is being closed. Needs no memory. */
    void fail(Throwable cause) {
        if (failure == null && !closing) {
            failure = cause;
            LockSupport.unpark(guard);
        }
    }

    @Nullable
    Throwable failure() {
        return failure;
    }

    private void awaitFailure() {
        while (failure == null && !closing) {
            LockSupport.park(this);
            // With the interrupt status set, the thread would not sleep.
            boolean _ = Thread.interrupted();
        }
        Throwable cause = failure;
        if (cause != null) {
            close();
            onFailure.accept(cause);
            stopped.complete(false);
        }
    }

    /** Returns a task whose error fails this network. Netty would only log it. */
    Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (Error e) {
                fail(e);
            }
        };
    }

    /** Returns a future that completes normally at the end of this work, or after a failure of this network. */
    CompletableFuture<Boolean> orFailure(CompletableFuture<?> work) {
        return work.handle((result, why) -> why == null).applyToEither(stopped, Function.identity());
    }

    /** Adds a channel that listens. */
    void addPort(Channel port) {
        channels.add(port);
        port.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            // Netty stops accepting after an exception, and needs memory for the timer that continues.
            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                if (cause instanceof Error) {
                    fail(cause);
                }
                context.fireExceptionCaught(cause);
            }
        });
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
    void execute(EventLoop loop, Runnable task) {
        try {
            loop.execute(guarded(task));
        } catch (RejectedExecutionException e) {
            if (!loop.isShuttingDown()) {
                throw e;
            }
        } catch (Error e) {
            fail(e);
        }
    }

    /** Closes all channels and ends the threads. Waits at most ten seconds. */
    @Override
    public void close() {
        closing = true;
        LockSupport.unpark(guard);
        List<Channel> open = List.copyOf(channels);
        if (failure == null) {
            channels.close().awaitUninterruptibly(5, TimeUnit.SECONDS);
        }
        threads.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS);
        // A thread that has ended after an error leaves its sockets open.
        open.stream().filter(Channel::isOpen).forEach(left -> left.unsafe().closeForcibly());
        if (tls != null) {
            tls.close();
        }
    }
}
