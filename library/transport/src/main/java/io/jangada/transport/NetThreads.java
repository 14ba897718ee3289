package io.jangada.transport;

import io.jangada.core.model.NodeId;
import io.jangada.transport.netty.NettyLoops;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDomainSocketChannel;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The threads of all connections. They use native epoll if it is available, and NIO otherwise. */
final class NetThreads {
    private static final Logger LOG = LoggerFactory.getLogger(NetThreads.class);

    /** Above the high mark of unsent bytes, messages stay in the {@link SendQueue}, which is bounded. */
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(256 << 10, 1 << 20);

    private static final int MIN_READ_BYTES = 2 << 10;

    /** A frame that needs several reads is copied once more, so the buffer can grow to the size of a large append. */
    private static final int MAX_READ_BYTES = 1 << 20;

    private final boolean epoll;
    private final EventLoopGroup group;
    private final ChannelGroup open;
    private final List<Thread> running = new CopyOnWriteArrayList<>();
    private final Receivers receivers;
    private volatile boolean closing;

    /** Returns whether native epoll is available, and logs the reason if it is not. */
    static boolean epollAvailable() {
        String problem = NettyLoops.problemOfEpoll();
        if (problem != null) {
            LOG.info(
                    "The transport uses Java's sockets instead of epoll, so it detects dead connections later: {}",
                    problem);
        }
        return problem == null;
    }

    NetThreads(NodeId self, int threads, boolean epoll, Receivers receivers) {
        this.epoll = epoll;
        this.receivers = receivers;
        AtomicInteger number = new AtomicInteger();
        ThreadFactory factory = task -> {
            String name = "jangada-" + self + "-net-" + number.getAndIncrement();
            // Created in advance, because the usual reason is a full heap.
            var ended = new IllegalStateException("The network thread " + name + " has ended after an error");
            Thread thread = new FastThreadLocalThread(() -> runLoop(task, ended), name);
            running.add(thread);
            return thread;
        };
        group = NettyLoops.newGroup(threads, factory, epoll);
        open = new DefaultChannelGroup(group.next(), true);
    }

    /** Netty ends an event loop if it cannot handle an error, and never restarts it. */
    private void runLoop(Runnable loop, Throwable ended) {
        try {
            loop.run();
        } finally {
            fail(ended);
        }
    }

    /** Fails the nodes of this transport, unless it is being closed. Waits while the heap is full. */
    void fail(Throwable cause) {
        if (!closing) {
            receivers.transportFailed(cause);
        }
    }

    /** Returns a task whose error fails the nodes. Netty only logs it, so the link would never connect again. */
    Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (Error e) {
                fail(e);
            }
        };
    }

    EventLoop next() {
        return group.next();
    }

    /** Returns why Unix sockets cannot be used, or null. */
    @Nullable
    String problemOfUnixSockets() {
        return epoll ? null : "Unix sockets need Linux and the native epoll library of Netty";
    }

    Bootstrap dialer(EventLoop loop, SocketAddress address) {
        Bootstrap dialer = new Bootstrap().group(loop);
        return address instanceof DomainSocketAddress
                ? dialer.channel(EpollDomainSocketChannel.class)
                : dialer.channel(epoll ? EpollSocketChannel.class : NioSocketChannel.class);
    }

    ServerBootstrap listener(SocketAddress address) {
        if (address instanceof DomainSocketAddress) {
            return new ServerBootstrap().group(group).channel(EpollServerDomainSocketChannel.class);
        }
        return new ServerBootstrap()
                .group(group)
                .channel(epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true);
    }

    /** Sets the options of a new connection. Dead peers are detected, with epoll within the configured time. */
    void configure(Channel channel, TransportTiming timing) {
        closeAtEnd(channel);
        if (!channel.isOpen()) {
            // The transport is being closed. Setting options of a closed channel would fail.
            return;
        }
        ChannelConfig config = channel.config();
        config.setOption(ChannelOption.TCP_NODELAY, true);
        config.setOption(ChannelOption.SO_KEEPALIVE, true);
        // In small heaps, Netty's default allocator takes new memory from the system for each large buffer.
        config.setAllocator(PooledByteBufAllocator.DEFAULT);
        config.setRecvByteBufAllocator(
                new AdaptiveRecvByteBufAllocator(MIN_READ_BYTES, MIN_READ_BYTES, MAX_READ_BYTES));
        config.setWriteBufferWaterMark(WATER_MARK);
        if (epoll) {
            int millis = timing.deadPeerTimeoutMillis();
            config.setOption(EpollChannelOption.TCP_USER_TIMEOUT, millis);
            // Otherwise the kernel accepts megabytes, and then nothing for so long that a slow link looks stalled.
            config.setOption(EpollChannelOption.TCP_NOTSENT_LOWAT, (long) WATER_MARK.low());
            config.setOption(EpollChannelOption.TCP_KEEPIDLE, Math.max(1, millis / 2_000));
            config.setOption(EpollChannelOption.TCP_KEEPINTVL, Math.max(1, millis / 4_000));
            config.setOption(EpollChannelOption.TCP_KEEPCNT, 2);
        }
    }

    private boolean isOwnThread() {
        for (var executor : group) {
            if (executor.inEventLoop()) {
                return true;
            }
        }
        return false;
    }

    /** Registers a channel that {@link #close} closes; closes it at once if that has already happened. */
    void closeAtEnd(Channel channel) {
        open.add(channel);
    }

    /**
     * Closes all channels and then ends the threads. Waits for both, for a limited time, unless one of these threads
     * calls it.
     */
    void close() {
        closing = true;
        // Close the channels first, because threads that end at once may leave some open.
        var allClosed = open.close();
        boolean mayWait = !isOwnThread();
        if (mayWait) {
            allClosed.awaitUninterruptibly(2, TimeUnit.SECONDS);
        }
        var ended = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        if (mayWait && !(ended.awaitUninterruptibly(5, TimeUnit.SECONDS) && awaitThreads())) {
            LOG.warn("network threads still run 5 s after the transport was closed; probably a receiver blocks one of"
                    + " them");
        }
    }

    /**
     * Waits for the threads themselves, because they report their end slightly too early. Returns whether all have
     * ended.
     */
    private boolean awaitThreads() {
        boolean interrupted = false;
        for (Thread thread : running) {
            long untilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
            while (thread.isAlive() && untilNanos - System.nanoTime() > 0) {
                try {
                    TimeUnit.NANOSECONDS.timedJoin(thread, untilNanos - System.nanoTime());
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return running.stream().noneMatch(Thread::isAlive);
    }
}
