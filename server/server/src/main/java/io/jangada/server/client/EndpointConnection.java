package io.jangada.server.client;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.TimeUnit;

/** A connection with a thread of its own, which also runs the listeners of its calls. Calls have no time limit. */
public final class EndpointConnection implements AutoCloseable {
    private final EventLoopGroup thread = newThread();
    private final ManagedChannel channel;

    EndpointConnection(NettyChannelBuilder builder) {
        this.channel = builder.eventLoopGroup(thread).directExecutor().build();
    }

    static EventLoopGroup newThread() {
        return new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("jangada-connection", true), NioIoHandler.newFactory());
    }

    public Channel channel() {
        return channel;
    }

    @Override
    public void close() {
        ManagedChannel unusedChannel = channel.shutdownNow();
        thread.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
