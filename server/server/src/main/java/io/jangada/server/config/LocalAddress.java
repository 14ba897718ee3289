package io.jangada.server.config;

import io.netty.util.NetUtil;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Determines addresses of this machine that other machines can use. */
public final class LocalAddress {
    private LocalAddress() {}

    /**
     * Returns the URL itself or, if its host means all addresses (0.0.0.0 or [::]), the URL with one address of this
     * machine: that of the first network interface, preferably IPv4. A client that receives 0.0.0.0 would connect to
     * its own machine.
     */
    static HttpUrl reachable(HttpUrl listen) {
        if (listen.isSocket() || !listen.bareHost().matches("[0.:]+")) {
            return listen;
        }
        try (Stream<NetworkInterface> interfaces = NetworkInterface.networkInterfaces()) {
            InetAddress address = interfaces
                    .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(candidate -> !candidate.isLoopbackAddress() && !candidate.isLinkLocalAddress())
                    .min(Comparator.comparing(candidate -> !(candidate instanceof Inet4Address)))
                    .orElseGet(InetAddress::getLoopbackAddress);
            return new HttpUrl(listen.secure(), hostOf(address), listen.port());
        } catch (SocketException e) {
            throw new UncheckedIOException("cannot list the network interfaces of this machine", e);
        }
    }

    /** Returns the loopback address as the host of a URL: 127.0.0.1, or [::1] on a machine that has only IPv6. */
    public static String loopback() {
        return hostOf(InetAddress.getLoopbackAddress());
    }

    private static String hostOf(InetAddress address) {
        String text = NetUtil.toAddressString(address);
        return address instanceof Inet4Address ? text : "[" + text + "]";
    }

    /** Returns the URLs that clients and member lists use for these listen URLs. */
    static List<HttpUrl> reachable(List<HttpUrl> listen) {
        return listen.stream().map(LocalAddress::reachable).distinct().toList();
    }
}
