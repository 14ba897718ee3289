package io.jangada.remote;

import static java.util.Objects.requireNonNull;

import io.jangada.transport.address.HostAndPort;
import java.net.InetSocketAddress;
import java.time.Duration;

/** The checks of arguments that client and server share. */
final class RemoteArguments {
    static final String DEFAULT_GROUP = "default";
    private static final int LARGEST_MESSAGE_BYTES = 1 << 30;

    private RemoteArguments() {}

    /** Returns the unresolved address in a text. */
    static InetSocketAddress address(String text) {
        InetSocketAddress address = listenAddress(text);
        if (address.getPort() == 0) {
            throw notAnAddress(text);
        }
        return address;
    }

    /** Returns the unresolved address in a text, which can have port 0. */
    static InetSocketAddress listenAddress(String text) {
        InetSocketAddress address = HostAndPort.parse(requireNonNull(text, "address"));
        if (address == null) {
            throw notAnAddress(text);
        }
        return address;
    }

    private static IllegalArgumentException notAnAddress(String text) {
        return new IllegalArgumentException("\"" + text + "\" is not an address. Write host:port, as in 10.0.0.1:7100");
    }

    static String group(String name) {
        if (!requireNonNull(name, "name").matches("[\\w.-]{1,100}")) {
            throw new IllegalArgumentException(
                    "\"" + name + "\" is not a group name. Use 1 to 100 letters, digits, '.', '-' and '_'");
        }
        return name;
    }

    static int messageBytes(int bytes) {
        if (bytes < 1 || bytes > LARGEST_MESSAGE_BYTES) {
            throw new IllegalArgumentException(
                    "maxMessageBytes is " + bytes + "; it must be 1 to " + LARGEST_MESSAGE_BYTES);
        }
        return bytes;
    }

    static void time(String name, Duration value) {
        if (requireNonNull(value, name).compareTo(Duration.ofMillis(1)) < 0
                || value.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException(name + " is " + value + "; it must be 1 millisecond to 1 day");
        }
    }

    /** Returns the error message for a client of one group that has only the name of the hosts. */
    static String namesNoGroup(String hosts) {
        return "the server runs the groups of a host, and the client names none of them. Use connectToHosts, or add"
                + " the id of a group to the name, as in \"" + hosts + ".7\"";
    }

    /** Returns the error message for a command, query or result above the limit of one side. */
    static String tooLarge(String what, int bytes, String side, int limit) {
        return "The " + what + " has " + bytes + " bytes, and maxMessageBytes of the " + side + " is " + limit
                + ". Split it, or raise the limit";
    }
}
