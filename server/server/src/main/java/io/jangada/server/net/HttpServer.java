package io.jangada.server.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerDomainSocketChannel;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.nio.NioServerDomainSocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.concurrent.EventExecutor;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Listens for HTTP/1.1 and HTTP/2 on one or more addresses. */
public final class HttpServer implements AutoCloseable {
    private static final int MAX_UNACCEPTED_CONNECTIONS = 1024;

    /** The time after which a client that sends nothing must answer a ping, or loses its connection. */
    private static final int SILENCE_SECONDS = 60;

    /**
     * The bytes that are read from one connection before it is the turn of the next one: they can contain hundreds of
     * calls.
     */
    private static final int MAX_READ_BYTES = 16 << 10;

    private static final Duration CLOSING_TIME = Duration.ofSeconds(1);

    private final HttpSessions sessions = new HttpSessions();
    private final SpareConnections spare = new SpareConnections();
    private final List<Channel> listening = new ArrayList<>();
    private final Set<Channel> connections = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /**
     * Starts to listen.
     *
     * @throws RuntimeException or a checked exception of the network if an address cannot be used
     */
    public static HttpServer start(
            EventLoopGroup eventLoops, List<HttpAddress> addresses, Routes routes, ClientBudget budget) {
        return start(eventLoops, addresses, routes, budget, new ConnectionGate(ConnectionGate.State.OPEN));
    }

    /** Starts to listen. Clients of HTTP/2 must pass the gate. */
    public static HttpServer start(
            EventLoopGroup eventLoops,
            List<HttpAddress> addresses,
            Routes routes,
            ClientBudget budget,
            ConnectionGate gate) {
        HttpServer server = new HttpServer();
        budget.tickWith(tick -> runAfter(ClientBudget.TICK_MILLIS, eventLoops.iterator(), tick));
        eventLoops.scheduleWithFixedDelay(budget::countSecond, 1, 1, TimeUnit.SECONDS);
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(eventLoops)
                .option(ChannelOption.SO_BACKLOG, MAX_UNACCEPTED_CONNECTIONS)
                .childOption(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator(64, 2048, MAX_READ_BYTES).maxMessagesPerRead(1));
        try {
            for (HttpAddress address : addresses) {
                ServerBootstrap own = bootstrap
                        .clone()
                        .childHandler(server.new Connecting(address, routes.within(address.scope()), budget, gate));
                server.listening.add(bind(own, eventLoops, address.address())
                        .syncUninterruptibly()
                        .channel());
            }
            return server;
        } catch (Throwable e) {
            server.stopListening();
            throw e;
        }
    }

    private static ChannelFuture bind(ServerBootstrap bootstrap, EventLoopGroup eventLoops, SocketAddress address) {
        if (address instanceof UnixDomainSocketAddress socket) {
            return usesEpoll(eventLoops)
                    ? bootstrap
                            .channel(EpollServerDomainSocketChannel.class)
                            .bind(new DomainSocketAddress(socket.getPath().toString()))
                    : bootstrap.channel(NioServerDomainSocketChannel.class).bind(socket);
        }
        return bootstrap
                .channel(channelType(eventLoops))
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .bind(address);
    }

    /** Runs a task after a pause, and after each event loop has looked at its sockets again. */
    private static void runAfter(long millis, Iterator<EventExecutor> loops, Runnable task) {
        EventExecutor loop = loops.next();
        if (!loop.isShuttingDown()) {
            Runnable next = loops.hasNext() ? () -> runAfter(0, loops, task) : task;
            loop.schedule(next, millis, TimeUnit.MILLISECONDS);
        }
    }

    /** Prepares new connections. */
    private final class Connecting extends ChannelInitializer<Channel> {
        private final HttpAddress address;
        private final Routes routes;
        private final ClientBudget budget;
        private final ConnectionGate gate;

        Connecting(HttpAddress address, Routes routes, ClientBudget budget, ConnectionGate gate) {
            this.gate = gate;
            this.address = address;
            this.routes = routes;
            this.budget = budget;
        }

        @Override
        protected void initChannel(Channel channel) {
            connections.add(channel);
            channel.closeFuture().addListener(_ -> connections.remove(channel));
            if (closed) {
                drop(channel);
                return;
            }
            Turns turns = new Turns(channel.eventLoop());
            Account account = budget.open(clientOf(channel), turns::addFirst);
            Routes served = routes;
            if (account == null) {
                account = budget.openSpare(clientOf(channel), turns::addFirst);
                served = SpareConnections.onlyMonitoring(routes);
                spare.add(channel);
            }
            ConnectionParts client = new ConnectionParts(
                    served, sessions, account, turns, new CallWindow(turns), new Input(account, turns, channel));
            channel.pipeline().addLast(new IdleStateHandler(SILENCE_SECONDS, 0, 0));
            Consumer<ChannelPipeline> tls = address.tls();
            if (tls != null) {
                channel.pipeline().addLast(new PlainTextAnswer());
                tls.accept(channel.pipeline());
            }
            channel.pipeline().addLast(client.input(), new ProtocolDetector(client, address.maxStreams(), gate));
        }
    }

    /** Returns the address of a client; the loopback address for a Unix socket. */
    static InetAddress clientOf(Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress tcp
                ? tcp.getAddress()
                : InetAddress.getLoopbackAddress();
    }

    /** Returns the type of listening channels for these event loops. */
    public static Class<? extends ServerChannel> channelType(EventLoopGroup eventLoops) {
        return usesEpoll(eventLoops) ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    private static boolean usesEpoll(EventLoopGroup eventLoops) {
        return eventLoops instanceof IoEventLoopGroup loops && loops.isIoType(EpollIoHandler.class);
    }

    /** Returns the port number of the first TCP address; 0 if there is none. */
    public int port() {
        for (Channel channel : listening) {
            if (channel.localAddress() instanceof InetSocketAddress tcp) {
                return tcp.getPort();
            }
        }
        return 0;
    }

    /** Accepts no more connections. */
    public void stopListening() {
        listening.forEach(channel -> channel.close().awaitUninterruptibly());
    }

    /**
     * Stops listening, and asks the clients of HTTP/2 to send their next calls to other servers. Waits until they have
     * closed their connections, but not longer than this time.
     */
    public void drain(Duration limit) throws InterruptedException {
        stopListening();
        sessions.drain(limit.toNanos());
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
        // Connections that have sent nothing have no session, and an event loop does not always close them at its end.
        closed = true;
        connections.forEach(HttpServer::drop);
    }

    /** Closes a connection without its handlers, which could wait for the client. */
    private static void drop(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        (first == null ? channel : first).close();
    }
}
