package io.jangada;

import io.jangada.transport.AddressReader;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the addresses that a function returns as {@code host:port}, separated by commas. */
record AddressList(Function<String, @Nullable String> reader) implements AddressReader {
    @Override
    public @Nullable InetSocketAddress read(String text) {
        List<InetSocketAddress> all = all(text);
        return all.isEmpty() ? null : all.get(0);
    }

    @Override
    public List<InetSocketAddress> readAlternatives(String text) {
        return all(text).stream().skip(1).toList();
    }

    private List<InetSocketAddress> all(String text) {
        String found = reader.apply(text);
        List<InetSocketAddress> addresses = new ArrayList<>();
        for (String part : found == null ? new String[0] : found.split(",", -1)) {
            InetSocketAddress address = HOST_AND_PORT.read(part);
            if (address != null) {
                addresses.add(address);
            }
        }
        return addresses;
    }
}
