package io.jangada.objects.outcome;

import io.jangada.api.StateSnapshot;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One immutable version of the replicated state. A query or a snapshot holds it without blocking anything. */
public final class ObjectVersion implements StateSnapshot {
    /** The first bytes of a snapshot in each format. */
    public static final int MAGIC = 0x4A4F424A;

    /** Numbers of requests and ids of events follow the time, so that a restored group does not repeat them. */
    static final int NUMBERS_PER_MILLI = 1_000;

    /** The format of a snapshot after a migration. Only this byte differs, so that release 0.7.0 refuses the data. */
    static final byte MIGRATED = '3';

    static final ObjectVersion EMPTY = initial(TableSet.EMPTY, Map.of(), 1);

    private static final long LOST_NUMBERS = 1_000_000_000;
    private static final long REPLY_LIFE_MILLIS = 600_000;

    /** Numbered rows, and the highest number so far. */
    record Series(RowMap map, long last) {
        Series plus(long atLeast, byte[] value) {
            long number = Math.max(last + 1, atLeast);
            return new Series(map.with(RowMap.keyOf(number), value), number);
        }

        /** Returns this series above the numbers that a lost group can have used after this time. */
        Series inEpoch(long start, long timeMillis) {
            return new Series(map, numberInEpoch(Math.max(last, timeMillis * NUMBERS_PER_MILLI), start));
        }

        Series minus(long number) {
            return new Series(map.with(RowMap.keyOf(number), null), last);
        }

        boolean has(long number) {
            return map.rows().containsKey(RowMap.keyOf(number));
        }

        void writeTo(DataOutputStream out) throws IOException {
            map.writeTo(out);
            out.writeLong(last);
        }

        static Series readFrom(DataInputStream in) throws IOException {
            return new Series(RowMap.readFrom(in), in.readLong());
        }
    }

    final BatchOutcome.Head head;

    /** The requests without an outcome. */
    final Series requests;

    /** The recent replies: rows of consecutive ones, under the number of their last request. */
    private final RowMap replies;

    final Series events;

    /** The events whose class a leader of release 0.7.0 did not know, by their previous ids. */
    private final RowMap aside;

    private final TableSet data;

    private ObjectVersion(
            BatchOutcome.Head head, Series requests, RowMap replies, Series events, RowMap aside, TableSet data) {
        this.head = head;
        this.requests = requests;
        this.replies = replies;
        this.events = events;
        this.aside = aside;
        this.data = data;
    }

    /**
     * Returns the first state of a group that continues other data.
     *
     * @param events the JSON of the undelivered events, by their ids
     * @param nextEventId the lowest id of a new event
     */
    public static ObjectVersion initial(TableSet data, Map<Long, byte[]> events, long nextEventId) {
        RowMap open = RowMap.EMPTY;
        long last = nextEventId - 1;
        for (Map.Entry<Long, byte[]> event : events.entrySet()) {
            open = open.with(RowMap.keyOf(event.getKey()), event.getValue());
            last = Math.max(last, event.getKey());
        }
        return new ObjectVersion(
                BatchOutcome.Head.FIRST,
                new Series(RowMap.EMPTY, 0),
                RowMap.EMPTY,
                new Series(open, last),
                RowMap.EMPTY,
                data);
    }

    public TableSet data() {
        return data;
    }

    /** Returns the undelivered events, under the {@linkplain RowMap#keyOf keys} of their ids. */
    public RowMap events() {
        return events.map;
    }

    /** Returns the events that wait for a release that knows their class. */
    public RowMap aside() {
        return aside;
    }

    ObjectVersion withRequests(Series changed) {
        return new ObjectVersion(head, changed, replies, events, aside, data);
    }

    /** Returns the time of the latest command. */
    public long timeMillis() {
        return head.timeMillis();
    }

    /** Returns a number above those of a lost group. They follow the time, unless a clock has been ahead. */
    public static long numberInEpoch(long used, long start) {
        return used < start ? start : used + LOST_NUMBERS;
    }

    ObjectVersion inEpoch(long start, long logTimeMillis) {
        return withRequests(requests.inEpoch(start, logTimeMillis))
                .withEvents(events.inEpoch(start, head.timeMillis()));
    }

    ObjectVersion withEvents(Series changed) {
        return new ObjectVersion(head, requests, replies, changed, aside, data);
    }

    /** Replaces or removes an event, if it still exists. */
    ObjectVersion withEventReplaced(String key, byte @Nullable [] event) {
        Series queue =
                events.map.rows().containsKey(key) ? new Series(events.map.with(key, event), events.last) : events;
        return new ObjectVersion(
                head, requests, replies, queue, aside.rows().containsKey(key) ? aside.with(key, event) : aside, data);
    }

    /** Returns this version with migrated data. It has no replies, because they can contain dropped values. */
    ObjectVersion migratedTo(TableSet migrated) {
        return new ObjectVersion(head, requests, RowMap.EMPTY, events, aside, migrated);
    }

    boolean hasEvent(long id) {
        return events.has(id) || aside.rows().containsKey(RowMap.keyOf(id));
    }

