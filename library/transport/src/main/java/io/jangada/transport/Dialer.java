package io.jangada.transport;

import io.jangada.core.model.NodeId;
import io.jangada.transport.address.AddressText;
import io.jangada.transport.address.SocketPath;
import io.jangada.transport.tls.PlainTextDetection;
import io.jangada.transport.wire.ConnectionKind;
import io.jangada.transport.wire.Greeting;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.unix.DomainSocketAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the connections of one kind to one peer, one after the other: looks up the name, connects, and sends the
 * greeting. Everything except {@link #execute} runs on one network thread.
 */
final class Dialer {
    private static final Logger LOG = LoggerFactory.getLogger(Dialer.class);

    /** Receives the events of the attempts and connections, on the thread of the dialer. */
    interface Events extends OutgoingConnection.Events {
        /** Called if the name look-up, the connect or the greeting fails. */
        void failed(String why);

        /** Returns whether another link to the peer works. A second connection to its address would replace it. */
        default boolean isTrial() {
            return false;
        }
    }

    /**
     * The peer to connect to.
     *
     * @param ownAddress the address that this node reports to the peer
     */
    record Target(NodeId peer, InetSocketAddress address, String ownAddress) {
        /** Returns the peer for log lines. */
        String name() {
            return "node " + peer + " at " + AddressText.of(address);
        }
    }

    private final Target target;
    private final ConnectionKind kind;
    private final TransportContext context;
    private final Events events;
    private final EventLoop loop;
    private @Nullable Channel channel;
    private boolean closed;
    private int attempts;
    /** The address of the current attempt. */
    private volatile InetSocketAddress dialed;

    Dialer(Target target, ConnectionKind kind, TransportContext context, Events events) {
        this.target = target;
        this.dialed = target.address();
        this.kind = kind;
        this.context = context;
        this.events = events;
        this.loop = context.threads().next();
    }

    EventLoop loop() {
        return loop;
    }

    /** Returns the address of the current attempt or connection. Thread-safe. */
    InetSocketAddress dialed() {
        return dialed;
    }

    boolean isClosed() {
        return closed;
    }

    /** Runs a task on the thread of the dialer. Returns false if the transport has been closed. Thread-safe. */
    boolean execute(Runnable task) {
        try {
            loop.execute(context.threads().guarded(task));
            return true;
        } catch (RejectedExecutionException e) {
            LOG.debug("the transport is closed; ignoring a task for {}", target.name());
            return false;
        }
    }

    /** Starts one attempt to connect. */
    void dial() {
        if (closed) {
            return;
        }
        dialed = events.isTrial()
                ? target.address()
                : context.directory().addressToDial(target.peer(), target.address());
        SocketPath socket = SocketPath.of(dialed);
        String problem = context.threads().problemOfUnixSockets();
        if (socket == null) {
            context.lookup().resolve(dialed, this::resolved);
        } else if (problem == null) {
            connect(new DomainSocketAddress(socket.path()), context.tls());
        } else {
            fail(problem);
        }
    }

    private void resolved(List<InetAddress> addresses, @Nullable String failure) {
        if (loop.inEventLoop()) {
            connect(addresses, failure);
        } else {
            try {
                execute(() -> connect(addresses, failure));
            } catch (Error e) {
                context.threads().fail(e);
            }
        }
    }

    private void connect(List<InetAddress> addresses, @Nullable String failure) {
        if (closed) {
            return;
        }
        if (failure != null) {
            fail(failure);
            return;
        }
        int round = attempts++
                / context.directory()
                        .candidatesOf(target.peer(), target.address())
                        .size();
        InetAddress host = addresses.get(Math.floorMod(round, addresses.size()));
        connect(new InetSocketAddress(host, dialed.getPort()), context.tls());
    }

    /** Ends the current attempt, so that the next one can use another address. */
    void fail(String why) {
        if (!closed && !events.isTrial()) {
            context.directory().dialFailed(target.peer(), target.address(), dialed);
        }
        events.failed(dialed.equals(target.address()) ? why : "at its address " + AddressText.of(dialed) + ": " + why);
    }

    /** Records that the peer has accepted the current attempt. Returns the peer and that address, for log lines. */
    String succeed() {
        if (!closed) {
            context.directory().dialSucceeded(target.peer(), dialed);
        }
        return new Target(target.peer(), dialed, target.ownAddress()).name();
    }

    /** Connects with TLS, or in plain text if {@code tls} is null. */
    private void connect(SocketAddress address, @Nullable TlsEndpoint tls) {
        TransportTiming timing = context.config().timing();
        TransportConfig config = context.config();
        Greeting greeting = new Greeting(
                kind.code(), config.cluster(), config.self(), target.peer(), config.incarnation(), target.ownAddress());
        ChannelFuture connecting = context.threads()
                .dialer(loop, address)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, timing.handshakeTimeoutMillis())
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel fresh) {
                        context.threads().configure(fresh, timing);
                        OutgoingConnection connection = new OutgoingConnection(greeting, context, events);
                        if (tls == null) {
                            fresh.pipeline().addLast(connection);
                        } else {
                            TlsHandshake handshake = new TlsHandshake(connection, new HandshakeResult(address, tls));
                            fresh.pipeline().addLast(new PlainTextDetection(), tls.dialing(), handshake);
                        }
                    }
                })
                .connect(address);
        channel = connecting.channel();
        connecting.addListener(done -> {
            Throwable cause = done.cause();
            try {
                if (cause != null && !closed) {
                    fail(TransportContext.describe(cause));
                }
            } catch (Error e) {
                context.threads().fail(e);
            }
        });
    }

    private final class HandshakeResult implements TlsHandshake.Events {
        private final SocketAddress address;
        private final TlsEndpoint tls;

        private HandshakeResult(SocketAddress address, TlsEndpoint tls) {
            this.address = address;
            this.tls = tls;
        }

        @Override
        public @Nullable String check(ChannelHandlerContext ctx) {
            return tls.certificates()
                    .problemOfMember(ctx.channel(), target.peer(), SocketPath.hostOf(target.address()));
        }

        @Override
        public void failed(String why, boolean isPlainText) {
            if (closed) {
                return;
            }
            if (isPlainText && tls.acceptsPlainText()) {
                connect(address, null);
            } else {
                fail(why);
            }
        }
    }

    /** Stops connecting and closes the current connection. */
    void close() {
        closed = true;
        Channel last = channel;
        if (last != null) {
            last.close();
        }
    }
}
