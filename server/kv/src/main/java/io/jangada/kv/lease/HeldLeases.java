package io.jangada.kv.lease;

import io.jangada.kv.model.Lease;
import io.jangada.kv.model.RestoreState;
import java.util.Comparator;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Finds the longest lease with which a client could hold a lock that a restore loses. Not thread-safe.
 *
 * <ul>
 *   <li>A long lease counts from its first renewal until its end.
 *   <li>A short lease counts for a day, because its client can take another one after the backup.
 * </ul>
 */
final class HeldLeases {
    private static final long DAY_NANOS = TimeUnit.DAYS.toNanos(1);

    /** Stands for the short leases that the record of a long one hides. */
    private static final long UNKNOWN_SHORT = Lease.SHORT_SECONDS + 1;

    /** The time of the latest grant or renewal for each short time to live. */
    private final TreeMap<Long, Long> shortUses = new TreeMap<>();

    private final TreeSet<Lease> renewed =
            new TreeSet<>(Comparator.comparingLong(Lease::ttlSeconds).thenComparingLong(Lease::id));

    /** Records a grant or a renewal. */
    void used(Lease lease, boolean isRenewal, long nowNanos) {
        if (lease.isShort()) {
            shortUses.put(lease.ttlSeconds(), nowNanos);
        } else if (isRenewal) {
            renewed.add(lease);
        }
    }

    void ended(Lease lease) {
        renewed.remove(lease);
    }

    /**
     * Continues from a stored state. It does not show which leases were renewed, so all count up to the longest time.
     * After the wait of an epoch, the earlier leases have no holders.
     */
    void continueFrom(RestoreState state, long longestSeconds, Stream<Lease> leases, long nowNanos) {
        renewed.clear();
        leases.filter(lease -> !lease.isShort() && lease.ttlSeconds() <= longestSeconds)
                .filter(lease -> state.waitSeconds() > 0 || lease.renewedAt() > state.epochIndex())
                .forEach(renewed::add);
        shortUses.put(Math.min(state.leaseSeconds(), UNKNOWN_SHORT), nowNanos);
    }

    /** Records that no client holds a lease from before the epoch. */
    void waitEnded() {
        renewed.clear();
        shortUses.remove(UNKNOWN_SHORT);
    }

    /** Returns the longest time to live that counts, or 0. */
    long longestSeconds(long nowNanos) {
        while (!shortUses.isEmpty() && nowNanos - shortUses.lastEntry().getValue() > DAY_NANOS) {
            shortUses.pollLastEntry();
        }
        if (!renewed.isEmpty()) {
            return renewed.last().ttlSeconds();
        }
        return shortUses.isEmpty() ? 0 : shortUses.lastKey();
    }
}
