package io.jangada.session;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The sessions of a group, in the order of their last use, and the log time by which they expire.
 *
 * <p>Log time is the latest clock value in any session command. It is the same on all nodes, never decreases, and
 * changes only with commands. Each use moves a session to the end, so the next one to expire is always the first.
 */
final class SessionTable {
    static final byte FIRST_VERSION = 1;
    static final byte ORDERED_VERSION = 2;

    private final LinkedHashMap<Long, SessionState> sessions = new LinkedHashMap<>();
    private SessionLimits limits;
    private long logTimeMillis;
    private long resultBytes;

    /** True if {@link SessionCommand#FIRST_ORDERED_SEQUENCE} applies. Release 0.7.0 cannot read such a table. */
    boolean keepsOrder;

    /** The changes since the previous commit; null if the table is only in memory. */
    private @Nullable SessionRecords changes;

    SessionTable(SessionLimits limits, long logTimeMillis) {
        this.limits = limits;
        this.logTimeMillis = logTimeMillis;
    }

    /** Records all further changes in a new object, and returns it. */
    SessionRecords recordChanges() {
        changes = new SessionRecords();
        return changes;
    }

    /** Returns the version of the encodings of this table. They differ only in {@link #keepsOrder}. */
    byte version() {
        return keepsOrder ? ORDERED_VERSION : FIRST_VERSION;
    }

    SessionLimits limits() {
        return limits;
    }

    void setLimits(SessionLimits next) {
        limits = next;
    }

    long logTimeMillis() {
        return logTimeMillis;
    }

    int size() {
        return sessions.size();
    }

    /** Returns the size of all stored results, as {@link SessionLimits#maxResultBytes} counts it. */
    long resultBytes() {
        return resultBytes;
    }

    /** Advances log time to the clock value of a command, unless that is earlier, and removes expired sessions. */
    void advanceTo(long nowMillis) {
        logTimeMillis = Math.max(logTimeMillis, nowMillis);
        Iterator<Map.Entry<Long, SessionState>> leastRecentlyUsed =
                sessions.entrySet().iterator();
        while (leastRecentlyUsed.hasNext()) {
            Map.Entry<Long, SessionState> oldest = leastRecentlyUsed.next();
            if (logTimeMillis - oldest.getValue().lastUsedMillis() <= limits.timeToLiveMillis()) {
                return;
            }
            release(oldest.getKey(), oldest.getValue());
            leastRecentlyUsed.remove();
        }
    }

    boolean isFull() {
        return sessions.size() >= limits.maxSessions();
    }

    void open(long sessionId) {
        // A backup of another group can contain a session with this index.
        close(sessionId);
        sessions.put(sessionId, new SessionState(logTimeMillis, 0));
        use(sessionId);
    }

    /** Returns a session without using it; null if it does not exist. */
    @Nullable
    SessionState find(long sessionId) {
        return sessions.get(sessionId);
    }

    /** Returns a session and restarts its time to live; null if it does not exist. */
    @Nullable
    SessionState use(long sessionId) {
        SessionState session = sessions.get(sessionId);
        if (session != null) {
            sessions.putLast(sessionId, session);
            session.usedAt(logTimeMillis);
            if (changes != null) {
                changes.used(sessionId, session);
            }
        }
        return session;
    }

    void close(long sessionId) {
        SessionState session = sessions.remove(sessionId);
        if (session != null) {
            release(sessionId, session);
        }
    }

    private void release(long sessionId, SessionState session) {
        resultBytes -= session.cost();
        if (changes != null) {
            changes.closed(sessionId, session);
        }
    }

    void acknowledge(long sessionId, SessionState session, long upTo) {
        if (changes != null) {
            changes.acknowledging(sessionId, session, upTo);
        }
        resultBytes -= session.acknowledge(upTo);
    }

    void store(long sessionId, SessionState session, long sequence, byte[] result) {
        session.store(sequence, result);
        resultBytes += SessionState.costOf(result);
        if (changes != null) {
            changes.stored(sessionId, sequence, result);
        }
    }

    /** Adds a session from a snapshot or a storage after the previous ones. */
    void add(long sessionId, SessionState session) {
        sessions.put(sessionId, session);
        resultBytes += session.cost();
    }

    /**
     * Returns a checksum of all that decides whether a command is executed. It omits the stored results, whose texts
     * may differ between members. Members of different releases compare it, so its value must not change.
     */
    long digest() {
        long sum = mix(mix(logTimeMillis, limits.timeToLiveMillis()), limits.maxSessions());
        sum = mix(mix(sum, limits.maxResultsPerSession()), limits.maxResultBytes());
        for (Map.Entry<Long, SessionState> each : sessions.entrySet()) {
            SessionState session = each.getValue();
            long row = mix(mix(mix(0, each.getKey()), session.lastUsedMillis()), session.acknowledged());
            for (int position = 0; position < session.count(); position++) {
                row = mix(row, session.sequenceAt(position));
            }
            sum += row;
        }
        return sum;
    }

    private static long mix(long hash, long value) {
        long product = (hash * 31 + value + 1) * 0x9e3779b97f4a7c15L;
        return product ^ (product >>> 29);
    }

    /** A session with its identity. */
    record Row(long sessionId, SessionState session) {}

    /** Returns copies of all sessions, the least recently used one first. */
    List<Row> copy() {
        List<Row> all = new ArrayList<>(sessions.size());
        for (Map.Entry<Long, SessionState> each : sessions.entrySet()) {
            all.add(new Row(each.getKey(), each.getValue().copy()));
        }
        return all;
    }
}
