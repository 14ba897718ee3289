package io.jangada.objects.outcome;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.outcome.CommandEffect.Harm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A command that the leader has to run: an open request, or a timer that is due. */
final class PendingWork {
    static final long HANDED = -1;

    private static final Logger LOG = LoggerFactory.getLogger(PendingWork.class);
    private static final long MIN_POSTPONEMENT_MILLIS = 1_000;
    private static final long MAX_POSTPONEMENT_MILLIS = 60_000;
    private static final long MIN_SUSPECT_MILLIS = 10_000;
    private static final int SUSPECT_FACTOR = 10;

    /** The same on all members. The ids of one kind rise in the order in which its commands run. */
    final String id;

    /** The number of the request, {@link #HANDED}, or 0 for a timer. */
    final long number;

    final long dueMillis;
    private final byte[] row;
    private final String timer;
    private final long plannedMillis;

    private PendingWork(String id, long number, long dueMillis, byte[] row, String timer, long plannedMillis) {
        this.id = id;
        this.number = number;
        this.dueMillis = dueMillis;
        this.row = row;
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

    /** Returns a request that a member has handed to the leader. It gets its number with its outcome. */
    static PendingWork handed(String id, long arrivalMillis, byte[] request) {
        return new PendingWork(id, HANDED, arrivalMillis, request, "", 0);
    }

    /** Returns the timer that is due first, or null. */
    static @Nullable PendingWork firstTimer(TableSet data) {
        Map.Entry<String, byte[]> first = data.table(TimerRows.BY_TIME).rows().at(0);
        return first == null ? null : timerAt(data, first.getKey());
    }

    /** Returns the timer with this key in the index by time. */
    static PendingWork timerAt(TableSet data, String key) {
        String name = key.substring(Long.BYTES);
        byte[] row = requireNonNull(data.table(TimerRows.BY_NAME).rows().get(name));
        return new PendingWork("T" + key, 0, RowMap.numberOf(key), row, name, TimerRows.plannedMillisOf(row));
    }

    byte[] request() {
        return number == 0 ? TimerRows.requestOf(row) : row;
    }

    boolean isOfListener() {
        return number != 0 && row[1] == OutcomeMachine.LISTENER_COMMAND;
    }

    /** Returns whether this is a timer whose latest run may have ended a JVM. */
    boolean isSuspect() {
        return plannedMillis > dueMillis;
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
     * more free space may let it run. So is a timer that had an error.
     */
    CommandEffect completed(CommandEffect effect, TableSet data, long nowMillis) {
        if (number != 0) {
            return effect;
        }
        List<TableSet.Change> changes = new ArrayList<>(TimerRows.cancel(data, timer));
        changes.addAll(effect.changes);
        if (effect.kind() == RequestCodec.Reply.FAILED && effect.harm == Harm.NONE) {
            LOG.warn("The scheduled command \"{}\" has thrown an exception, and is removed: {}", timer, effect.text());
        } else if (effect.kind() != RequestCodec.Reply.RESULT) {
            long pauseMillis = nextPauseMillis(effect.harm);
            LOG.warn("The scheduled command \"{}\" runs again in {} ms. {}", timer, pauseMillis, effect.text());
            long planned = effect.harm == Harm.MAY_END_JVM ? nowMillis + 2 * pauseMillis : nowMillis;
            changes = TimerRows.schedule(data, timer, nowMillis + pauseMillis, planned, request());
        }
        return new CommandEffect(new byte[0], changes, effect.events);
    }

    private long nextPauseMillis(Harm harm) {
        long lastMillis = Math.abs(dueMillis - plannedMillis);
        long doubledMillis = Math.max(MIN_POSTPONEMENT_MILLIS, 2 * lastMillis);
        return switch (harm) {
            case NONE -> Math.min(doubledMillis, MAX_POSTPONEMENT_MILLIS);
            case MAY_STALL -> doubledMillis;
            case MAY_END_JVM -> isSuspect() ? SUSPECT_FACTOR * lastMillis : MIN_SUSPECT_MILLIS;
        };
    }
}
