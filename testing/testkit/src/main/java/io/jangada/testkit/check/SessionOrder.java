package io.jangada.testkit.check;

import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.LogPosition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;
import java.util.stream.LongStream;

/**
 * Checks that the commands of one session take effect in the order of their calls, also those that have failed. Serial
 * numbers rise with each call.
 *
 * <p>The promise covers the calls after the group has committed its upgrade. A restored backup can be from before that,
 * so the promise then needs another upgrade.
 */
public final class SessionOrder {
    private final LongUnaryOperator committedTerms;
    private final Set<LogPosition> upgrades = new HashSet<>();
    private long lastRestoreIndex;
    private long lastExecutedIndex;

    /** For each call that has not taken effect, the indexes of the executed commands of its session, by serial. */
    private final Map<Long, TreeMap<Long, Long>> calls = new HashMap<>();

    private final Map<Object, TreeMap<Long, Long>> sessions = new HashMap<>();

    SessionOrder(LongUnaryOperator committedTerms) {
        this.committedTerms = committedTerms;
    }

    void written(Entry entry) {
        if (entry.type() == EntryType.UPGRADE) {
            upgrades.add(new LogPosition(entry.index(), entry.term()));
        } else if (entry.type() == EntryType.RESTORE && entry.index() > lastRestoreIndex) {
            lastRestoreIndex = entry.index();
            calls.clear();
        }
    }

    private LongStream committedUpgrades() {
        return upgrades.stream()
                .filter(at -> committedTerms.applyAsLong(at.index()) == at.term())
                .mapToLong(LogPosition::index);
    }

    /** Returns whether the state of the group has used sessions, and the group has never committed an upgrade. */
    public boolean lacksUpgrade() {
        return lastExecutedIndex > lastRestoreIndex
                && committedUpgrades().findAny().isEmpty();
    }

    /** Records a call in a session. Returns whether the promise covers it. */
    public boolean called(Object session, long serial) {
        boolean covered = committedUpgrades().anyMatch(index -> index > lastRestoreIndex);
        if (covered) {
            calls.put(serial, sessions.computeIfAbsent(session, any -> new TreeMap<>()));
        }
        return covered;
    }

    void executed(long serial, long index) {
        lastExecutedIndex = Math.max(lastExecutedIndex, index);
        TreeMap<Long, Long> indexes = calls.remove(serial);
        if (indexes == null) {
            return;
        }
        // The first executions of the indexes occur in the order of the log.
        Map.Entry<Long, Long> later = indexes.higherEntry(serial);
        if (later != null) {
            throw new SafetyViolation(
                    "SessionOrder",
                    "serial " + serial + " takes effect at index " + index + ", after a later call of its session"
                            + " (serial=index): " + later);
        }
        indexes.put(serial, index);
    }
}
