package io.jangada.server.net;

import io.jangada.server.config.HttpUrl;
import io.jangada.transport.address.SocketPath;
import java.io.IOException;
import java.net.BindException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.util.Optional;

/**
 * Checks before the start whether the server can listen on an address, so that a port in use causes a clear message
 * instead of a half-started node.
 */
public final class PortCheck {
    /** On most systems, only privileged processes may use lower ports. */
    private static final int FIRST_FREE_PORT = 1024;

    private PortCheck() {}

    /**
     * Returns why the server cannot listen on this address and what to do; empty if it can.
     *
     * @param option the option that sets the address
     */
    public static Optional<String> problem(HttpUrl url, String option) {
        if (url.isSocket()) {
            return problemOfSocket(url.host(), option).map(why -> "cannot listen on " + url + ": " + why);
        }
        InetSocketAddress address = new InetSocketAddress(url.bareHost(), url.port());
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(address);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("cannot listen on " + url.authority() + ": " + cause(address, e, option));
        }
    }

    /** Also removes the socket file of a server that was killed. */
    private static Optional<String> problemOfSocket(String name, String option) {
        try {
            String occupied = new SocketPath(name).removeIfStale();
            if (occupied != null) {
                return Optional.of(occupied + ", or choose another path with " + option);
            }
            UnixDomainSocketAddress address = UnixDomainSocketAddress.of(name);
            try (ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
                socket.bind(address);
            }
            Files.delete(address.getPath());
            return Optional.empty();
        } catch (IOException | InvalidPathException | UnsupportedOperationException e) {
            return Optional.of(
                    e.getMessage() + ". Set a path of at most 100 bytes in a writable folder with " + option);
        }
    }

    /** Finds the reason without the text of the exception, which depends on the locale. */
    private static String cause(InetSocketAddress address, IOException e, String option) {
        InetAddress host = address.getAddress();
        int port = address.getPort();
        if (host == null) {
            return "the host name " + address.getHostString() + " cannot be resolved. Correct it in " + option;
        }
        if (!(e instanceof BindException)) {
            return "this JVM cannot use the address (" + e.getMessage() + "). "
                    + (Boolean.getBoolean("java.net.preferIPv4Stack")
                            ? "It was started with -Djava.net.preferIPv4Stack=true. Remove that, or set an IPv4 address"
                                    + " with "
                            : "Set another address with ")
                    + option;
        }
        if (!isOfThisMachine(host)) {
            return "no network interface of this machine has this address. Set an address of this machine with "
                    + option;
        }
        if (port < FIRST_FREE_PORT && !PortHolder.isTaken(port)) {
            return "this user may not listen on port " + port + " (" + e.getMessage() + "). Choose port "
                    + FIRST_FREE_PORT + " or higher with " + option;
        }
        return "the port is in use"
                + PortHolder.of(port).map(who -> " by " + who).orElse("")
                + ". Stop that process, or choose another port with " + option;
    }

    private static boolean isOfThisMachine(InetAddress host) {
        try {
            return host.isAnyLocalAddress()
                    || (host instanceof Inet4Address && host.isLoopbackAddress())
                    || NetworkInterface.getByInetAddress(host) != null;
        } catch (SocketException e) {
            // If the interfaces cannot be listed, assume that the address is valid.
            return true;
        }
    }
}
