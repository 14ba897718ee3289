package io.jangada.objects.outcome;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A command that the leader has to run: an open request, or a timer that is due. */
final class PendingWork {
    private static final Logger LOG = LoggerFactory.getLogger(PendingWork.class);
    private static final long MIN_POSTPONEMENT_MILLIS = 1_000;
    private static final long MAX_POSTPONEMENT_MILLIS = 60_000;

    /** The same on all members. */
    final String id;

    /** The number of the request, or 0 for a timer. */
    final long number;

    final long dueMillis;
    final byte[] request;
    private final String timer;
    private final long plannedMillis;

    private PendingWork(String id, long number, long dueMillis, byte[] request, String timer, long plannedMillis) {
        this.id = id;
        this.number = number;
        this.dueMillis = dueMillis;
        this.request = request;
        this.timer = timer;
        this.plannedMillis = plannedMillis;
    }

    /** Returns the first open request after this number, or null. */
    static @Nullable PendingWork requestAfter(ObjectVersion version, long previous) {
        Map.Entry<String, byte[]> row = version.requests.map().from(previous + 1);
        if (row == null) {
            return null;
        }
        long number = RowMap.numberOf(row.getKey());
        return new PendingWork(
                "R" + row.getKey(), number, number / ObjectVersion.NUMBERS_PER_MILLI, row.getValue(), "", 0);
    }

    /** Returns the time of the first timer, or the largest value. */
    static long firstTimerMillis(TableSet data) {
        RowMap index = data.table(TimerRows.BY_TIME);
        return index.rows().isEmpty()
                ? Long.MAX_VALUE
                : RowMap.numberOf(index.rows().first().getKey());
    }

    static PendingWork firstTimer(TableSet data) {
        String key = data.table(TimerRows.BY_TIME).rows().first().getKey();
        String name = key.substring(Long.BYTES);
        byte[] row = requireNonNull(data.table(TimerRows.BY_NAME).rows().get(name));
        return new PendingWork(
                "T" + key, 0, RowMap.numberOf(key), TimerRows.requestOf(row), name, TimerRows.plannedMillisOf(row));
    }

    /**
     * Returns how long this request has waited, or 0 for a timer. The latest request and the time of the group must
     * both show that time, because either can be ahead.
     */
    long waitedMillis(ObjectVersion version, long clockMillis) {
        long latestMillis = version.requests.last() / ObjectVersion.NUMBERS_PER_MILLI;
        return number == 0 ? 0 : Math.min(latestMillis, clockMillis) - dueMillis;
    }

    /** Returns the data for the command. A timer is removed first, so that its command can schedule it again. */
    TableSet input(TableSet data) {
        return number != 0 ? data : data.with(TimerRows.cancel(data, timer));
    }

    /**
     * Adds the removal of the timer to an effect. A rejected timer is postponed instead, because another release or
     * more free space may let it run. The pause doubles each time.
     *
     * @param harmful whether the command may hang or end the JVM. Its pause then has no limit
     */
    CommandEffect completed(CommandEffect effect, TableSet data, long nowMillis, boolean harmful) {
        if (number != 0) {
            return effect;
        }
        List<TableSet.Change> changes = new ArrayList<>(TimerRows.cancel(data, timer));
        changes.addAll(effect.changes);
        if (effect.kind() == RequestCodec.Reply.FAILED) {
            LOG.warn("The scheduled command \"{}\" has thrown an exception, and is removed: {}", timer, effect.text());
        } else if (effect.kind() != RequestCodec.Reply.RESULT) {
            long pauseMillis = Math.max(MIN_POSTPONEMENT_MILLIS, 2 * (dueMillis - plannedMillis));
            pauseMillis = harmful ? pauseMillis : Math.min(pauseMillis, MAX_POSTPONEMENT_MILLIS);
            LOG.warn("The scheduled command \"{}\" runs again in {} ms. {}", timer, pauseMillis, effect.text());
            changes = TimerRows.schedule(data, timer, nowMillis + pauseMillis, nowMillis, request);
        }
        return new CommandEffect(new byte[0], changes, effect.events);
    }
}
