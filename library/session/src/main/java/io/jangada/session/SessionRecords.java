package io.jangada.session;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The changes of a {@link SessionTable} since the previous commit, as the records of a {@link DurableStateMachine}.
 *
 * <pre>
 *   key            size  value
 *   table             1  version: 2 if the table keeps the order of commands, otherwise 1
 *                     8  index of the commit
 *                    24  initial limits of the group (encoded as in {@link SessionCommand})
 *                    24  current limits
 *                     8  log time in milliseconds
 *   s-ID              8  index of the last commit that used the session
 *                     4  position of the session in that commit, longest unused first
 *                     8  log time at its last use
 *                     8  acknowledged
 *   r-ID-SEQUENCE     n  the result
 * </pre>
 *
 * Numbers in keys are hexadecimal, and those in values big endian. The encoding has no checksum: that is the job of the
 * storage.
 */
final class SessionRecords {
    static final String TABLE_KEY = "table";
    static final int TABLE_BYTES = 1 + 2 * Long.BYTES + 2 * LimitsCodec.BYTES;
    static final int SESSION_BYTES = 3 * Long.BYTES + Integer.BYTES;

    final Map<String, byte[]> written = new LinkedHashMap<>();
    final Set<String> deleted = new LinkedHashSet<>();

    /** The sessions to write, in the order of their last use. */
    private final Map<Long, SessionState> used = new LinkedHashMap<>(16, 0.75f, true);

    /** Returns the changes that create this table in an empty storage. */
    static SessionRecords of(SessionTable table) {
        SessionRecords all = new SessionRecords();
        for (SessionTable.Row row : table.copy()) {
            SessionState session = row.session();
            all.used(row.sessionId(), session);
            for (int position = 0; position < session.count(); position++) {
                all.stored(row.sessionId(), session.sequenceAt(position), session.resultAt(position));
            }
        }
        return all;
    }

    void used(long sessionId, SessionState session) {
        used.put(sessionId, session);
    }

    void stored(long sessionId, long sequence, byte[] result) {
        write(resultKey(sessionId, sequence), result);
    }

    /** Deletes the results up to a sequence number. The session must still have them. */
    void acknowledging(long sessionId, SessionState session, long upTo) {
        for (int position = 0; position < session.count() && session.sequenceAt(position) <= upTo; position++) {
            delete(resultKey(sessionId, session.sequenceAt(position)));
        }
    }

    void closed(long sessionId, SessionState session) {
        acknowledging(sessionId, session, Long.MAX_VALUE);
        used.remove(sessionId);
        delete(sessionKey(sessionId));
    }

    /** Adds the records of the table and of the used sessions, as they are at the commit with this index. */
    void finish(long index, SessionLimits initialLimits, SessionTable table) {
        int position = 0;
        for (Map.Entry<Long, SessionState> each : used.entrySet()) {
            ByteBuffer session = ByteBuffer.allocate(SESSION_BYTES)
                    .putLong(index)
                    .putInt(position++)
                    .putLong(each.getValue().lastUsedMillis())
                    .putLong(each.getValue().acknowledged());
            write(sessionKey(each.getKey()), session.array());
        }
        ByteBuffer head = ByteBuffer.allocate(TABLE_BYTES).put(table.version()).putLong(index);
        LimitsCodec.put(initialLimits, head);
        LimitsCodec.put(table.limits(), head);
        write(TABLE_KEY, head.putLong(table.logTimeMillis()).array());
    }

    private void write(String key, byte[] value) {
        deleted.remove(key);
        written.put(key, value);
    }

    private void delete(String key) {
        written.remove(key);
        deleted.add(key);
    }

    private static String sessionKey(long sessionId) {
        return "s-" + Long.toHexString(sessionId);
    }

    private static String resultKey(long sessionId, long sequence) {
        return "r-" + Long.toHexString(sessionId) + "-" + Long.toHexString(sequence);
    }
}
