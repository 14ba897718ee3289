package io.jangada.kv.mvcc;

import io.jangada.kv.model.Bytes;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * The keys of the records in the engine and in a stream (see the tables in docs/internals/formats/store.md).
 *
 * <ul>
 *   <li>Only in the engine: {@code 00} to {@code 05} describe the store; {@code 50 revision sub} is a row, and
 *       {@code 51 revision slot} its value.
 *   <li>Only in a stream: {@code 10 key} is the current version of a key; {@code 20 escaped-key revision sub} the
 *       version that an event replaced; {@code 30 revision sub} the event; {@code 41 id key} a key of a lease.
 *   <li>In both: {@code 40 id} is a lease; {@code 42 type member} an alarm; {@code 43} to {@code 48} are the settings
 *       of authentication, users, roles, the key for tokens, tokens whose validity was extended, and logouts.
 *       {@code 49} has the facts for restores.
 * </ul>
 *
 * <p>A user key inside a longer key is escaped so that the order is kept: 00 becomes 00 FF, and 00 01 marks the end.
 */
public final class RecordKeys {
    static final byte[] FORMAT = {0x00};
    static final byte[] META = {0x01};
    static final byte[] EXACT_TERM = {0x02};
    static final byte[] STREAM_VERSION = {0x04};
    // Stores of releases up to 0.7.0 can have the key 05, which is unused.

    public static final byte CURRENT = 0x10;
    public static final byte HISTORY = 0x20;
    private static final byte PERIOD = 0x21;
    public static final byte EVENT = 0x30;
    public static final byte LEASE = 0x40;
    static final byte LEASED_KEY = 0x41;
    public static final byte ALARM = 0x42;
    public static final byte SETTINGS = 0x43;
    static final byte[] AUTH = {SETTINGS};
    public static final byte USER = 0x44;
    public static final byte ROLE = 0x45;
    static final byte[] TOKEN_KEY = {0x46};
    static final byte TOKEN = 0x47;
    static final byte ENDED_TOKEN = 0x48;
    public static final byte RESTORE = 0x49;
    private static final byte ROW = 0x50;
    private static final byte VALUE = 0x51;
    private static final int POSITION_BYTES = 12;
    private static final int PERIOD_BYTES = 9;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

    private RecordKeys() {}

    public static byte[] current(Bytes key) {
        return named(CURRENT, key);
    }

    /** Returns whether this record is part of the state of the key-value store, and not about its storage. */
    static boolean isData(byte[] recordKey) {
        byte type = recordKey[0];
        return type == CURRENT || type == HISTORY || type == EVENT || (type >= LEASE && type <= RESTORE);
    }

    /** Returns whether the key of a {@linkplain #isData data record} has all the fields of its type. */
    static boolean isWellFormed(byte[] recordKey) {
        return switch (recordKey[0]) {
            case HISTORY -> recordKey.length >= 3 + POSITION_BYTES && hasEscapedKey(recordKey);
            case EVENT -> recordKey.length == 1 + POSITION_BYTES;
            case LEASE -> recordKey.length == 9;
            case LEASED_KEY -> recordKey.length >= 9;
            case ALARM -> recordKey.length == 10;
            case RESTORE -> recordKey.length == 1;
            default -> true;
        };
    }

    private static boolean hasEscapedKey(byte[] recordKey) {
        int end = recordKey.length - POSITION_BYTES - 2;
        for (int at = 1; at < end; at++) {
            if (recordKey[at] == 0 && recordKey[at + 1] != (byte) 0xFF) {
                return false;
            }
        }
        return recordKey[end] == 0 && recordKey[end + 1] == 1;
    }

    public static byte[] history(Bytes key, long revision, int sub) {
        byte[] out = historyStart(key, POSITION_BYTES);
        putPosition(out, out.length - POSITION_BYTES, revision, sub);
        return out;
    }

    private static byte[] historyStart(Bytes key, int room) {
        byte[] raw = key.array();
        int zeros = 0;
        for (byte b : raw) {
            if (b == 0) {
                zeros++;
            }
        }
        byte[] out = new byte[1 + raw.length + zeros + 2 + room];
        out[0] = HISTORY;
        int at = 1;
        for (byte b : raw) {
            out[at++] = b;
            if (b == 0) {
                out[at++] = (byte) 0xFF;
            }
        }
        out[at] = 0;
        out[at + 1] = 1;
        return out;
    }

