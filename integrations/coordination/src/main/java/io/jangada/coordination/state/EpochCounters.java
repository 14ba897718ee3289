package io.jangada.coordination.state;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The counters with which the state protects ids and timed entries across restores. Users' counters have other
 * prefixes. They change the outcome of a restore only after all members are upgraded.
 */
public final class EpochCounters {
    /** The milliseconds since the latest restore or recovery, at least 1; 0 without one, or after {@link #END}. */
    public static final String SINCE_RESTORE = "group/since-restore";

    /** An addition to this counter ends the wait of an epoch. */
    public static final String END = "group/end";

    /** Exists once no member runs release 0.7.0, which replaces all counters in a rollback. */
    static final String UPGRADED = "group/upgraded";

    /** The start of the latest epoch. */
    private static final String START = "group/epoch";

    /** Exists if an epoch has caused the latest wait. The holders from before a rollback still run. */
    private static final String MAY_END = "group/may-end";

    private static final String PROTECTED = "protected/";

    /** Epochs start at the time in microseconds, so a counter can give a billion ids a second. */
    private static final long IDS_PER_INDEX = 1_000;

    private EpochCounters() {}

    /** Returns the command after which a rollback does not lower this counter. */
    public static GroupRequest.Swap protect(String counter) {
        return new GroupRequest.Swap(PROTECTED + counter, 0, 1);
    }

    /** Returns the last id of the block that an addition has taken, or empty if the counter needs {@link #protect}. */
    public static OptionalLong lastId(GroupAnswer sum) {
        if (sum.rows().isEmpty()) {
            return OptionalLong.of(sum.number());
        }
        GroupAnswer.Row epoch = sum.rows().get(0);
        return epoch.token() == 0
                ? OptionalLong.empty()
                : OptionalLong.of(Math.addExact(Math.multiplyExact(epoch.number(), IDS_PER_INDEX), sum.number()));
    }

    /** Adds the epoch to the answer of an addition. Its backup can have lacked the protection of the counter. */
    static GroupAnswer describe(GroupAnswer sum, String counter, Map<String, Long> counters) {
        Long start = counters.get(START);
        if (start == null) {
            return sum;
        }
        GroupAnswer.Row epoch = new GroupAnswer.Row("", null, start, counters.getOrDefault(PROTECTED + counter, 0L));
        return new GroupAnswer(sum.status(), sum.number(), null, List.of(epoch));
    }

    static void started(Map<String, Long> counters, long start) {
        counters.putAll(Map.of(START, start, SINCE_RESTORE, 1L, MAY_END, 1L));
    }

    static void advance(Map<String, Long> counters, long stepMillis) {
        // The first step has begun in the backup.
        counters.computeIfPresent(SINCE_RESTORE, (name, millis) -> millis == 1 ? 2 : millis + stepMillis);
    }

    /** Handles {@link #END}. Returns whether the wait for old leases may end too. */
    static boolean end(Map<String, Long> counters) {
        counters.remove(SINCE_RESTORE);
        return counters.remove(MAY_END) != null;
    }

    /**
     * Adapts the counters of a backup that is restored at this index. A repetition changes nothing, because a leader
     * restores the backup twice. Returns whether this is a rollback in a group that has had an epoch.
     */
    static boolean restored(Map<String, Long> backup, Map<String, Long> replaced, long index) {
        if (backup.getOrDefault(START, 0L) == index) {
            return false; // The snapshot of an epoch. Each member can have another state before it.
        }
        // After an epoch, clients do not know that the backup has lacked their protection.
        boolean hasEpoch = replaced.containsKey(START);
        if (!hasEpoch && !replaced.containsKey(UPGRADED)) {
            return false;
        }
        backup.put(UPGRADED, 1L);
        replaced.forEach((name, value) -> {
            if (name.equals(START) || name.startsWith(PROTECTED) || replaced.containsKey(PROTECTED + name)) {
                backup.merge(name, value, Math::max);
            }
        });
        backup.remove(MAY_END);
        if (hasEpoch || backup.containsKey(PROTECTED + SINCE_RESTORE)) {
            backup.put(SINCE_RESTORE, 1L);
        }
        return hasEpoch;
    }
}
