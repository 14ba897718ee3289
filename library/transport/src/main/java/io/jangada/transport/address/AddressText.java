package io.jangada.transport.address;

import io.jangada.api.internal.Addresses;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Converts addresses to and from the form "host:port", with IPv6 addresses in brackets, or that of a
 * {@link SocketPath}.
 */
public final class AddressText {
    private AddressText() {}

    public static String of(InetSocketAddress address) {
        return of(address, address.getPort());
    }

    /** Returns the text of this host with another port. */
    public static String of(InetSocketAddress address, int port) {
        String host = address.getHostString();
        if (SocketPath.of(address) != null) {
            return host;
        }
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }

    /** Returns null if the text is not valid or has port 0. It may come from an untrusted source. */
    public static @Nullable InetSocketAddress parse(String text) {
        SocketPath socket = SocketPath.parse(text);
        InetSocketAddress address = socket == null ? HostAndPort.parse(text) : socket.address();
        return address != null && isDialable(address) ? address : null;
    }

    /** Returns whether the address has a port, or is a Unix socket. */
    public static boolean isDialable(InetSocketAddress address) {
        return address.getPort() != 0 || SocketPath.of(address) != null;
    }

    /**
     * Returns the address that a peer has reported, or null if it is not valid. If it is a wildcard address such as
     * "0.0.0.0", its host is replaced with the source address of the connection. Only a peer that has connected through
     * a Unix socket may report one, because the path of another machine would name a file of this one.
     */
    public static @Nullable InetSocketAddress announcedAddress(String text, @Nullable SocketAddress from) {
        InetSocketAddress address = parse(text);
        if (address == null || !(from instanceof InetSocketAddress source)) {
            return address;
        }
        if (SocketPath.of(address) != null) {
            return null;
        }
        return isWildcard(address.getHostString())
                ? InetSocketAddress.createUnresolved(source.getAddress().getHostAddress(), address.getPort())
                : address;
    }

    /** Returns whether a host is an IP address, and not a name. */
    public static boolean isLiteral(String host) {
        return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }

    /** Returns whether a host is 0.0.0.0 or ::, in any spelling. */
    public static boolean isWildcard(String host) {
        byte[] literal = NetUtil.createByteArrayFromIpAddressString(host);
        if (literal == null) {
            return false;
        }
        for (byte part : literal) {
            if (part != 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether both have the same port, and the same IP address or name. Names are not looked up. */
    public static boolean same(InetSocketAddress one, InetSocketAddress other) {
        return one.getPort() == other.getPort() && Addresses.same(of(one), of(other));
    }
}
