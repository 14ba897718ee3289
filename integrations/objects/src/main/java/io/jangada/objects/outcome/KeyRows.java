package io.jangada.objects.outcome;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Stores idempotency keys in two tables: one by key, whose rows start with their expiry, and an index by expiry. */
public final class KeyRows {
    public static final String BY_KEY = "keys";
    private static final String BY_EXPIRY = "expiry";

    /** The expiry, the number of steps of migrations, and the SHA-256 digest of the command precede the reply. */
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES + 32;

    /** The keys that expire within this time are removed together. */
    private static final long REMOVAL_MILLIS = 1_000;

    private static final long MAX_REMOVAL_BYTES = 64 << 10;

    private KeyRows() {}

    /** Returns the row of a key after its expiry time, or null if the key is unknown or has expired. */
    public static @Nullable ByteBuffer find(TableSet data, String key, long nowMillis) {
        byte[] row = data.table(BY_KEY).rows().get(key);
        ByteBuffer content = row == null ? null : ByteBuffer.wrap(row);
        return content != null && content.getLong() > nowMillis ? content : null;
    }

    /** Returns the changes that add a key, or replace an expired one. */
    public static List<TableSet.Change> put(TableSet data, String key, long expiryMillis, byte[] content) {
        List<TableSet.Change> changes = new ArrayList<>();
        byte[] expired = data.table(BY_KEY).rows().get(key);
        if (expired != null) {
            changes.add(new TableSet.Change(
                    BY_EXPIRY, RowMap.keyOf(ByteBuffer.wrap(expired).getLong()) + key, null));
        }
        ByteBuffer row = ByteBuffer.allocate(Long.BYTES + content.length);
        changes.add(new TableSet.Change(
                BY_KEY, key, row.putLong(expiryMillis).put(content).array()));
        changes.add(new TableSet.Change(BY_EXPIRY, RowMap.keyOf(expiryMillis) + key, new byte[0]));
        return changes;
    }

    /** Returns the change that erases the reply of a key, for a migration. A reply can have dropped values. */
    public static TableSet.Change withoutReply(String key, byte[] row) {
        return new TableSet.Change(BY_KEY, key, Arrays.copyOf(row, HEADER_BYTES));
    }

    /** Returns the time at which the leader removes the next keys, or {@link Long#MAX_VALUE} if there are none. */
    static long nextRemovalMillis(TableSet data) {
        Map.Entry<String, byte[]> first = data.table(BY_EXPIRY).rows().at(0);
        return first == null
                ? Long.MAX_VALUE
                : Math.ceilDiv(RowMap.numberOf(first.getKey()), REMOVAL_MILLIS) * REMOVAL_MILLIS;
    }

    /** Returns the changes that remove the first key that has expired at this time, or several such keys. */
    static List<TableSet.Change> removeExpired(TableSet data, long timeMillis, boolean several) {
        List<TableSet.Change> changes = new ArrayList<>();
        long bytes = 0;
        for (String indexed : data.table(BY_EXPIRY).rows().keySet()) {
            if (RowMap.numberOf(indexed) > timeMillis || bytes > (several ? MAX_REMOVAL_BYTES : 0)) {
                break;
            }
            changes.add(new TableSet.Change(BY_KEY, indexed.substring(Long.BYTES), null));
            changes.add(new TableSet.Change(BY_EXPIRY, indexed, null));
            bytes += 2 * changes.getLast().size();
        }
        return changes;
    }
}