    /** Returns the key that a record of a store with the format 1 to 4 has in a stream. */
    static byte[] withoutPeriod(byte[] recordKey) {
        return recordKey[0] == PERIOD ? Arrays.copyOfRange(recordKey, PERIOD_BYTES, recordKey.length) : recordKey;
    }

    public static Bytes keyOfHistory(byte[] recordKey) {
        int end = recordKey.length - POSITION_BYTES - 2;
        byte[] raw = new byte[end - 1];
        int length = 0;
        for (int at = 1; at < end; at++) {
            raw[length++] = recordKey[at];
            if (recordKey[at] == 0) {
                at++;
            }
        }
        return Bytes.wrap(length == raw.length ? raw : Arrays.copyOf(raw, length));
    }

    public static long revisionOfHistory(byte[] recordKey) {
        return getLong(recordKey, recordKey.length - POSITION_BYTES);
    }

    public static byte[] event(long revision, int sub) {
        return atPosition(EVENT, revision, sub);
    }

    static byte[] row(long revision, int sub) {
        return atPosition(ROW, revision, sub);
    }

    /** Returns the first key after all rows. */
    static byte[] rowEnd() {
        return new byte[] {ROW + 1};
    }

    static byte[] value(long revision, int slot) {
        return atPosition(VALUE, revision, slot);
    }

    private static byte[] atPosition(byte type, long revision, int number) {
        byte[] out = new byte[1 + POSITION_BYTES];
        out[0] = type;
        putPosition(out, 1, revision, number);
        return out;
    }

    /** Returns the revision of an event or a row. */
    public static long revisionOf(byte[] recordKey) {
        return getLong(recordKey, 1);
    }

    public static int subOf(byte[] recordKey) {
        return getInt(recordKey, 9);
    }

    public static byte[] lease(long id) {
        byte[] key = new byte[1 + Long.BYTES];
        key[0] = LEASE;
        putLong(key, 1, id);
        return key;
    }

    public static long idOfLease(byte[] recordKey) {
        return getLong(recordKey, 1);
    }

    static byte[] leaseBegin() {
        return new byte[] {LEASE};
    }

    static byte[] leaseEnd() {
        return new byte[] {LEASE + 1};
    }

    static byte[] alarm(int type, long member) {
        return ByteBuffer.allocate(10)
                .put(ALARM)
                .put((byte) type)
                .putLong(member)
                .array();
    }

    static int typeOfAlarm(byte[] recordKey) {
        return recordKey[1];
    }

    static long memberOfAlarm(byte[] recordKey) {
        return getLong(recordKey, 2);
    }

    static byte[] alarmBegin() {
        return new byte[] {ALARM};
    }

    /** Returns the first key after all alarms. */
    static byte[] alarmEnd() {
        return new byte[] {ALARM + 1};
    }

    /** Returns the key of a user, a role or a token. */
    public static byte[] named(byte type, Bytes name) {
        byte[] out = new byte[1 + name.length()];
        out[0] = type;
        System.arraycopy(name.array(), 0, out, 1, name.length());
        return out;
    }

    public static Bytes nameOf(byte[] recordKey) {
        return Bytes.wrap(Arrays.copyOfRange(recordKey, 1, recordKey.length));
    }

    /** Returns the first key after all records of a stream. */
    static byte[] storeEnd() {
        return new byte[] {RESTORE + 1};
    }

    public static byte[] leasedKey(long id, Bytes key) {
        byte[] raw = key.array();
        byte[] out = new byte[9 + raw.length];
        out[0] = LEASED_KEY;
        putLong(out, 1, id);
        System.arraycopy(raw, 0, out, 9, raw.length);
        return out;
    }

    private static void putPosition(byte[] out, int at, long revision, int sub) {
        putLong(out, at, revision);
        putInt(out, at + 8, sub);
    }

    static void putLong(byte[] out, int at, long number) {
        LONGS.set(out, at, number);
    }

    static void putInt(byte[] out, int at, int number) {
        INTS.set(out, at, number);
    }

    static long getLong(byte[] in, int at) {
        return (long) LONGS.get(in, at);
    }

    static int getInt(byte[] in, int at) {
        return (int) INTS.get(in, at);
    }
}
