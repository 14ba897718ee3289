package io.jangada.objects;

import io.jangada.objects.outcome.ObjectVersion;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/** The events that no listener has confirmed. They are a part of the replicated state, so the limits are fixed. */
final class EventBacklog {
    static final String FULL = "The backlog of events is full, and the command had no effect. Check the "
            + "listener, whose errors are in the log of the leader";

    /** Above this size, members hold new commands. */
    private static final long WAITING_BYTES = 8 << 20;

    /** Above this size, even commands that are in the log fail. Those of listeners have twice as much room. */
    private static final long MAX_BYTES = 64 << 20;

    private static final int OVERHEAD_BYTES = 100;
    private static final int IDS_PER_MILLI = 1_000;

    private final NavigableMap<Long, byte[]> events = new TreeMap<>();
    private final AtomicLong bytes = new AtomicLong();
    private long lastId;

    /** Covers all events so far in their order. The order inside one is ignored, because it may have a hash table. */
    private long checksum;

    static int costOf(byte[] event) {
        return event.length + OVERHEAD_BYTES;
    }

    /** Adds an event. Ids follow the time, so that a restored group does not use those of its lost events again. */
    void add(byte[] event, long nowMillis) {
        lastId = Math.max(lastId + 1, nowMillis * IDS_PER_MILLI);
        put(lastId, event);
        checksum *= 31;
        for (byte each : event) {
            checksum += (long) each * each * each;
        }
    }

    void enterEpoch(long start, long logTimeMillis) {
        lastId = ObjectVersion.numberInEpoch(Math.max(lastId, logTimeMillis * IDS_PER_MILLI), start);
    }

    private void put(long id, byte[] event) {
        events.put(id, event);
        bytes.addAndGet(costOf(event));
    }

    void removeUpTo(long id) {
        // An unknown id can be from before a restore.
        while (events.containsKey(id)) {
            bytes.addAndGet(-costOf(events.pollFirstEntry().getValue()));
        }
    }

    List<Map.Entry<Long, byte[]>> oldest(int count) {
        return events.entrySet().stream()
                .limit(count)
                .map(Map.Entry::<Long, byte[]>copyOf)
                .toList();
    }

    /** Returns the size of all events. Thread-safe. */
    long bytes() {
        return bytes.get();
    }

    boolean holdsCommands() {
        return bytes() >= WAITING_BYTES;
    }

    boolean rejectsCommands(boolean ofListener) {
        return bytes() >= (ofListener ? 2 * MAX_BYTES : MAX_BYTES);
    }

    /** @param withContent false for a digest */
    void writeTo(DataOutputStream out, boolean withContent) throws IOException {
        out.writeLong(lastId);
        out.writeLong(checksum);
        out.writeInt(events.size());
        for (Map.Entry<Long, byte[]> event : events.entrySet()) {
            out.writeLong(event.getKey());
            if (withContent) {
                ObjectSnapshot.writeBlock(out, event.getValue());
            }
        }
    }

    void readFrom(DataInputStream in) throws IOException {
        events.clear();
        bytes.set(0);
        lastId = in.readLong();
        checksum = in.readLong();
        for (int left = in.readInt(); left > 0; left--) {
            put(in.readLong(), ObjectSnapshot.readBlock(in));
        }
    }
}
