package io.jangada.server.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.jangada.etcd.admin.AdminGrpc;
import io.jangada.etcd.rpc.ClusterGrpc;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.net.ConnectionGate;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The address of one server, and connections to it. */
public final class ServerEndpoint {
    private static final long PING_SECONDS = 10;

    /** The connections of this process. They close when they are idle, and open again for the next call. */
    private static final Map<Target, ManagedChannel> CHANNELS = new ConcurrentHashMap<>();

    private final HttpUrl url;
    private final @Nullable ServerTrust trust;
    private final Duration timeout;
    private final @Nullable UserLogin login;
    private final @Nullable FirstContact contact;

    private ServerEndpoint(
            HttpUrl url,
            @Nullable ServerTrust trust,
            Duration timeout,
            @Nullable UserLogin login,
            @Nullable FirstContact contact) {
        this.url = url;
        this.trust = trust;
        this.timeout = timeout;
        this.login = login;
        this.contact = contact;
    }

    /**
     * Returns the endpoint for {@code host:port} or {@code http://host:port}.
     *
     * @param timeout the time limit of each call
     * @throws IllegalArgumentException if the text has another form
     */
    public static ServerEndpoint parse(String text, Duration timeout) {
        return parse(text, null, timeout);
    }

    /**
     * Returns the endpoint for {@code host:port}, {@code http://host:port} or {@code https://host:port}. Without
     * {@code http} or {@code https}, it uses TLS if {@code trust} is not null, like etcdctl.
     *
     * @param trust the certificates; null if it does not use TLS
     * @param timeout the time limit of each call
     * @throws IllegalArgumentException if the text has another form
     */
    public static ServerEndpoint parse(String text, @Nullable ServerTrust trust, Duration timeout) {
        boolean secure = text.startsWith("https://") || (trust != null && !text.startsWith("http://"));
        String authority = text.replaceFirst("^https?://", "");
        if (!authority.matches("(\\[[0-9a-fA-F:]+]|[A-Za-z0-9._-]+):[0-9]{1,5}")) {
            throw new IllegalArgumentException("'" + text + "' is not an endpoint like 127.0.0.1:2379");
        }
        if (secure && trust == null) {
            throw new IllegalArgumentException("'" + text + "' needs certificates");
        }
        HttpUrl url = HttpUrl.parse((secure ? "https://" : "http://") + authority);
        return new ServerEndpoint(url, secure ? trust : null, timeout, null, null);
    }

    /**
     * Ends the shared connections of this process for good. Call this before it exits: Java waits 300 ms for a thread
     * that is in native code, as an idle event loop is.
     */
    public static void closeAll() {
        if (!CHANNELS.isEmpty()) {
            CHANNELS.values().forEach(ManagedChannel::shutdownNow);
            Shared.THREAD.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    /** Returns the same endpoint for calls of a user. */
    public ServerEndpoint as(UserLogin user) {
        return new ServerEndpoint(url, trust, timeout, user, contact);
    }

    /**
     * Returns the same endpoint for a process that has just started. It {@linkplain FirstContact connects} before it
     * returns a shared channel or a client, so these methods can fail like a call.
     */
    public ServerEndpoint connectingFirst() {
        return new ServerEndpoint(url, trust, timeout, login, new FirstContact(timeout));
    }

    /** Returns the same endpoint with another time limit for calls. The limit for connecting stays the same. */
    public ServerEndpoint withTimeout(Duration limit) {
        return new ServerEndpoint(url, trust, limit, login, contact);
    }

    /** Returns another server with the same user and certificates; empty if its URL has another scheme. */
    public Optional<ServerEndpoint> at(HttpUrl other) {
        return other.isSocket() || other.secure() != url.secure()
                ? Optional.empty()
                : Optional.of(new ServerEndpoint(other, trust, timeout, login, null));
    }

    /** Lets the next call of the user log in again. Returns false if this endpoint has no user. */
    public boolean discardToken() {
        if (login != null) {
            login.discardToken();
        }
        return login != null;
    }

    /** Returns the time limit of each call. */
    public Duration timeout() {
        return timeout;
    }

    /** Returns a client of the service KV. */
    public KVGrpc.KVBlockingStub kv() {
        return KVGrpc.newBlockingStub(channel());
    }

    /** Returns a client of the service Maintenance. */
    public MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
        return MaintenanceGrpc.newBlockingStub(channel());
    }

    /** Returns a client of the service Cluster. */
    public ClusterGrpc.ClusterBlockingStub cluster() {
        return ClusterGrpc.newBlockingStub(channel());
    }

    /** Returns a client of the service Admin, which etcd does not have. */
    public AdminGrpc.AdminBlockingStub admin() {
        return AdminGrpc.newBlockingStub(channel());
    }

    /** Returns a channel whose calls have the time limit of this endpoint. */
    public Channel channel() {
        return ClientInterceptors.intercept(unlimited(), new TimeLimit(timeout));
    }

    /** Returns a channel whose calls have no time limit. Pings detect a server that has disappeared. */
    public Channel unlimited() {
        ManagedChannel channel = CHANNELS.computeIfAbsent(
                new Target(url, trust),
                _ -> builder()
                        .eventLoopGroup(Shared.THREAD)
                        .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                        .keepAliveTimeout(PING_SECONDS / 2, TimeUnit.SECONDS)
                        .build());
        if (contact != null) {
            contact.await(channel);
        }
        return login == null ? channel : ClientInterceptors.intercept(channel, login);
    }

    /** Returns a connection of its own. */
    public EndpointConnection connect() {
        NettyChannelBuilder builder = builder();
        return new EndpointConnection(login == null ? builder : builder.intercept(login));
    }

    /** The server limits the size of its responses, so the client does not, like etcdctl. */
    private NettyChannelBuilder builder() {
        requireKnownHost();
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(target())
                .channelType(NioSocketChannel.class)
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .maxInboundMetadataSize(ConnectionGate.DIRECT_HEADER_BYTES)
                .disableRetry();
        return trust == null ? builder.usePlaintext() : builder.sslContext(trust.context());
    }

    /** Returns the URI for the gRPC library. The brackets of an IPv6 address must be escaped in it. */
    private String target() {
        return "dns:///" + url.authority().replace("[", "%5B").replace("]", "%5D");
    }

    /** The gRPC library would log an unknown host with a stack trace. */
    private void requireKnownHost() {
        try {
            var _ = InetAddress.getAllByName(url.bareHost());
        } catch (UnknownHostException e) {
            throw Status.UNAVAILABLE
                    .withDescription("unknown host")
                    .withCause(e)
                    .asRuntimeException();
        }
    }

    /** The thread of the shared connections. A process without one does not load Netty for it. */
    private static final class Shared {
        static final EventLoopGroup THREAD = EndpointConnection.newThread();
    }

    private record Target(HttpUrl url, @Nullable ServerTrust trust) {}

    private record TimeLimit(Duration timeout) implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return next.newCall(method, options.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS));
        }
    }

    /** Returns {@code host:port}. */
    @Override
    public String toString() {
        return url.authority();
    }
}
