package io.jangada.transport;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Converts addresses to and from the form "host:port", with IPv6 addresses in brackets. */
final class AddressText {
    private static final int MAX_PORT = 65_535;

    private AddressText() {}

    static String of(InetSocketAddress address) {
        return of(address, address.getPort());
    }

    /** Returns the text of this host with another port. */
    static String of(InetSocketAddress address, int port) {
        String host = address.getHostString();
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }

    /** Returns null if the text is not valid. It may come from an untrusted source. */
    static @Nullable InetSocketAddress parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon < 1) {
            return null;
        }
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
        } else if (host.indexOf(':') >= 0) {
            return null;
        }
        int port = port(text.substring(colon + 1));
        boolean printable = host.chars().allMatch(character -> character > ' ' && character < 0x7f);
        return host.isEmpty() || port == 0 || !printable ? null : InetSocketAddress.createUnresolved(host, port);
    }

    /** Returns a port from 1 to 65,535, or 0 if the text is not valid. */
    private static int port(String digits) {
        if (digits.isEmpty() || digits.length() > 5) {
            return 0;
        }
        int port = 0;
        for (int i = 0; i < digits.length(); i++) {
            int digit = digits.charAt(i) - '0';
            if (digit < 0 || digit > 9) {
                return 0;
            }
            port = port * 10 + digit;
        }
        return port <= MAX_PORT ? port : 0;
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
