package io.jangada.testkit.net;

import io.jangada.testkit.net.LinkControl.Mode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A TCP proxy on loopback that simulates network faults between real processes.
 *
 * <p>Place one proxy between each client and server. If the nodes of a cluster connect to their peers through proxies,
 * tests can partition them, in one or both directions. A fault applies to open and new connections until {@link #heal}:
 *
 * <ul>
 *   <li>{@link #hold}: Stops all bytes. Connections stay open, and the bytes arrive after healing. This is how TCP sees
 *       a network partition.
 *   <li>{@link #discard}: Discards all bytes. Connections stay open; those that lost bytes are reset on healing.
 *   <li>{@link #resetConnections}: Resets open connections, and accepts new ones.
 *   <li>{@link #refuse}: Resets open and new connections.
 *   <li>{@link #delay}: Delays each piece of data, in order.
 * </ul>
 *
 * Thread-safe. Accepts at most {@value #MAX_CONNECTIONS} connections at a time, and resets others.
 */
public final class FaultProxy implements AutoCloseable {
    static final int MAX_CONNECTIONS = 1_024;

    private final ServerSocket acceptor;
    private final Thread accepting;
    private final InetSocketAddress target;
    private final LinkControl control = new LinkControl();
    private final Traffic traffic = new Traffic();
    private final Set<ProxiedConnection> connections = ConcurrentHashMap.newKeySet();

    private FaultProxy(ServerSocket acceptor, InetSocketAddress target) {
        this.acceptor = acceptor;
        this.target = target;
        this.accepting = new Thread(this::acceptAll, "fault-proxy-" + target.getPort() + "-accept");
        accepting.setDaemon(true);
    }

    /**
     * Starts a proxy on a free port of 127.0.0.1. The proxy connects to the target for each new connection, so the
     * target may start later.
     */
    public static FaultProxy start(InetSocketAddress target) throws IOException {
        return start(new InetSocketAddress(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), 0), target);
    }

    /** Starts a proxy on this address. */
    public static FaultProxy start(InetSocketAddress listen, InetSocketAddress target) throws IOException {
        ServerSocket acceptor = new ServerSocket();
        try {
            acceptor.setReuseAddress(true);
            acceptor.bind(listen);
        } catch (IOException e) {
            acceptor.close();
            throw new IOException(
                    "cannot listen on " + listen + " as a proxy for " + target + ": " + e.getMessage(), e);
        }
        FaultProxy proxy = new FaultProxy(acceptor, target);
        proxy.accepting.start();
        return proxy;
    }

    private void acceptAll() {
        while (!acceptor.isClosed()) {
            try {
                accept(acceptor.accept());
            } catch (IOException e) {
                // The connection failed before it was accepted, or the proxy is closed; the loop condition checks this.
                continue;
            }
        }
    }

    private void accept(Socket client) {
        ProxiedConnection connection = new ProxiedConnection(client, target, control, traffic, connections::remove);
        if (control.refusing() || connections.size() >= MAX_CONNECTIONS) {
            connection.reset();
            return;
        }
        connections.add(connection);
        connection.start();
        if (acceptor.isClosed()) {
            connection.reset();
        }
    }

    /** Returns the address to which clients connect. */
    public InetSocketAddress address() {
        return (InetSocketAddress) acceptor.getLocalSocketAddress();
    }

    /** Holds both directions: connections stay open, and no bytes are lost. */
    public void hold() {
        hold(Direction.CLIENT_TO_SERVER);
        hold(Direction.SERVER_TO_CLIENT);
    }

    /**
     * Holds one direction: connections stay open, and no bytes are lost. New connections wait, because a handshake
     * needs both directions.
     */
    public void hold(Direction direction) {
        control.set(direction, Mode.HOLD);
    }

    /** Discards the bytes of both directions. Connections stay open until healing. */
    public void discard() {
        discard(Direction.CLIENT_TO_SERVER);
        discard(Direction.SERVER_TO_CLIENT);
    }

    /** Discards the bytes of one direction. Connections stay open until healing. */
    public void discard(Direction direction) {
        control.set(direction, Mode.DISCARD);
    }

    /** Delays each piece of data in this direction. */
    public void delay(Direction direction, Duration delay) {
        if (delay.isNegative()) {
            throw new IllegalArgumentException("a delay cannot be negative: " + delay);
        }
        control.delay(direction, delay.toNanos());
    }

    /** Resets all open connections, and accepts new ones. */
    public void resetConnections() {
        connections.forEach(ProxiedConnection::reset);
    }

    /** Resets all open connections, and each new one until healing. */
    public void refuse() {
        control.refuse();
        resetConnections();
    }

    /** Ends all faults. Connections that lost bytes are reset; the others continue. */
    public void heal() {
        for (ProxiedConnection connection : connections) {
            if (connection.damaged()) {
                connection.reset();
            }
        }
        control.heal();
    }

    /** Returns the number of open connections. */
    public int connections() {
        return connections.size();
    }

    /** Returns the number of bytes forwarded in this direction. */
    public long forwardedBytes(Direction direction) {
        return traffic.forwarded(direction);
    }

    /** Returns the number of bytes discarded in this direction. */
    public long discardedBytes(Direction direction) {
        return traffic.discarded(direction);
    }

    /** Resets all connections and frees the port. */
    @Override
    public void close() throws IOException {
        acceptor.close();
        control.close();
        resetConnections();
        try {
            // The kernel keeps the port while a thread waits in accept().
            accepting.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
