package io.jangada.kv.mvcc;

import io.jangada.kv.model.Bytes;
import java.util.Arrays;

/**
 * The keys of the records in the engine (see the table in docs/internals/formats/store.md).
 *
 * <ul>
 *   <li>{@code 00} the format; {@code 01} applied index, revision and so on; {@code 02} the applied index for which the
 *       term in {@code 01} is exact; {@code 03} the {@link HistoryLayout};
 *   <li>{@code 10 key} the current version of a key;
 *   <li>{@code 20 escaped-key revision sub} the version that the change {@code (revision, sub)} replaced or deleted;
 *   <li>{@code 21 period 20 escaped-key revision sub} the same in a period of revisions;
 *   <li>{@code 30 revision sub} the change itself: its type and its key;
 *   <li>{@code 40 id} a lease; {@code 41 id key} a key that is attached to it;
 *   <li>{@code 42 type member} an alarm;
 *   <li>{@code 43} the settings of authentication; {@code 44 name} a user; {@code 45 name} a role;
 *   <li>{@code 46} the key for tokens; {@code 47 id} a token whose validity was extended.
 * </ul>
 *
 * <p>A user key inside a longer key is escaped so that the order is kept: 00 becomes 00 FF, and 00 01 marks the end.
 */
final class RecordKeys {
    static final byte[] FORMAT = {0x00};
    static final byte[] META = {0x01};
    static final byte[] EXACT_TERM = {0x02};
    static final byte[] HISTORY_LAYOUT = {0x03};

    static final byte CURRENT = 0x10;
    static final byte HISTORY = 0x20;
    private static final byte PERIOD = 0x21;
    static final byte EVENT = 0x30;
    static final byte LEASE = 0x40;
    private static final byte LEASED_KEY = 0x41;
    private static final byte ALARM = 0x42;
    static final byte SETTINGS = 0x43;
    static final byte[] AUTH = {SETTINGS};
    static final byte USER = 0x44;
    static final byte ROLE = 0x45;
    static final byte[] TOKEN_KEY = {0x46};
    static final byte TOKEN = 0x47;
    private static final int POSITION_BYTES = 12;
    private static final int PERIOD_BYTES = 9;

    private RecordKeys() {}

    static byte[] current(Bytes key) {
        byte[] raw = key.array();
        byte[] out = new byte[1 + raw.length];
        out[0] = CURRENT;
        System.arraycopy(raw, 0, out, 1, raw.length);
        return out;
    }

    static byte[] currentBegin() {
        return new byte[] {CURRENT};
    }

    /** Returns the first key after all current versions. */
    static byte[] currentEnd() {
        return new byte[] {CURRENT + 1};
    }

    /** Returns whether this record is part of the state of the key-value store, and not about its storage. */
    static boolean isData(byte[] recordKey) {
        byte type = recordKey[0];
        return type == CURRENT || type == HISTORY || type == EVENT || (type >= LEASE && type <= TOKEN);
    }

