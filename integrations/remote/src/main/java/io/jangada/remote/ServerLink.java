package io.jangada.remote;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.internal.SafeText;
import io.jangada.core.model.NodeId;
import io.jangada.remote.wire.FrameBody;
import io.jangada.transport.tls.TlsFailure;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One address of a server, to which a client stays connected. Used only on the thread of the client. */
final class ServerLink {
    private static final Logger LOG = LoggerFactory.getLogger(RemoteClient.class);
    private static final int CONNECT_TIMEOUT_MILLIS = 5_000;
    private static final WriteBufferWaterMark UNSENT_BYTES = new WriteBufferWaterMark(8 << 20, 16 << 20);

    final String address;

    /** The position among the links of the client. The configured addresses come first. */
    final long order;

    /** True if the next attempt uses plain text, because the server has answered in it. */
    boolean plainNext;

    /** The latest identity that the server of one group has reported, also while it is disconnected; or 0. */
    long identity;

    private final ClientContext client;
    private final ServerLinks owner;

    private @Nullable Channel channel;
    private @Nullable ClientConnection connection;
    private String problem = "it has not responded yet";
    private int failedConnections;
    private boolean triedPlainText;
    private boolean reportsIdentity;
    private boolean closed;

    ServerLink(String address, long order, ClientContext client, ServerLinks owner) {
        this.address = address;
        this.order = order;
        this.client = client;
        this.owner = owner;
    }

    /** Looks up the host, whose addresses can change, and connects to it. */
    void connect() {
        triedPlainText = plainNext;
        InetSocketAddress name = RemoteArguments.address(address);
        Network.BLOCKING.execute(client.network().guarded(() -> {
            Runnable next;
            try {
                List<InetAddress> hosts = List.of(InetAddress.getAllByName(name.getHostString()));
                next = () -> dial(name, hosts);
            } catch (UnknownHostException e) {
                next = () -> disconnected("its host name cannot be resolved");
            }
            client.execute(next);
        }));
    }

    private void dial(InetSocketAddress name, List<InetAddress> hosts) {
        if (closed) {
            return;
        }
        ChannelFuture dialed = new Bootstrap()
                .group(client.loop())
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, UNSENT_BYTES)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel created) {
                        channel = created;
                        ClientConnection handler = new ClientConnection(created, client, ServerLink.this);
                        client.network().dial(created, name, plainNext, handler);
                    }
                })
                .connect(hosts.get(0), name.getPort());
        // If no socket can be created, Netty calls the listener on another thread.
        dialed.addListener(done -> client.execute(() -> {
            if (!done.isSuccess() && hosts.size() > 1) {
                dial(name, hosts.subList(1, hosts.size()));
            } else if (!done.isSuccess()) {
                disconnected(TlsFailure.of(done.cause()).detail());
            }
        }));
    }

    void connected(ClientConnection current) {
        connection = current;
        failedConnections = 0;
        owner.connected(this);
    }

    void viewArrived(ClientConnection from, GroupId group, NodeId node, FrameBody.View view) {
        boolean first = connection == null;
        connection = from;
        reportsIdentity = view.identity() != 0;
        if (reportsIdentity && view.identity() != identity) {
            owner.identityArrived(view.identity());
            identity = view.identity();
        }
        owner.viewArrived(this, group, node, view);
        // The link to the server of one group is ready with its first view, so that the client knows the leader.
        if (first) {
            connected(from);
        }
    }

    /** Discards the identity if the server is disconnected, or if its node has failed or is empty. */
    void discardStaleIdentity() {
        if (connection == null || !reportsIdentity) {
            identity = 0;
        }
    }

    void groupLeft(GroupId group) {
        owner.groupLeft(this, group);
    }

    void disconnected(String reason) {
        boolean wasConnected = connection != null;
        connection = null;
        if (plainNext && !triedPlainText && !closed) {
            // The attempt has not failed until the server has also refused plain text.
            connect();
            return;
        }
        if (!closed) {
            if (failedConnections == 0 || !reason.equals(problem)) {
                LOG.warn("No connection to the server {}: {}", SafeText.escape(address), SafeText.escape(reason));
            }
            problem = reason;
            client.after(client.backoffNanos(++failedConnections), this::connect);
        }
        owner.disconnected(this, wasConnected);
    }

    /** Sends a request on the current connection. */
    void request(GroupId group, FrameBody message, long timeoutNanos, Consumer<FrameBody> reply) {
        requireNonNull(connection).request(group, message, timeoutNanos, reply);
    }

    void watch(GroupId group) {
        if (connection != null) {
            connection.watch(group);
        }
    }

    void abandonRequests(GroupId group, String reason) {
        if (connection != null) {
            connection.abandonAll(group, reason);
        }
    }

    boolean isConnected() {
        return connection != null;
    }

    boolean hasFailedToConnect() {
        return failedConnections > 0;
    }

    /** Returns the address and the reason why there is no connection. */
    String problem() {
        return address + ": " + problem;
    }

    void close() {
        closed = true;
        if (channel != null) {
            channel.close();
        }
    }
}
