package io.jangada.bench.measure;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Forwards ports of 127.0.0.1 with a delay. It has no window, so it limits no rate, unlike TCP on a real link. */
public final class DelayProxy implements AutoCloseable {
    private final EventLoopGroup thread = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final long delayNanos;

    public DelayProxy(Duration roundTrip) {
        this.delayNanos = roundTrip.toNanos() / 2;
    }

    /** Returns a port that leads to each of these. Without a delay, returns the same ports. */
    public List<Integer> forward(List<Integer> ports) {
        return delayNanos == 0 ? ports : ports.stream().map(this::listenFor).toList();
    }

    private int listenFor(int target) {
        Channel listener = new ServerBootstrap()
                .group(thread)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel client) {
                        connect(client, target);
                    }
                })
                .bind(NetUtil.LOCALHOST4, 0)
                .syncUninterruptibly()
                .channel();
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    private void connect(Channel client, int target) {
        ChannelFuture server = new Bootstrap()
                .group(thread)
                .channel(NioSocketChannel.class)
                .handler(new Relay(client))
                .connect(NetUtil.LOCALHOST4, target);
        client.pipeline().addLast(new Relay(server.channel()));
        server.addListener(connected -> client.config().setAutoRead(connected.isSuccess()));
    }

    @Override
    public void close() {
        thread.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly();
    }

    private final class Relay extends ChannelInboundHandlerAdapter {
        private final Channel target;

        Relay(Channel target) {
            this.target = target;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            thread.schedule(
                    () -> {
                        target.writeAndFlush(bytes);
                    },
                    delayNanos,
                    TimeUnit.NANOSECONDS);
        }

        @Override
        public void channelUnregistered(ChannelHandlerContext context) {
            thread.schedule(
                    () -> {
                        target.close();
                    },
                    delayNanos,
                    TimeUnit.NANOSECONDS);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable problem) {
            context.close();
        }
    }
}
