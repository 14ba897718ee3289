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
    private final LinkedHashMap<Long, SessionState> sessions = new LinkedHashMap<>(16, 0.75f, true);
    private SessionLimits limits;
    private long logTimeMillis;
    private long resultBytes;

    SessionTable(SessionLimits limits, long logTimeMillis) {
        this.limits = limits;
        this.logTimeMillis = logTimeMillis;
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
        Iterator<SessionState> leastRecentlyUsed = sessions.values().iterator();
        while (leastRecentlyUsed.hasNext()) {
            SessionState session = leastRecentlyUsed.next();
            if (logTimeMillis - session.lastUsedMillis() <= limits.timeToLiveMillis()) {
                return;
            }
            resultBytes -= session.cost();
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
    }

    /** Returns a session and restarts its time to live; null if it does not exist. */
    @Nullable
    SessionState use(long sessionId) {
        SessionState session = sessions.get(sessionId);
        if (session != null) {
            session.usedAt(logTimeMillis);
        }
        return session;
    }

    void close(long sessionId) {
        SessionState session = sessions.remove(sessionId);
        if (session != null) {
            resultBytes -= session.cost();
        }
    }

    void acknowledge(SessionState session, long upTo) {
        resultBytes -= session.acknowledge(upTo);
    }

    void store(SessionState session, long sequence, byte[] result) {
        session.store(sequence, result);
        resultBytes += SessionState.costOf(result);
    }

    /** Adds a session from a snapshot after the previous ones. */
    void add(long sessionId, SessionState session) {
        sessions.put(sessionId, session);
        resultBytes += session.cost();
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
