package io.jangada.remote;

import static java.util.Objects.requireNonNull;

import io.jangada.api.internal.SafeText;
import io.jangada.core.model.NodeId;
import io.jangada.remote.wire.FailureKind;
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

    /** Other servers are preferred for this many attempt timeouts after a failed request. */
    private static final int AVOIDED_ATTEMPTS = 4;

    private final String address;
    private final ClientContext client;
    private final Runnable onChange;

    private @Nullable Channel channel;
    private @Nullable ClientConnection connection;
    private NodeId node = NodeId.NONE;
    private FrameBody.View view = FrameBody.View.EMPTY;
    private String problem = "it has not responded yet";
    private int failedConnections;
    private long avoidedUntilNanos = System.nanoTime();
    private boolean closed;

    /** Creates an endpoint that runs {@code onChange} after each new view and each failed connection. */
    ServerLink(String address, ClientContext client, Runnable onChange) {
        this.address = address;
        this.client = client;
        this.onChange = onChange;
    }

    /** Looks up the host, whose addresses can change, and connects to it. */
    void connect() {
        InetSocketAddress name = RemoteArguments.address(address);
        Network.BLOCKING.execute(() -> {
            Runnable next;
            try {
                List<InetAddress> hosts = List.of(InetAddress.getAllByName(name.getHostString()));
                next = () -> dial(name, hosts);
            } catch (UnknownHostException e) {
                next = () -> disconnected("its host name cannot be resolved");
            }
            Network.runUnlessClosed(client.loop(), next);
        });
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
                        client.network().attach(created, tls -> tls.forClientOf(name), handler);
                    }
                })
                .connect(hosts.get(0), name.getPort());
        // If no socket can be created, Netty calls the listener on another thread.
        dialed.addListener(done -> Network.runUnlessClosed(client.loop(), () -> {
            if (!done.isSuccess() && hosts.size() > 1) {
                dial(name, hosts.subList(1, hosts.size()));
            } else if (!done.isSuccess()) {
                disconnected(TlsFailure.of(done.cause()).detail());
            }
        }));
    }

    void viewArrived(ClientConnection from, NodeId sender, FrameBody.View current) {
        connection = from;
        node = sender;
        view = current;
        failedConnections = 0;
        avoidedUntilNanos = System.nanoTime();
        onChange.run();
    }

    void disconnected(String reason) {
        connection = null;
        view = FrameBody.View.EMPTY;
        if (closed) {
            return;
        }
        if (failedConnections == 0 || !reason.equals(problem)) {
            LOG.warn("No connection to the server {}: {}", SafeText.escape(address), SafeText.escape(reason));
        }
        problem = reason;
        client.after(client.backoffNanos(++failedConnections), this::connect);
        onChange.run();
    }

    /** Sends a request on the current connection, and adds this address to the reason of a failure. */
    void request(FrameBody message, long timeoutNanos, Consumer<FrameBody> consumer) {
        requireNonNull(connection).request(message, timeoutNanos, reply -> {
            if (reply instanceof FrameBody.Failure failure) {
                if (failure.kind() != FailureKind.TOO_LARGE && failure.kind() != FailureKind.NO_RESULT) {
                    long attemptNanos = client.options().attemptTimeout().toNanos();
                    avoidedUntilNanos = System.nanoTime() + AVOIDED_ATTEMPTS * attemptNanos;
                }
                consumer.accept(new FrameBody.Failure(failure.kind(), address + ": " + failure.reason()));
            } else {
                avoidedUntilNanos = System.nanoTime();
                consumer.accept(reply);
            }
        });
    }

    void abandonRequests(String reason) {
        if (connection != null) {
            connection.abandonAll(reason);
        }
    }

    boolean isConnected() {
        return connection != null;
    }

    boolean hasFailedToConnect() {
        return failedConnections > 0;
    }

    /** Returns for how long other servers are still preferred; 0 if the last request has succeeded. */
    long avoidedNanos(long nowNanos) {
        return Math.max(0, avoidedUntilNanos - nowNanos);
    }

    NodeId node() {
        return node;
    }

    /** Returns the last view on the current connection, or an empty one. */
    FrameBody.View view() {
        return view;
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