    /** Returns whether the key of a {@linkplain #isData data record} has all the fields of its type. */
    static boolean isWellFormed(byte[] recordKey) {
        return switch (recordKey[0]) {
            case HISTORY -> recordKey.length >= 3 + POSITION_BYTES && hasEscapedKey(recordKey);
            case EVENT -> recordKey.length == 1 + POSITION_BYTES;
            case LEASE -> recordKey.length == 9;
            case LEASED_KEY -> recordKey.length >= 9;
            case ALARM -> recordKey.length == 10;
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

    /** Returns whether this record is a version of a key, an event, or the connection of a key with its lease. */
    static boolean isOfKey(byte[] recordKey) {
        return switch (recordKey[0]) {
            case CURRENT, HISTORY, PERIOD, EVENT, LEASED_KEY -> true;
            default -> false;
        };
    }

    /** Returns whether replaced versions or events can be between these record keys, both inclusive. */
    static boolean touchesHistory(byte[] from, byte[] to) {
        return from[0] <= EVENT && to[0] >= HISTORY;
    }

    /** Returns whether this record is the current version of a key. */
    static boolean isCurrent(byte[] recordKey) {
        return recordKey[0] == CURRENT;
    }

    static Bytes keyOfCurrent(byte[] recordKey) {
        return Bytes.wrap(Arrays.copyOfRange(recordKey, 1, recordKey.length));
    }

    static byte[] history(Bytes key, long revision, int sub) {
        byte[] out = historyStart(key, POSITION_BYTES);
        putPosition(out, out.length - POSITION_BYTES, revision, sub);
        return out;
    }

    /** Returns the lower bound for replaced versions of this key and of all keys after it. */
    static byte[] historyStart(Bytes key) {
        return historyStart(key, 0);
    }

    static byte[] historyBegin() {
        return new byte[] {HISTORY};
    }

    static byte[] historyEnd() {
        return new byte[] {HISTORY + 1};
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

    static byte[] withPeriod(long period, byte[] recordKey) {
        byte[] out = new byte[PERIOD_BYTES + recordKey.length];
        out[0] = PERIOD;
        putLong(out, 1, period);
        System.arraycopy(recordKey, 0, out, PERIOD_BYTES, recordKey.length);
        return out;
    }

    static byte[] withoutPeriod(byte[] recordKey) {
        return Arrays.copyOfRange(recordKey, PERIOD_BYTES, recordKey.length);
    }

    static Bytes keyOfHistory(byte[] recordKey) {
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

    static long revisionOfHistory(byte[] recordKey) {
        return getLong(recordKey, recordKey.length - POSITION_BYTES);
    }

    static int subOfHistory(byte[] recordKey) {
        return getInt(recordKey, recordKey.length - Integer.BYTES);
    }

    static byte[] event(long revision, int sub) {
        byte[] out = new byte[1 + POSITION_BYTES];
        out[0] = EVENT;
        putPosition(out, 1, revision, sub);
        return out;
    }

    static byte[] eventEnd() {
        return new byte[] {EVENT + 1};
    }

    static long revisionOfEvent(byte[] recordKey) {
        return getLong(recordKey, 1);
    }

    static int subOfEvent(byte[] recordKey) {
        return getInt(recordKey, 9);
    }

    static byte[] lease(long id) {
        byte[] out = new byte[9];
        out[0] = LEASE;
        putLong(out, 1, id);
        return out;
    }

    static long idOfLease(byte[] recordKey) {
        return getLong(recordKey, 1);
    }

    static byte[] leaseBegin() {
        return new byte[] {LEASE};
    }

    static byte[] leaseEnd() {
        return new byte[] {LEASE + 1};
    }

    /** Returns the first key after all leases and all keys that are attached to them. */
    static byte[] leasedKeyEnd() {
        return new byte[] {LEASED_KEY + 1};
    }

    static byte[] alarm(int type, long member) {
        byte[] out = new byte[10];
        out[0] = ALARM;
        out[1] = (byte) type;
        putLong(out, 2, member);
        return out;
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
    static byte[] named(byte type, Bytes name) {
        byte[] out = new byte[1 + name.length()];
        out[0] = type;
        System.arraycopy(name.array(), 0, out, 1, name.length());
        return out;
    }

    static Bytes nameOf(byte[] recordKey) {
        return Bytes.wrap(Arrays.copyOfRange(recordKey, 1, recordKey.length));
    }

    /** Returns the first key after all records of a store. */
    static byte[] storeEnd() {
        return new byte[] {TOKEN + 1};
    }

    static byte[] leasedKey(long id, Bytes key) {
        byte[] raw = key.array();
        byte[] out = new byte[9 + raw.length];
        out[0] = LEASED_KEY;
        putLong(out, 1, id);
        System.arraycopy(raw, 0, out, 9, raw.length);
        return out;
    }

    static Bytes keyOfLeasedKey(byte[] recordKey) {
        return Bytes.wrap(Arrays.copyOfRange(recordKey, 9, recordKey.length));
    }

    private static void putPosition(byte[] out, int at, long revision, int sub) {
        putLong(out, at, revision);
        putInt(out, at + 8, sub);
    }

    static void putLong(byte[] out, int at, long number) {
        putInt(out, at, (int) (number >>> 32));
        putInt(out, at + 4, (int) number);
    }

    static void putInt(byte[] out, int at, int number) {
        out[at] = (byte) (number >>> 24);
        out[at + 1] = (byte) (number >>> 16);
        out[at + 2] = (byte) (number >>> 8);
        out[at + 3] = (byte) number;
    }

    static long getLong(byte[] in, int at) {
        return ((long) getInt(in, at) << 32) | (getInt(in, at + 4) & 0xFFFF_FFFFL);
    }

    static int getInt(byte[] in, int at) {
        return (in[at] & 0xFF) << 24 | (in[at + 1] & 0xFF) << 16 | (in[at + 2] & 0xFF) << 8 | (in[at + 3] & 0xFF);
    }
}
