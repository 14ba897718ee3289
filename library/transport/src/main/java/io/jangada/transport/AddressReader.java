package io.jangada.transport;

import io.jangada.transport.address.AddressText;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the address for peers in the address text of a membership ({@link io.jangada.core.model.MemberInfo#address}).
 */
@FunctionalInterface
public interface AddressReader {

    /** Reads the whole text as "host:port", with IPv6 addresses in brackets. */
    AddressReader HOST_AND_PORT = AddressText::parse;

    /**
     * Returns the address in the text, or null if there is none. Create it with
     * {@link InetSocketAddress#createUnresolved}, so that its name is looked up again for each attempt to connect. Must
     * be thread-safe and fast.
     */
    @Nullable
    InetSocketAddress read(String text);

    /** Returns further addresses in the text. If a connection fails, the transport tries the next address. */
    default List<InetSocketAddress> readAlternatives(String text) {
        return List.of();
    }
}
