package io.jangada.cli;

import com.google.protobuf.ByteString;
import io.jangada.server.config.ConfigException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that extend a key to a range of keys, as in etcdctl. */
final class RangeOptions {
    /** As the first key: the first of all keys. As the end of a range: no end. */
    static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});

    @Option(names = "--prefix", description = "Select all keys that start with KEY.")
    private boolean prefix;

    @Option(names = "--from-key", description = "Select KEY and all keys after it.")
    private boolean fromKey;

    /** Returns the first key. */
    ByteString begin(ByteString key) {
        return key.isEmpty() && (prefix || fromKey) ? ZERO : key;
    }

    /** Returns the end of the range, exclusive, or an empty string for a single key. */
    ByteString end(ByteString key, @Nullable ByteString rangeEnd) {
        if ((prefix && fromKey) || (rangeEnd != null && (prefix || fromKey))) {
            throw new ConfigException("RANGE_END, --prefix and --from-key exclude each other. Give only one of them.");
        }
        if (fromKey || (prefix && key.isEmpty())) {
            return ZERO;
        }
        if (prefix) {
            return endOfPrefix(key);
        }
        return rangeEnd == null ? ByteString.EMPTY : rangeEnd;
    }

    /** Returns the first key after all keys with this prefix. */
    static ByteString endOfPrefix(ByteString prefix) {
        byte[] bytes = prefix.toByteArray();
        for (int i = bytes.length - 1; i >= 0; i--) {
            if (bytes[i] != (byte) 0xff) {
                bytes[i]++;
                return ByteString.copyFrom(bytes, 0, i + 1);
            }
        }
        return ZERO;
    }
}
