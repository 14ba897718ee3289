package io.jangada.session;

import io.jangada.api.internal.NoSessionException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads a {@link SessionTable} from the {@link SessionRecords} in a storage, and checks that they fit together. */
final class SessionRecordsReader {
    private static final String NUMBER = "([1-7][0-9a-f]{15}|[1-9a-f][0-9a-f]{0,14})";
    private static final Pattern SESSION_KEY = Pattern.compile("s-" + NUMBER);
    private static final Pattern RESULT_KEY = Pattern.compile("r-" + NUMBER + "-" + NUMBER);

    private final List<Stored> sessions = new ArrayList<>();
    private final Map<Long, SortedMap<Long, byte[]>> results = new HashMap<>();

    private record Stored(long sessionId, long index, int position, long lastUsedMillis, long acknowledged) {}

    private SessionRecordsReader() {}

    /** Returns the table of a storage whose last commit has this index. */
    static SessionTable read(Map<String, byte[]> records, long lastApplied, SessionLimits initialLimits)
            throws SessionFormatException {
        if (records.isEmpty() && lastApplied == 0) {
            return new SessionTable(initialLimits, 0);
        }
        SessionTable table = emptyTable(records, lastApplied, initialLimits);
        SessionRecordsReader reader = new SessionRecordsReader();
        for (Map.Entry<String, byte[]> record : records.entrySet()) {
            reader.add(record.getKey(), record.getValue());
        }
        reader.fill(table);
        return table;
    }

    private static SessionTable emptyTable(Map<String, byte[]> records, long lastApplied, SessionLimits initialLimits)
            throws SessionFormatException {
        byte[] bytes = records.get(SessionRecords.TABLE_KEY);
        if (bytes == null) {
            throw noTable(lastApplied);
        }
        if (bytes.length > 0 && (bytes[0] < SessionTable.FIRST_VERSION || bytes[0] > SessionTable.ORDERED_VERSION)) {
            throw new SessionFormatException("The stored session table has version " + bytes[0]
                    + ", but this program knows only versions up to " + SessionTable.ORDERED_VERSION
                    + ". Update the program");
        }
        ByteBuffer head = value(SessionRecords.TABLE_KEY, bytes, SessionRecords.TABLE_BYTES)
                .position(1);
        long index = head.getLong();
        if (index != lastApplied) {
            // An earlier attempt to add sessions leaves a table that no command has used.
            boolean unused = records.size() == 1 && index < lastApplied && head.getLong(bytes.length - Long.BYTES) == 0;
            throw unused
                    ? noTable(lastApplied)
                    : inconsistent("is at index " + index + ", but the data at index " + lastApplied);
        }
        SessionSnapshotReader.requireSameStart(LimitsCodec.get(head), initialLimits);
        SessionTable table = new SessionTable(LimitsCodec.get(head), head.getLong());
        table.keepsOrder = bytes[0] == SessionTable.ORDERED_VERSION;
        if (table.logTimeMillis() < 0 || table.logTimeMillis() > SessionCommand.MAX_NOW_MILLIS) {
            throw inconsistent("has the log time " + table.logTimeMillis());
        }
        return table;
    }

    private void add(String key, byte[] bytes) throws SessionFormatException {
        Matcher session = SESSION_KEY.matcher(key);
        Matcher result = RESULT_KEY.matcher(key);
        if (session.matches()) {
            ByteBuffer in = value(key, bytes, SessionRecords.SESSION_BYTES);
            sessions.add(new Stored(number(session, 1), in.getLong(), in.getInt(), in.getLong(), in.getLong()));
        } else if (result.matches()) {
            results.computeIfAbsent(number(result, 1), id -> new TreeMap<>()).put(number(result, 2), bytes);
        } else if (!key.equals(SessionRecords.TABLE_KEY)) {
            throw inconsistent("has the unknown key \"" + key + "\"");
        }
    }

    private void fill(SessionTable table) throws SessionFormatException {
        sessions.sort(Comparator.comparingLong(Stored::index).thenComparingInt(Stored::position));
        long previousUse = 0;
        for (Stored stored : sessions) {
            SortedMap<Long, byte[]> own = results.remove(stored.sessionId);
            if (stored.lastUsedMillis < previousUse
                    || stored.lastUsedMillis > table.logTimeMillis()
                    || stored.acknowledged < 0) {
                throw inconsistent("has the invalid session " + stored);
            }
            previousUse = stored.lastUsedMillis;
            SessionState session = new SessionState(stored.lastUsedMillis, stored.acknowledged);
            if (own != null) {
                if (own.firstKey() <= stored.acknowledged) {
                    throw inconsistent("has an acknowledged result of session " + stored.sessionId);
                }
                own.forEach(session::store);
            }
            table.add(stored.sessionId, session);
        }
        if (!results.isEmpty()) {
            throw inconsistent("has results without their session");
        }
    }

    private static long number(Matcher key, int group) {
        return Long.parseLong(key.group(group), 16);
    }

    private static ByteBuffer value(String key, byte[] bytes, int length) throws SessionFormatException {
        if (bytes.length != length) {
            throw inconsistent("has " + bytes.length + " bytes instead of " + length + " in the record " + key);
        }
        return ByteBuffer.wrap(bytes);
    }

    private static SessionFormatException inconsistent(String problem) {
        return new SessionFormatException("The stored session table " + problem + ". Either the storage is damaged, or"
                + " commit() or restore() does not store all changes atomically. Correct that, and delete the storage"
                + " of this state machine: the node then rebuilds it from its snapshot and log");
    }

    private static SessionFormatException noTable(long lastApplied) {
        return new SessionFormatException("The storage has data up to index " + lastApplied + ", but no session"
                + " table. Either commit() does not store the records, or the data is from before the sessions. "
                + NoSessionException.MIGRATION);
    }
}
