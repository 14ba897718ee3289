package io.jangada.objects.outcome;

import io.jangada.objects.json.UnstorableException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * Keeps all that a snapshot holds within {@code maxStateBytes}.
 *
 * <p>The leader rejects commands that would let rows, events and sessions take the <i>reserve</i>. Open requests and
 * replies grow even with a rejected command, so each member limits those to the remaining room when it applies an
 * entry. For that, the leader stores the limit in a row.
 */
public final class StateLimit {
    static final String TABLE = "limit";

    /** The size of the change that stores the limit. */
    static final long CHANGE_BYTES = new TableSet.Change(TABLE, "", new byte[2 * Long.BYTES]).size();

    static final long MAX_EVENT_BYTES = 32 << 20;

    /** The most that the open requests can have, and the replies too. */
    private static final long MAX_PART_BYTES = 32 << 20;

    /** With less room, a tiny limit would reject calls and lose results under an ordinary load. */
    private static final long MIN_ROOM_BYTES = 512 << 10;

    /** The stored limit changes in such fractions, so that not each outcome has to update it. */
    private static final int STEPS = 64;

    /** The size of the events in the batch and in the outcomes in flight. */
    long uncommittedEventBytes;

    private final OutcomeMachine machine;
    private final long maxBytes;
    private final long reserveBytes;

    /** The part of the reserve for the commands of a listener, which may be needed to empty the backlog. */
    private final long listenerBytes;

    private final long leastRoomBytes;

    StateLimit(OutcomeMachine machine, long maxBytes) {
        this.machine = machine;
        this.maxBytes = maxBytes;
        this.reserveBytes = reserveOf(maxBytes);
        this.listenerBytes = reserveBytes / 4;
        this.leastRoomBytes = Math.max(reserveBytes - listenerBytes, MIN_ROOM_BYTES);
    }

    private static long reserveOf(long maxBytes) {
        return Math.min(maxBytes / 4, 2 * MAX_PART_BYTES);
    }

    /** Fails if rows and events that no command has written would take the reserve. */
    public static void requireRoom(long bytes, long maxBytes) {
        if (bytes > maxBytes - reserveOf(maxBytes)) {
            throw new UnstorableException("the state would have " + bytes + " bytes of rows and events, and "
                    + reserveOf(maxBytes) + " for calls and their results, but maxStateBytes is " + maxBytes
                    + ". Raise that limit and the heap of all members");
        }
    }

    /** Returns the size of the open requests at which further ones are rejected. */
    static long maxRequestBytes(ObjectVersion version) {
        return shareOf(version, 0);
    }

    /** Returns the size above which the oldest replies are discarded. */
    static long maxReplyBytes(ObjectVersion version) {
        return shareOf(version, version.requests.map().bytes());
    }

    /** Returns half of the room, or less if the other part has more than its half. */
    private static long shareOf(ObjectVersion version, long otherBytes) {
        byte[] row = version.data().table(TABLE).rows().get("");
        if (row == null) {
            return MAX_PART_BYTES;
        }
        ByteBuffer stored = ByteBuffer.wrap(row);
        long room = stored.getLong()
                - version.data().bytes()
                - version.events().bytes()
                - version.aside().bytes();
        return Math.min(MAX_PART_BYTES, Math.max(Math.min(room / 2, room - otherBytes), stored.getLong() / 2));
    }

    /** Returns the change that stores the limit, unless the data has it. */
    List<TableSet.Change> changesFor(TableSet data) {
        long step = Math.max(1, maxBytes / STEPS);
        byte[] row = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(maxBytes - (machine.sessionBytes() / step + 1) * step)
                .putLong(leastRoomBytes)
                .array();
        return Arrays.equals(row, data.table(TABLE).rows().get(""))
                ? List.of()
                : List.of(new TableSet.Change(TABLE, "", row));
    }

    /** Returns the effect, or a rejection if it enlarges a full state or a full backlog of events. */
    CommandEffect check(PendingWork work, CommandEffect effect, TableSet data) {
        ObjectVersion version = machine.version();
        boolean ofListener = work.isOfListener();
        if (!effect.events.isEmpty() && version.events().bytes() >= (ofListener ? 2 : 1) * MAX_EVENT_BYTES) {
            return CommandEffect.none(RequestCodec.Reply.OVERLOADED.withText(
                    "The backlog of events is full, and the command had no effect. Check the listener, whose errors are"
                            + " in the log of the leader, or drop an event with Replicated.dropEvent"));
        }
        long emitted = effect.eventBytes();
        long events = version.events().bytes() + version.aside().bytes() + uncommittedEventBytes + emitted;
        long calls = machine.sessionBytes() + Math.max(0, version.requests.map().bytes() - leastRoomBytes / 2);
        long reserved = reserveBytes - (ofListener ? listenerBytes : 0);
        long maxRows = maxBytes - reserved - events - calls;
        // The size of the changes is an upper limit for the growth, so most commands need no exact size.
        if (data.bytes() + effect.size() + effect.changes.size() * RowMap.costOf("", effect.reply) > maxRows) {
            TableSet after = work.input(data).with(effect.changes);
            long rows = after.bytes();
            long spareBytes = !ofListener && mayMakeRoom(effect, data, after) ? listenerBytes / 2 : 0;
            if (rows > maxRows + spareBytes && rows + emitted > data.bytes()) {
                return CommandEffect.rejected("The state would have " + rows + " bytes of rows, " + events
                        + " of undelivered events, and " + (reserved + calls) + " for calls and their results, but"
                        + " maxStateBytes is " + maxBytes + ". Remove rows, deliver or drop events, or raise that limit"
                        + " and the heap of all members");
            }
        }
        return effect;
    }

    /** Returns whether a command shrinks the tables of the user, or stores a job or a repetition that may do so. */
    private static boolean mayMakeRoom(CommandEffect effect, TableSet before, TableSet after) {
        long growth = bytesOfTables(after) - bytesOfTables(before);
        return growth < 0 || (growth == 0 && effect.changes.stream().anyMatch(TimerRows::storesRecurring));
    }

    private static long bytesOfTables(TableSet data) {
        return data.tables().entrySet().stream()
                .filter(table -> table.getKey().startsWith("."))
                .mapToLong(table -> table.getValue().bytes())
                .sum();
    }
}