    ObjectVersion withoutEvent(long id) {
        return new ObjectVersion(head, requests, replies, events.minus(id), aside.with(RowMap.keyOf(id), null), data);
    }

    /** Takes an event out of the queue, if it is there. */
    ObjectVersion withEventAside(long id) {
        String key = RowMap.keyOf(id);
        byte[] event = events.map.rows().get(key);
        return event == null
                ? this
                : new ObjectVersion(head, requests, replies, events.minus(id), aside.with(key, event), data);
    }

    /** Appends an event that was set aside to the queue. It gets a new id, because listeners rely on rising ones. */
    ObjectVersion withEventBack(long id, long nowMillis) {
        byte[] event = aside.rows().get(RowMap.keyOf(id));
        return event == null ? this : withoutEvent(id).withEvents(events.plus(nowMillis * NUMBERS_PER_MILLI, event));
    }

    /**
     * Returns the version after an outcome. Its answers get the latest numbers of requests.
     *
     * @param changed the data with the changes of the outcome
     */
    ObjectVersion after(BatchOutcome outcome, TableSet changed) {
        long firstOfTime = outcome.head().timeMillis() * NUMBERS_PER_MILLI;
        Series open = requests;
        for (long number : outcome.replies().keySet()) {
            open = open.minus(number);
        }
        Series emitted = events;
        for (byte[] event : outcome.events()) {
            emitted = emitted.plus(firstOfTime, event);
        }
        RowMap recent = outcome.replies().isEmpty() ? replies : repliesAfter(outcome);
        if (!outcome.answers().isEmpty()) {
            long first = Math.max(open.last + 1, firstOfTime);
            open = new Series(open.map, first + outcome.answers().size() - 1);
            recent = recent.with(RowMap.keyOf(open.last), outcome.rowOfAnswers(first));
        }
        return new ObjectVersion(outcome.head(), open, recent, emitted, aside, changed).withoutOldReplies();
    }

    private RowMap repliesAfter(BatchOutcome outcome) {
        Map<Long, byte[]> all = outcome.replies();
        if (replies.from(Collections.min(all.keySet())) == null) {
            return replies.with(RowMap.keyOf(Collections.max(all.keySet())), outcome.rowOf(all));
        }
        // Handed requests have numbers among or above these. Each reply must be in the first row from its number on.
        RowMap recent = replies;
        for (Map.Entry<Long, byte[]> reply : all.entrySet()) {
            recent = recent.with(RowMap.keyOf(reply.getKey()), outcome.rowOf(Map.ofEntries(reply)));
        }
        return recent;
    }

    private ObjectVersion withoutOldReplies() {
        long maxBytes = StateLimit.maxReplyBytes(this);
        RowMap recent = replies;
        while (recent.rows().size() > 1) {
            Map.Entry<String, byte[]> oldest = recent.rows().first();
            long ageMillis =
                    head.timeMillis() - ByteBuffer.wrap(oldest.getValue()).getLong();
            if (recent.bytes() <= maxBytes && ageMillis <= REPLY_LIFE_MILLIS) {
                break;
            }
            recent = recent.with(oldest.getKey(), null);
        }
        return new ObjectVersion(head, requests, recent, events, aside, data);
    }

    /** Returns the reply to a request, or null if it is open or its reply has been discarded. */
    byte @Nullable [] replyTo(long number) {
        Map.Entry<String, byte[]> row = replies.from(number);
        return row == null ? null : BatchOutcome.replyIn(row.getValue(), number);
    }

    @Override
    public boolean isFrozen() {
        return true;
    }

    @Override
    public void writeTo(OutputStream target) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(target));
        out.writeInt(MAGIC);
        out.writeByte(StagedChanges.hasSwitched(data) ? MIGRATED : OutcomeMachine.FORMAT);
        head.writeTo(out);
        requests.writeTo(out);
        replies.writeTo(out);
        events.writeTo(out);
        aside.writeTo(out);
        out.writeInt(data.tables().size());
        for (Map.Entry<String, RowMap> table : data.tables().entrySet()) {
            out.writeUTF(table.getKey());
            table.getValue().writeTo(out);
        }
        out.flush();
    }

    static ObjectVersion readFrom(InputStream source) throws IOException {
        DataInputStream in = new DataInputStream(source);
        int format = in.readInt() == MAGIC ? in.readByte() : 0;
        if (format != OutcomeMachine.FORMAT && format != MIGRATED) {
            throw new IOException("The snapshot is not from a replicated object in format 2. Use the program that"
                    + " wrote it. For a backup of Replicated.builder, start a new group with initialState");
        }
        BatchOutcome.Head head = BatchOutcome.Head.readFrom(in);
        Series requests = Series.readFrom(in);
        RowMap replies = RowMap.readFrom(in);
        Series events = Series.readFrom(in);
        RowMap aside = RowMap.readFrom(in);
        TableSet data = TableSet.EMPTY;
        for (int left = in.readInt(); left > 0; left--) {
            data = data.with(in.readUTF(), RowMap.readFrom(in));
        }
        return new ObjectVersion(head, requests, replies, events, aside, data);
    }

    @Override
    public void close() {}
}
