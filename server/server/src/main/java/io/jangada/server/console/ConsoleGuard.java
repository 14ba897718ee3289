package io.jangada.server.console;

import io.jangada.server.auth.AccessControl;
import io.jangada.server.config.ConsoleSettings;
import io.jangada.server.net.Exchange;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Decides which machines and web pages may use the console. The services check the permissions of its users. */
final class ConsoleGuard {
    private static final Pattern AUTHORITY = Pattern.compile("(\\[[0-9a-f:.]+]|[a-z0-9._-]+)(:[0-9]{1,5})?");

    private final ConsoleSettings settings;
    private final AccessControl access;
    private final @Nullable DevControl dev;
    private final String policy;

    ConsoleGuard(ConsoleSettings settings, AccessControl access, @Nullable DevControl dev) {
        this.settings = settings;
        this.access = access;
        this.dev = dev;
        // Without a policy for trusted types, the browser rejects every conversion of text to HTML or to a script.
        this.policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'"
                + (dev == null ? "" : " " + dev.url() + " " + String.join(" ", dev.nodes()))
                + "; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                + " require-trusted-types-for 'script'; trusted-types 'none'";
    }

    /** Adds the headers that restrict the browser. Returns why the request is rejected, or null if it is allowed. */
    @Nullable
    String check(Exchange exchange) {
        exchange.addHeader("content-security-policy", policy);
        exchange.addHeader("x-frame-options", "DENY");
        exchange.addHeader("x-content-type-options", "nosniff");
        exchange.addHeader("cross-origin-resource-policy", "same-origin");
        exchange.addHeader("referrer-policy", "same-origin");
        exchange.addHeader("cache-control", "no-store");
        if (!admits(exchange.isForwarded() ? null : exchange.channel().remoteAddress())) {
            return "The console answers only on the server's own machine and without a proxy, because authentication"
                    + " is disabled. Enable authentication, use an SSH tunnel, or start the server with"
                    + " --console-without-auth.";
        }
        String authority = authorityOf(exchange);
        if (!isOwnHost(authority)) {
            return "The console does not answer for this host name, because another web site could own the name. Use"
                    + " the IP address, or start the server with the name in --console-hosts.";
        }
        String origin = exchange.header("origin");
        if (origin == null || isOwnOrigin(origin, authority, exchange)) {
            return null;
        }
        if (dev != null && dev.isConsole(origin)) {
            // The page continues with this node if the user stops the node that has served it.
            exchange.addHeader("access-control-allow-origin", origin);
            exchange.addHeader("access-control-allow-headers", "authorization");
            exchange.addHeader("access-control-max-age", "600");
            return null;
        }
        return "The console rejects requests of other web pages. If a proxy is in front of the server, let it pass on"
                + " the header Host unchanged.";
    }

    /** Returns whether a client with this address, which is null if it is unknown, may use the console. */
    boolean admits(@Nullable SocketAddress client) {
        return settings.withoutAuth()
                || access.state().isEnabled()
                || (client instanceof InetSocketAddress known
                        && known.getAddress() != null
                        && known.getAddress().isLoopbackAddress());
    }

    private static String authorityOf(Exchange exchange) {
        String authority = exchange.header(":authority");
        if (authority == null) {
            authority = exchange.header("host");
        }
        return authority == null ? "" : authority.toLowerCase(Locale.ROOT);
    }

    /** A web site can point its own name to this server (DNS rebinding). That is not possible with an IP address. */
    private boolean isOwnHost(String authority) {
        Matcher parts = AUTHORITY.matcher(authority);
        if (!parts.matches()) {
            return false;
        }
        String host = parts.group(1);
        return settings.hosts().contains(host) || NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }

    /** A page with https:// may arrive without TLS, through a proxy. The opposite is another origin. */
    private static boolean isOwnOrigin(String origin, String authority, Exchange exchange) {
        return origin.equals("https://" + authority)
                || (origin.equals("http://" + authority)
                        && exchange.channel().pipeline().get(SslHandler.class) == null);
    }
}
