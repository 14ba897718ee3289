package io.jangada.server.config;

import io.jangada.api.internal.Addresses;
import io.jangada.api.internal.SafeText;
import io.jangada.transport.address.HostAndPort;
import io.jangada.transport.address.SocketPath;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A URL in the form {@code http://host:port} or {@code https://host:port}, as in etcd's flags. With port 0, the system
 * chooses a free port. It can also be a Unix socket: {@code unix://path} or {@code unixs://path}.
 *
 * @param secure whether connections use TLS
 * @param host the host, or the path of a Unix socket
 * @param port the port; negative for a Unix socket
 */
public record HttpUrl(boolean secure, String host, int port) {
    private static final String SCHEME = "http://";
    private static final String SECURE_SCHEME = "https://";
    private static final String SOCKET_SCHEME = "unix://";
    private static final String SECURE_SOCKET_SCHEME = "unixs://";
    private static final int NO_PORT = -1;
    private static final int MAX_HOST_CHARS = 255;

    /** As in etcd, the case of the scheme, a user, a query and a fragment have no effect. */
    private static final Pattern INPUT =
            Pattern.compile("(?i)(https?://|unixs?:)(?:(?<=/)[^/?#@]*@)?((?<=:).*|[^?#]*).*");

    /** Creates a URL without TLS. */
    public HttpUrl(String host, int port) {
        this(false, host, port);
    }

    /**
     * Parses a URL.
     *
     * @throws IllegalArgumentException if the text is not such a URL; the message contains an example
     */
    public static HttpUrl parse(String text) {
        if (text.matches("(?s)unixs?:/.*")) {
            // As in other URLs without a host, unix:/run/a is the same as unix:///run/a.
            String path = text.replaceFirst("unixs?:(//)?", "");
            if (path.isEmpty()) {
                throw new IllegalArgumentException(
                        "'" + text + "' has no path. Write one like unix:///run/jangada.sock");
            }
            return new HttpUrl(text.startsWith("unixs"), path, NO_PORT);
        }
        boolean secure = text.startsWith(SECURE_SCHEME);
        if (!secure && !text.startsWith(SCHEME)) {
            throw wrong(text);
        }
        String rest = text.substring((secure ? SECURE_SCHEME : SCHEME).length());
        if (rest.endsWith("/")) {
            rest = rest.substring(0, rest.length() - 1);
        }
        HostAndPort parts = HostAndPort.split(rest);
        if (parts == null || !parts.hasValidBrackets() || rest.contains("/")) {
            throw wrong(text);
        }
        return new HttpUrl(secure, parts.host(), parts.port());
    }

    /**
     * Parses a URL of a request or a setting, and also checks its host. A stored membership may contain URLs that fail
     * this check.
     *
     * @throws IllegalArgumentException if the text is not such a URL; the message contains an example
     */
    public static HttpUrl parseInput(String text) {
        Matcher parts = INPUT.matcher(text);
        HttpUrl url = parse(parts.matches() ? parts.group(1).toLowerCase(Locale.ROOT) + parts.group(2) : text);
        // Spaces and commas separate the parts of a member's description.
        if (url.host.length() > MAX_HOST_CHARS
                || url.host.codePoints().anyMatch(c -> c == ',' || Character.isSpaceChar(c) || SafeText.isUnsafe(c))) {
            throw wrong(text);
        }
        return url;
    }

    private static IllegalArgumentException wrong(String text) {
        return new IllegalArgumentException("'" + text + "' is not a URL like http://127.0.0.1:2379");
    }

    /** Returns whether this is the address of a Unix socket. */
    public boolean isSocket() {
        return port == NO_PORT;
    }

    /** Returns {@code host:port}, or the path of a Unix socket. */
    public String authority() {
        return isSocket() ? host : host + ":" + port;
    }

    /** Returns the address in the form of the library: {@code host:port} or {@code unix://path}. */
    public String address() {
        return isSocket() ? new SocketPath(host).toString() : authority();
    }

    /** Returns whether both URLs are equal except for TLS. The spelling of an IP address does not matter. */
    public boolean hasAddressOf(HttpUrl other) {
        return Addresses.same(address(), other.address());
    }

    /** Returns the address for the transport, without a lookup of its name. */
    public InetSocketAddress unresolved() {
        return isSocket() ? new SocketPath(host).address() : InetSocketAddress.createUnresolved(bareHost(), port);
    }

    /** Returns the host without the brackets of an IPv6 address, and without the escape before its zone. */
    public String bareHost() {
        return new HostAndPort(host, port).bareHost().replaceFirst("%25(?=.)", "%");
    }

    /** Returns whether only programs on the same machine can use the address. */
    public boolean isLoopback() {
        return isSocket() || host.matches("localhost|\\[[0:]+1]|127\\.[0-9.]+");
    }

    @Override
    public String toString() {
        if (isSocket()) {
            return (secure ? SECURE_SOCKET_SCHEME : SOCKET_SCHEME) + host;
        }
        return (secure ? SECURE_SCHEME : SCHEME) + authority();
    }

    // The first call of a generated method takes milliseconds, which would delay each start.
    @Override
    public boolean equals(Object other) {
        return other instanceof HttpUrl that
                && secure == that.secure
                && port == that.port
                && (host.equals(that.host) || hasAddressOf(that));
    }

    @Override
    public int hashCode() {
        return Objects.hash(secure, Addresses.key(address()));
    }
}
