package io.jangada.objects.outcome;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.outcome.CommandEffect.Harm;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/** Work of the leader: a handed request, a due timer, the expiry of keys, or an open request, which it rejects. */
final class PendingWork {
    static final long HANDED = -1;

    private static final Logger LOG = LoggerFactory.getLogger(PendingWork.class);
    private static final long MIN_POSTPONEMENT_MILLIS = 1_000;
    private static final long MAX_POSTPONEMENT_MILLIS = 60_000;
    private static final long MIN_SUSPECT_MILLIS = 10_000;
    private static final int SUSPECT_FACTOR = 10;
    private static final int MAX_ERROR_CHARS = 400;
    private static final int LARGE_ROW_BYTES = 4_096;

    /** The same on all members. The ids of one kind rise in the order in which its commands run. */
    final String id;

    /** The number of the request, {@link #HANDED}, or 0 for a timer. */
    final long number;

    final long dueMillis;
    private final byte[] row;

    /** The name of the timer. It is null for a request, and for the expiry of keys, which has no row in the timers. */
    private final @Nullable String timer;

    private final long plannedMillis;

    private PendingWork(
            String id, long number, long dueMillis, byte[] row, @Nullable String timer, long plannedMillis) {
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
                "R" + row.getKey(), number, number / ObjectVersion.NUMBERS_PER_MILLI, row.getValue(), null, 0);
    }

    /** Returns a request that a member has handed to the leader. It gets its number with its outcome. */
    static PendingWork handed(String id, long arrivalMillis, byte[] request) {
        return new PendingWork(id, HANDED, arrivalMillis, request, null, 0);
    }

    /** Returns the timer that is due first, or null. The expiry of idempotency keys counts as a timer. */
    static @Nullable PendingWork firstTimer(TableSet data) {
        Map.Entry<String, byte[]> first = data.table(TimerRows.BY_TIME).rows().at(0);
        long expiry = KeyRows.nextRemovalMillis(data);
        if (expiry != Long.MAX_VALUE && (first == null || expiry <= RowMap.numberOf(first.getKey()))) {
            byte[] nothing = RequestCodec.forLog(OutcomeMachine.COMMAND, new byte[0]);
            return new PendingWork("T" + RowMap.keyOf(expiry), 0, expiry, nothing, null, expiry);
        }
        return first == null ? null : timerAt(data, first.getKey());
    }

    /** Returns the timer with this key in the index by time. */
    static PendingWork timerAt(TableSet data, String key) {
        String name = key.substring(Long.BYTES);
        byte[] row = requireNonNull(data.table(TimerRows.BY_NAME).rows().get(name));
        return new PendingWork("T" + key, 0, RowMap.numberOf(key), row, name, TimerRows.plannedMillisOf(row));
    }

    byte[] request() {
        return timer == null ? row : TimerRows.requestOf(row);
    }

    boolean isOfListener() {
        return number != 0 && row[1] == OutcomeMachine.LISTENER_COMMAND;
    }

    /** Returns whether this is a timer whose latest run may have ended a JVM. */
    boolean isSuspect() {
        return plannedMillis > dueMillis;
    }

    /** Returns the data for the command. A timer is removed first, so that its command can schedule it again. */
    TableSet input(TableSet data) {
        return timer == null ? data : data.with(TimerRows.cancel(data, timer));
    }

    /** Adds the removal of the timer to an effect. A timer that has failed is postponed instead. */
    CommandEffect completed(CommandEffect effect, TableSet data, long nowMillis) {
        if (number != 0) {
            return effect;
        }
        boolean succeeded = effect.kind() == RequestCodec.Reply.RESULT;
        List<TableSet.Change> changes;
        if (timer == null) {
            // The removal cannot be postponed. If the runner has rejected it, a single key still fits into an entry.
            changes = KeyRows.removeExpired(data, dueMillis, succeeded);
        } else if (succeeded) {
            changes = new ArrayList<>(TimerRows.cancel(data, timer));
            changes.addAll(effect.changes);
        } else {
            long pauseMillis = nextPauseMillis(effect.harm);
            String error = effect.error();
            LOG.warn("The scheduled command \"{}\" runs again in {} ms. {}", timer, pauseMillis, error);
            long planned = effect.harm == Harm.MAY_END_JVM ? nowMillis + 2 * pauseMillis : nowMillis;
            changes = TimerRows.schedule(data, timer, nowMillis + pauseMillis, planned, noting(error, effect, data));
        }
        return new CommandEffect(new byte[0], changes, effect.events);
    }

    /** Returns the request with one more failure. No limit may reject it, so it omits an error that may not fit. */
    private byte[] noting(String error, CommandEffect effect, TableSet data) {
        ObjectNode notes = TimerRows.notesOf(row);
        notes.put(TimerRows.FAILURES, notes.path(TimerRows.FAILURES).asLong(0) + 1);
        // The runner reports an outcome that is too large in this way, also the one that postpones a timer.
        boolean mayFillEntry = effect.harm == Harm.MAY_STALL && row.length > LARGE_ROW_BYTES;
        if (mayFillEntry || isFull(data)) {
            notes.remove(TimerRows.ERROR);
        } else {
            notes.put(TimerRows.ERROR, error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS)));
        }
        return TimerRows.request(TimerRows.jsonOf(row), notes);
    }

    /** Returns whether further bytes would take the room for calls and their results. */
    private static boolean isFull(TableSet data) {
        byte[] limit = data.table(StateLimit.TABLE).rows().get("");
        if (limit == null) {
            return false;
        }
        ByteBuffer numbers = ByteBuffer.wrap(limit);
        long maxBytes = numbers.getLong();
        return data.bytes() > maxBytes - Math.min(maxBytes / 8, numbers.getLong());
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
