package io.jangada.kv.mvcc;

import io.jangada.kv.auth.AuthState;
import io.jangada.kv.encoding.AuthRecords;
import io.jangada.kv.index.Index;
import java.util.Map;
import java.util.TreeMap;

/**
 * The shares of a heap for the index: the keys with their versions, the leases, alarms, users and roles.
 *
 * @param heapBytes the maximum size of the heap
 */
public record IndexMemory(long heapBytes) {
    /** The memory of a lease or an alarm. */
    public static final long ENTRY_BYTES = 192;

    /** The heap of an empty server. */
    private static final long BASE_BYTES = 16 << 20;

    private static final long MAX_LAUNCHER_HEAP_MIB = 30 << 10;

    public static IndexMemory ofThisProcess() {
        return new IndexMemory(Runtime.getRuntime().maxMemory());
    }

    /** Returns the heap above that of an empty server, which the index and the clients share. */
    public long sharedBytes() {
        return Math.max(0, heapBytes - BASE_BYTES);
    }

    /** Returns the size from which on a server rejects additions. The rest is for clients and the log. */
    public long limitBytes() {
        return sharedBytes() / 20 * 9;
    }

    /** Returns the size above which a store refuses to work. It has room for the additions that were in progress. */
    public long ceilingBytes() {
        return heapBytes / 20 * 11;
    }

    /** Returns the memory of a server in MiB with which an index of this size can grow by a quarter. */
    public static long serverMebibytesFor(long indexBytes) {
        // The inverse of limitBytes, and of the division in the launcher.
        long heap = (indexBytes / 4 * 5 / 9 * 20 + BASE_BYTES) >> 20;
        return 128 + 128 * (heap / 64 + 1);
    }

    /** Returns the setting with which an index of this size can grow by a quarter. */
    public static String settingFor(long indexBytes) {
        long server = serverMebibytesFor(indexBytes);
        long heap = (server - 128) / 2;
        return "JANGADA_MEMORY=" + server + "m (" + (heap > MAX_LAUNCHER_HEAP_MIB ? "and" : "or, if you set the heap,")
                + " -Xmx" + heap + "m)";
    }

    /** Returns the memory of a key of this length with one version. */
    public static long ofKey(int length) {
        return Index.VERSION_BYTES + Index.bytesOfKey(length);
    }

    /** Returns the memory of the leases, alarms, users and roles. */
    public static long ofTables(long leasesAndAlarms, AuthState auth) {
        return ENTRY_BYTES * leasesAndAlarms + auth.heapBytes();
    }

    /** Returns what a record of a stream adds to the index of a store with this compact revision. */
    public static long ofRecord(byte[] key, byte[] value, long compactRevision) {
        return switch (key[0]) {
            case RecordKeys.CURRENT -> ofKey(key.length - 1);
            case RecordKeys.HISTORY ->
                StateRecords.isNeeded(Version.mod(value), RecordKeys.revisionOfHistory(key), compactRevision)
                        ? Index.VERSION_BYTES
                        : 0;
            case RecordKeys.EVENT ->
                (value[0] & StateRecords.DELETION) != 0 && RecordKeys.revisionOf(key) >= compactRevision
                        ? Index.bytesOfKey(value.length - 1)
                        : 0;
            case RecordKeys.LEASE, RecordKeys.ALARM -> ENTRY_BYTES;
            case RecordKeys.USER, RecordKeys.ROLE -> ofAuthRecord(key, value);
            default -> 0;
        };
    }

    private static long ofAuthRecord(byte[] key, byte[] value) {
        String name = RecordKeys.nameOf(key).toString();
        boolean user = key[0] == RecordKeys.USER;
        return new AuthState(
                        AuthState.EMPTY.settings(),
                        new TreeMap<>(user ? Map.of(name, AuthRecords.user(name, value)) : Map.of()),
                        new TreeMap<>(user ? Map.of() : Map.of(name, AuthRecords.role(name, value))),
                        new TreeMap<>())
                .heapBytes();
    }
}
