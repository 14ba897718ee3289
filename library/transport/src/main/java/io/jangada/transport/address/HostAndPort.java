package io.jangada.transport.address;

import java.net.InetSocketAddress;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The two parts of a text such as {@code n1:7000} or {@code [::1]:7000}.
 *
 * @param host the text before the last colon, with the brackets of an IPv6 address; not empty
 * @param port from 0 to 65,535
 */
public record HostAndPort(String host, int port) {
    private static final int MAX_PORT = 65_535;
    private static final Pattern PORT = Pattern.compile("[0-9]{1,5}");
    private static final Pattern VISIBLE = Pattern.compile("[!-~]+");

    /** Returns the parts of the text, or null if it has no host or no valid port. Does not check the host. */
    public static @Nullable HostAndPort split(String text) {
        int colon = text.lastIndexOf(':');
        String digits = text.substring(colon + 1);
        if (colon < 1 || !PORT.matcher(digits).matches()) {
            return null;
        }
        int port = Integer.parseInt(digits);
        return port > MAX_PORT ? null : new HostAndPort(text.substring(0, colon), port);
    }

    /** Returns the unresolved address in the text, or null if it is not valid. The port may be 0. */
    public static @Nullable InetSocketAddress parse(String text) {
        HostAndPort parts = split(text);
        return parts != null && parts.isPrintable() && parts.hasValidBrackets() ? parts.unresolved() : null;
    }

    /** Returns a host in the form of certificates and SNI, which omit the final dot of an absolute name (RFC 6066). */
    public static String withoutFinalDot(String host) {
        return host.length() > 1 && host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }

    /** Returns whether the host is in brackets, or has neither a colon nor a bracket at one of its ends. */
    public boolean hasValidBrackets() {
        return isInBrackets() || !(host.startsWith("[") || host.endsWith("]") || host.contains(":"));
    }

    /** Returns whether the host has only visible ASCII characters, and is not empty without its brackets. */
    public boolean isPrintable() {
        return VISIBLE.matcher(bareHost()).matches();
    }

    /** Returns the host without the brackets of an IPv6 address. */
    public String bareHost() {
        return isInBrackets() ? host.substring(1, host.length() - 1) : host;
    }

    /** Returns the address without a lookup of its name. */
    public InetSocketAddress unresolved() {
        return InetSocketAddress.createUnresolved(bareHost(), port);
    }

    private boolean isInBrackets() {
        return host.startsWith("[") && host.endsWith("]");
    }
}
