package io.jangada.kv;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.RangeRequest;
import java.util.Arrays;

/**
 * A request for the space and the writes of the keys with a prefix, in groups.
 *
 * <p>The name of a key's group is the key up to the separator number {@code depth} after the prefix, or the whole key
 * if it has fewer. A separator directly after the prefix does not count. A name has at most {@value #MAX_NAME_BYTES}
 * bytes after the prefix.
 *
 * @param prefix empty for all keys; at most {@value #MAX_PREFIX_BYTES} bytes
 * @param depth at least 1
 * @param limit the number of groups to return, from 1 to {@value #MAX_GROUPS}
 * @param order selects the largest groups
 */
public record UsageQuery(Bytes prefix, byte separator, int depth, int limit, Order order) {
    public static final int MAX_PREFIX_BYTES = 1_024;
    public static final int MAX_NAME_BYTES = 256;
    public static final int MAX_GROUPS = 1_000;

    /** The measure by which groups are compared. */
    public enum Order {
        BYTES,
        KEYS,
        HISTORY,
        WRITES
    }

    /** @throws IllegalArgumentException if a value is outside its range */
    public UsageQuery {
        if (prefix.length() > MAX_PREFIX_BYTES) {
            throw new IllegalArgumentException(
                    "the prefix has " + prefix.length() + " bytes. Use at most " + MAX_PREFIX_BYTES);
        }
        if (depth < 1) {
            throw new IllegalArgumentException("the depth is " + depth + ". Use at least 1");
        }
        if (limit < 1 || limit > MAX_GROUPS) {
            throw new IllegalArgumentException("the limit is " + limit + ". Use 1 to " + MAX_GROUPS);
        }
    }

    /** Returns the read of the same keys, whose permission this query needs. */
    public RangeRequest range() {
        byte[] end = prefix.array();
        int length = end.length;
        while (length > 0 && end[length - 1] == (byte) 0xff) {
            length--;
        }
        // One zero byte is the first of all keys, and as an end means that there is none.
        Bytes zero = Bytes.wrap(new byte[1]);
        if (length == 0) {
            return RangeRequest.of(prefix.isEmpty() ? zero : prefix, zero);
        }
        end = Arrays.copyOf(end, length);
        end[length - 1]++;
        return RangeRequest.of(prefix, Bytes.wrap(end));
    }
}
