package io.jangada.transport.address;

import io.jangada.api.internal.DurableFiles;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The address of a Unix socket, such as {@code unix:///run/n1.sock}. The API of the transport has only
 * {@link InetSocketAddress}, so such an address is an unresolved one with this text as its host, and port 0.
 *
 * @param path the file of the socket; a relative path starts at the working directory
 */
public record SocketPath(String path) {
    private static final String SCHEME = "unix://";

    /** S_IFMT and S_IFSOCK of POSIX. */
    private static final int FILE_TYPE_MASK = 0xF000;

    private static final int SOCKET_TYPE = 0xC000;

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

    /**
     * Removes the file if it is a socket on which no process listens. A killed process leaves such a file.
     *
     * @return why the path is still occupied and how to free it, without a final period; null if the path is free
     * @throws IOException if the file cannot be examined or removed
     */
    public @Nullable String removeIfStale() throws IOException {
        Path file = Path.of(path);
        if (!Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            return null;
        }
        // Windows does not show whether a file is a socket.
        if (DurableFiles.WINDOWS
                || ((int) Files.getAttribute(file, "unix:mode", LinkOption.NOFOLLOW_LINKS) & FILE_TYPE_MASK)
                        != SOCKET_TYPE) {
            return "a file with this name exists. Remove it";
        }
        if (isListening(file)) {
            return "the socket is in use. Stop its process";
        }
        Files.deleteIfExists(file);
        return null;
    }

    private static boolean isListening(Path file) throws IOException {
        try (SocketChannel client = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            // A blocking call would wait for a process that accepts no connections.
            client.configureBlocking(false);
            client.connect(UnixDomainSocketAddress.of(file));
            return true;
        } catch (ConnectException e) {
            return false;
        }
    }

    @Override
    public String toString() {
        return SCHEME + path;
    }
}
