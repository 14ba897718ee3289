package io.jangada.server.web;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.IdleStateHandler;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** Listens for HTTP/1.1 and HTTP/2 on one or more addresses. */
public final class WebServer implements AutoCloseable {
    private static final int MAX_UNACCEPTED_CONNECTIONS = 1024;

    /** The time after which a client that sends nothing must answer a ping, or loses its connection. */
    private static final int SILENCE_SECONDS = 60;

    /**
     * The bytes that are read from one connection before it is the turn of the next one: they can contain hundreds of
     * calls.
     */
    private static final int MAX_READ_BYTES = 16 << 10;

    private static final Duration CLOSING_TIME = Duration.ofSeconds(1);

    private final Sessions sessions = new Sessions();
    private final List<Channel> listening = new ArrayList<>();

    /**
     * Starts to listen.
     *
     * @throws RuntimeException or a checked exception of the network if an address cannot be used
     */
    public static WebServer start(
            EventLoopGroup eventLoops, List<WebAddress> addresses, Routes routes, ClientLimits limits) {
        WebServer server = new WebServer();
        ConnectionLimit connections = new ConnectionLimit(limits.connections());
        AddressShares callBytes = new AddressShares(limits.callBytes());
        FloodControl floods = new FloodControl(limits.floodPercent(), routes::backlog);
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(eventLoops)
                .channel(channelType(eventLoops))
                .option(ChannelOption.SO_BACKLOG, MAX_UNACCEPTED_CONNECTIONS)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator(64, 2048, MAX_READ_BYTES).maxMessagesPerRead(1));
        try {
            for (WebAddress address : addresses) {
                server.listening.add(bootstrap
                        .clone()
                        .childHandler(new Connecting(
                                address,
                                limits,
                                connections,
                                channel -> new ClientConnection(
                                        routes,
                                        server.sessions,
                                        new CallMemory(callBytes, addressOf(channel)),
                                        floods.connected(addressOf(channel), channel.eventLoop()),
                                        limits.request())))
                        .bind(address.address())
                        .syncUninterruptibly()
                        .channel());
            }
            return server;
        } catch (Throwable e) {
            server.stopListening();
            throw e;
        }
    }

    /** Prepares new connections. */
    private static final class Connecting extends ChannelInitializer<Channel> {
        private final WebAddress address;
        private final ClientLimits limits;
        private final ConnectionLimit connections;
        private final Function<Channel, ClientConnection> parts;

        Connecting(
                WebAddress address,
                ClientLimits limits,
                ConnectionLimit connections,
                Function<Channel, ClientConnection> parts) {
            this.address = address;
            this.limits = limits;
            this.connections = connections;
            this.parts = parts;
        }

        @Override
        protected void initChannel(Channel channel) {
            if (!connections.admit(channel)) {
                return;
            }
            channel.pipeline().addLast(new IdleStateHandler(SILENCE_SECONDS, 0, 0));
            Consumer<ChannelPipeline> tls = address.tls();
            if (tls != null) {
                channel.pipeline().addLast(new PlainTextAnswer());
                tls.accept(channel.pipeline());
                channel.pipeline()
                        .get(SslHandler.class)
                        .setHandshakeTimeoutMillis(limits.handshake().toMillis());
            }
            ClientConnection client = parts.apply(channel);
            channel.pipeline()
                    .addLast(client.input(), new RequestTimer(limits.request()), new ProtocolDetector(client));
        }
    }

    /** Returns the address of the client without its port. */
    static InetAddress addressOf(Channel channel) {
        return ((InetSocketAddress) channel.remoteAddress()).getAddress();
    }

    /** Returns the type of listening channels for these event loops. */
    public static Class<? extends ServerChannel> channelType(EventLoopGroup eventLoops) {
        return eventLoops instanceof IoEventLoopGroup loops && loops.isIoType(EpollIoHandler.class)
                ? EpollServerSocketChannel.class
                : NioServerSocketChannel.class;
    }

    /** Returns the port number of the first address. */
    public int port() {
        return ((InetSocketAddress) listening.get(0).localAddress()).getPort();
    }

    /** Accepts no more connections. */
    public void stopListening() {
        listening.forEach(channel -> channel.close().awaitUninterruptibly());
    }

    /** Waits until all responses have ended, but not longer than this time. */
    public void awaitResponses(Duration limit) throws InterruptedException {
        sessions.awaitExchanges(limit.toNanos());
    }

    /** Ends all exchanges and closes all connections. */
    @Override
    public void close() {
        stopListening();
        try {
            sessions.stop(CLOSING_TIME.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
