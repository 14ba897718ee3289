package io.jangada.transport.address;

import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The address of a Unix socket, such as {@code unix:///run/n1.sock}. The API of the transport has only
 * {@link InetSocketAddress}, so such an address is an unresolved one with this text as its host, and port 0.
 *
 * @param path the file of the socket; a relative path starts at the working directory
 */
public record SocketPath(String path) {
    private static final String SCHEME = "unix://";

    /** Returns the socket in the text, or null if the text is another kind of address. */
    public static @Nullable SocketPath parse(String text) {
        return text.startsWith(SCHEME) && text.length() > SCHEME.length()
                ? new SocketPath(text.substring(SCHEME.length()))
                : null;
    }

    /** Returns the socket that an address stands for, or null if it is an address of TCP. */
    public static @Nullable SocketPath of(InetSocketAddress address) {
        return address.getPort() == 0 ? parse(address.getHostString()) : null;
    }

    /**
     * Returns the host that the certificate of a node at this address must have. As in etcd, a socket with a name like
     * {@code n1:2380} has the host {@code n1}. Other sockets have the host {@code localhost}.
     */
    public static String hostOf(InetSocketAddress address) {
        SocketPath socket = of(address);
        if (socket == null) {
            return address.getHostString();
        }
        InetSocketAddress named = socket.path.contains("/") ? null : HostAndPort.parse(socket.path);
        return named == null ? "localhost" : named.getHostString();
    }

    /** Returns the address that stands for this socket. */
    public InetSocketAddress address() {
        return InetSocketAddress.createUnresolved(toString(), 0);
    }

    @Override
    public String toString() {
        return SCHEME + path;
    }
}
