package io.jangada.server.net;

import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Threads for the connections of clients.
 *
 * <p>They end as soon as their connections are closed. Other groups of Netty wait two more seconds for new tasks, which
 * would delay each stop of a server.
 */
public final class ClientEventLoops extends MultiThreadIoEventLoopGroup {
    public ClientEventLoops(int threads, String name) {
        super(
                threads,
                new DefaultThreadFactory(name, true),
                Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    }

    @Override
    public Future<?> shutdownGracefully() {
        return shutdownGracefully(0, 2, TimeUnit.SECONDS);
    }
}
