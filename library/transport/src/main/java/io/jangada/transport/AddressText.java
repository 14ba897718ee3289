package io.jangada.transport;

import io.jangada.transport.address.HostAndPort;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Converts addresses to and from the form "host:port", with IPv6 addresses in brackets. */
final class AddressText {
    private AddressText() {}

    static String of(InetSocketAddress address) {
        return of(address, address.getPort());
    }

    /** Returns the text of this host with another port. */
    static String of(InetSocketAddress address, int port) {
        String host = address.getHostString();
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }

    /** Returns null if the text is not valid or has port 0. It may come from an untrusted source. */
    static @Nullable InetSocketAddress parse(String text) {
        InetSocketAddress address = HostAndPort.parse(text);
        return address == null || address.getPort() == 0 ? null : address;
    }

    /**
     * Returns the address that a peer has reported, or null if it is not valid. If it is a wildcard address such as
     * "0.0.0.0", its host is replaced with the source address of the connection.
     */
    static @Nullable InetSocketAddress announcedAddress(String text, InetAddress from) {
        InetSocketAddress address = parse(text);
        return address == null || !isWildcard(address.getHostString())
                ? address
                : InetSocketAddress.createUnresolved(from.getHostAddress(), address.getPort());
    }

    private static boolean isWildcard(String host) {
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

    /** Returns whether both have the same port and host text. Names are not looked up. */
    static boolean same(InetSocketAddress one, InetSocketAddress other) {
        return one.getPort() == other.getPort() && one.getHostString().equals(other.getHostString());
    }
}
