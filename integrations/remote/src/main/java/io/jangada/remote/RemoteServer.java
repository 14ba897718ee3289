package io.jangada.remote;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.jangada.api.GroupId;
import io.jangada.api.ProtectedBuilder;
import io.jangada.api.Protection;
import io.jangada.api.Queryable;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateMachineFactory;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.NodeId;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts the commands and queries of {@link RemoteClient}s for one node, or for {@linkplain #forHost all nodes of a
 * host}. Their state machines are {@link SessionStateMachine}s.
 *
 * <pre>{@code
 * RemoteServer server = RemoteServer.builder(node, ResultCodec.TEXT).queries(map::query).start("10.0.0.1:7100");
 * }</pre>
 *
 * <p>Clients can send any bytes, and an exception in {@link StateMachine#apply} stops all nodes. So return a result for
 * bytes that no version will execute, and admit only trusted clients. Thread-safe.
 */
public final class RemoteServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteServer.class);

    /** Limits the rejections that one read can cause, because the memory budget does not count them. */
    private static final int MAX_READ_BYTES = 16 << 10;

    private final NetworkSource networks;
    private final InetSocketAddress address;
    volatile Network network;
    private volatile ServerContext context;

    /** Guarded by the lock of this object, as are the writes of the previous two fields. */
    private boolean closed;

    private interface NetworkSource {
        Network create() throws IOException;
    }

    private RemoteServer(NetworkSource networks, ServerContext context, InetSocketAddress listen) throws IOException {
        this.networks = networks;
        this.network = networks.create();
        this.context = context;
        try {
            address = listen(network, context, listen);
            network.onFailure(this::restart);
        } catch (Throwable e) {
            network.close();
            throw e;
        }
    }

    /** Replaces the threads and connections after an error. Clients repeat their requests, so nothing is lost. */
    private void restart(Throwable cause) {
        LOG.error("The server on {} reopens its port after an error in its threads", address, cause);
        while (!reopen()) {
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
        }
    }

    private synchronized boolean reopen() {
        if (!closed) {
            network.close();
            context.connections.forEach(context.services::unwatch);
            context = new ServerContext(context.group, context.forHost, context.limits, context.services);
            try {
                network = networks.create();
                InetSocketAddress _ = listen(network, context, address);
            } catch (IOException | RuntimeException e) {
                LOG.error("Cannot reopen the port {}. The server tries again: {}", address, e.toString());
                return false;
            }
            network.onFailure(this::restart);
        }
        return true;
    }

    private static InetSocketAddress listen(Network network, ServerContext context, InetSocketAddress listen)
            throws IOException {
        ChannelFuture bound = new ServerBootstrap()
                .group(network.threads)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.config()
                                .setRecvByteBufAllocator(new AdaptiveRecvByteBufAllocator(64, 2_048, MAX_READ_BYTES));
                        network.accept(channel, new ServerConnection(channel, network, context));
                    }
                })
                .bind(listen.getHostString(), listen.getPort())
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "Cannot listen for clients on " + listen.getHostString() + ":" + listen.getPort() + ": "
                            + bound.cause() + ". Use an address of this machine and a free port",
                    bound.cause());
        }
        network.addPort(bound.channel());
        return (InetSocketAddress) bound.channel().localAddress();
    }

    /**
     * Returns a builder for the server of a node, with the {@linkplain ProtectedBuilder#secret secret} of that node.
     *
     * @param codec encodes the results for clients. It is called by several threads, so results must be immutable
     */
    public static <R extends @Nullable Object> Builder<R> builder(
            RaftNode<SessionReply<R>> node, ResultCodec<R> codec) {
        return new Builder<>(new OnlyNode<>(requireNonNull(node, "node"), requireNonNull(codec, "codec")))
                .protectLike(() -> Protection.of(node));
    }

    /**
     * Returns a builder for a server that serves all groups of a host on one port. Pass each node to {@link #serve}.
     * The clients use {@link RemoteHosts}.
     *
     * <pre>{@code
     * RemoteServer server = RemoteServer.forHost().protectLike(host).start("10.0.0.1:7100");
     * server.serve(new GroupId(7), node, ResultCodec.TEXT, map::query);
     * }</pre>
     */
    public static Builder<?> forHost() {
        return new Builder<Void>(null);
    }

    /** Serves a node without queries, as {@link #serve(GroupId, RaftNode, ResultCodec, UnaryOperator)} does. */
    public <R extends @Nullable Object> void serve(
            GroupId group, RaftNode<SessionReply<R>> node, ResultCodec<R> codec) {
        serve(group, node, codec, query -> {
            throw new UnsupportedOperationException(
                    "This group has no queries. Pass them to RemoteServer.serve, or implement Queryable");
        });
    }

    /**
     * Serves the node of a group until the node is closed. Connected clients find the group automatically. If the group
     * returns to this host, call this method again with its new node.
     *
     * @param codec encodes the results for clients. It is called by several threads, so results must be immutable
     * @param queries answers reads, as in {@link Builder#queries}
     * @throws IllegalStateException if this server is closed, is not from {@link #forHost}, or has another node of the
     *     group that is not closed
     */
    public <R extends @Nullable Object> void serve(
            GroupId group, RaftNode<SessionReply<R>> node, ResultCodec<R> codec, UnaryOperator<byte[]> queries) {
        requireNonNull(group, "group");
        int maxBytes = context.limits.maxMessageBytes();
        RemoteHandler<R> handler =
                new NodeHandler<>(requireNonNull(node, "node"), requireNonNull(queries, "queries"), maxBytes);
        NodeRequests<R> requests = new NodeRequests<>(node, requireNonNull(codec, "codec"), handler, maxBytes);
        if (!context.forHost) {
            throw new IllegalStateException(
                    "Cannot serve group " + group + ": this server is for one node. Use RemoteServer.forHost");
        }
        context.services.add(group, requests);
    }

    /**
     * Returns a factory whose groups this server serves, whenever they start. Pass it to the builder of the host. A
     * state machine that is {@link Queryable} answers the reads.
     *
     * @param machines creates {@link SessionStateMachine}s
     */
    public <R extends @Nullable Object> StateMachineFactory<SessionReply<R>> serving(
            StateMachineFactory<SessionReply<R>> machines) {
        if (!context.forHost) {
            throw new IllegalStateException(
                    "Cannot serve a host: this server is for one node. Use RemoteServer.forHost");
        }
        return new ServingFactory<>(this, requireNonNull(machines, "machines"));
    }

    /** Returns the address on which this server listens. */
    public InetSocketAddress address() {
        return address;
    }

    /** Returns the number of open connections. */
    public int connections() {
        return context.connections.size();
    }

    /** Closes the port and all connections, but no node. Clients repeat their open requests on other members. */
    @Override
    public synchronized void close() {
        closed = true;
        network.close();
        context.services.close();
    }

    private record OnlyNode<R>(RaftNode<SessionReply<R>> node, ResultCodec<R> codec) {}

    /**
     * The settings of a server. Not thread-safe.
     *
     * @param <R> the result of a command
     */
    public static final class Builder<R extends @Nullable Object> extends ProtectedBuilder<Builder<R>> {
        /** Null for the server of a host. */
        private final @Nullable OnlyNode<R> only;

        private String group = RemoteArguments.DEFAULT_GROUP;
        private RemoteLimits limits = RemoteLimits.DEFAULT;
        private @Nullable RemoteTls tls;
        private BiFunction<NodeId, MemberInfo, @Nullable String> addresses = (id, member) -> null;
        private @Nullable UnaryOperator<byte[]> queries;
        private @Nullable RemoteHandler<R> handler;

        private Builder(@Nullable OnlyNode<R> only) {
            this.only = only;
        }

        @Override
        protected Builder<R> chained() {
            return this;
        }

        /**
         * Sets the name of the group, or the name that all hosts share. Clients with another name are refused. The
         * default is "default".
         */
        public Builder<R> group(String name) {
            group = RemoteArguments.group(name);
            return this;
        }

        /**
         * Sets the function that answers {@link RemoteClient#read}. It runs on the thread that applies commands, must
         * be short, and must not change the state. If it throws an exception, the client gets its class and message.
         *
         * @throws IllegalStateException if the server is for a host, whose groups have their own functions
         */
        public Builder<R> queries(UnaryOperator<byte[]> function) {
            if (only == null) {
                throw new IllegalStateException(
                        "Cannot set queries for a whole host. Pass those of each group to RemoteServer.serve");
            }
            queries = requireNonNull(function, "function");
            return this;
        }

        /**
         * Passes all commands and reads to a handler instead of the node. It excludes {@link #queries}.
         *
         * @throws IllegalStateException if the server is for a host
         */
        public Builder<R> handler(RemoteHandler<R> value) {
            if (only == null) {
                throw new IllegalStateException("Cannot set a handler for a whole host. Use RemoteServer.builder");
            }
            handler = requireNonNull(value, "value");
            return this;
        }

        private NodeRequests<R> requestsOf(OnlyNode<R> served) {
            if (handler != null && queries != null) {
                throw new IllegalStateException("Cannot use queries: a handler answers all reads. Remove that call");
            }
            UnaryOperator<byte[]> function = requireNonNullElse(queries, query -> {
                throw new UnsupportedOperationException("This server has no queries. Call queries on its builder");
            });
            int maxBytes = limits.maxMessageBytes();
            RemoteHandler<R> chosen = handler == null ? new NodeHandler<>(served.node, function, maxBytes) : handler;
            return new NodeRequests<>(served.node, served.codec, chosen, maxBytes);
        }

        /**
         * Lets clients discover the servers of up to 64 members, including members that are added later.
         *
         * @param function returns the {@code host:port} of a member's server, or null if it has none. Called after each
         *     change of the node's status; must not block
         */
        public Builder<R> advertise(BiFunction<NodeId, MemberInfo, @Nullable String> function) {
            addresses = requireNonNull(function, "function");
            return this;
        }

        /** Sets the limits for connections and memory. */
        public Builder<R> limits(RemoteLimits value) {
            limits = requireNonNull(value, "value");
            return this;
        }

        /**
         * Uses certificates instead of a secret.
         *
         * @throws IllegalArgumentException if the settings are neither mutual nor {@link RemoteTls#insecure}
         */
        public Builder<R> tls(RemoteTls value) {
            if (requireNonNull(value, "value").files == null && value.context == null) {
                throw new IllegalArgumentException("A server needs a certificate. Use RemoteTls.mutual");
            } else if (!value.verifiesClients && !value.admitsAnyone) {
                throw new IllegalArgumentException("""
                        Cannot serve remote clients with TLS that checks no client: anyone who reaches the port could \
                        read and change all data. Give each client a certificate, first on the clients, and then here:
                            RemoteTls.mutual(certificate, key, authorities)   (or: RemoteTls.ofContext(context, true))
                        To accept all clients, as release 0.7.0 does, add insecure():
                            RemoteTls.serving(certificate, key).insecure()    (also after ofContext(context, false))\
                        """);
            }
            tls = value;
            return this;
        }

        /**
         * Starts the server.
         *
         * @param address the {@code host:port} to listen on. Port 0 selects a free port
         * @throws IOException if the address or a TLS file cannot be used. The message says why and what to do
         */
        public RemoteServer start(String address) throws IOException {
            InetSocketAddress listen = RemoteArguments.listenAddress(address);
            Protection protection = checkedProtection(tls != null);
            ServerContext context =
                    new ServerContext(group, only == null, limits, new GroupServices(only == null, addresses));
            int threads = Math.min(4, Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
            RemoteTls credentials = tls;
            try {
                if (only != null) {
                    context.services.add(GroupId.FIRST, requestsOf(only));
                }
                NetworkSource networks = () -> new Network(
                        "jangada-remote-server",
                        threads,
                        TlsHandlers.open(credentials, protection, true, List.of(listen)));
                return new RemoteServer(networks, context, listen);
            } catch (Throwable e) {
                context.services.close();
                throw e;
            }
        }
    }
}
