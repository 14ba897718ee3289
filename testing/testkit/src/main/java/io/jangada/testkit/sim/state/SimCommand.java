package io.jangada.testkit.sim.state;

import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * A command of the simulated clients. It has a unique serial number and a body, which is padding unless its kind says
 * otherwise. The first byte is always 0, so that other state machines can mark their own commands.
 *
 * @param key the kind, times 256, plus the number of a register or a timer
 */
public record SimCommand(int key, long serial, int ballastBytes) {
    /** The kinds of commands. */
    public enum Kind {
        /** Sets a register to the serial number. */
        PUT,
        /** Changes no register, so it needs no place in the history, whose check is slow for concurrent writes. */
        NOTE,
        /** Sets a timer to the time in the body, or cancels it if the body is empty. */
        TIMER,
        /** Passes the body to the session table. */
        SESSION,
        /** As {@link #NOTE}, but without a serial number, so that all such commands are equal. */
        EQUAL
    }

    private static final int HEAD_BYTES = 12;
    private static final List<Kind> KINDS = List.of(Kind.values());

    /** Returns the bytes of a command with this body. */
    public static byte[] encode(Kind kind, int number, long serial, byte[] body) {
        byte[] bytes = new SimCommand((KINDS.indexOf(kind) << 8) | number, serial, body.length).encode();
        System.arraycopy(body, 0, bytes, HEAD_BYTES, body.length);
        return bytes;
    }

    public byte[] encode() {
        return ByteBuffer.allocate(HEAD_BYTES + ballastBytes)
                .putInt(key)
                .putLong(serial)
                .array();
    }

    public static SimCommand decode(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return new SimCommand(buffer.getInt(), buffer.getLong(), bytes.length - HEAD_BYTES);
    }

    public static byte[] bodyOf(byte[] bytes) {
        return Arrays.copyOfRange(bytes, HEAD_BYTES, bytes.length);
    }

    public Kind kind() {
        return KINDS.get(key >> 8);
    }

    public static String keyName(int key) {
        return "k" + key;
    }

    public static String valueName(long serial) {
        return "v" + serial;
    }

    /** Returns the serial number in an entry; 0 if it has no such command. */
    public static long serialOf(Entry entry) {
        return entry.type() == EntryType.COMMAND ? serialOf(entry.payload()) : 0;
    }

    /** Returns the serial number of a command, or 0 if it has another format. */
    public static long serialOf(byte[] bytes) {
        return bytes.length >= HEAD_BYTES && bytes[0] == 0 ? decode(bytes).serial() : 0;
    }
}
