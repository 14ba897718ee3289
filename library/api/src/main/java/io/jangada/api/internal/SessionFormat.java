package io.jangada.api.internal;

import io.jangada.core.model.Entry;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The parser of session commands, for the sessions and the node. {@code SessionCommand} describes the bytes. */
public final class SessionFormat {
    /** The first bytes of a snapshot with a session table. */
    public static final int TABLE_MAGIC = 0x4A534553;

    /** The version of the encoding, and the first byte of every command. */
    public static final byte VERSION = 1;

    /**
     * The clock value with which a client reports that an earlier copy of a command may have run. The node replaces
     * each value, so all releases accept it.
     */
    public static final long CLOCK_OF_REPETITION = 0;

    public static final int CLOCK_OFFSET = 2;
    public static final long MAX_NOW_MILLIS = 253_402_300_799_999L;
    public static final int EXECUTE_HEADER_BYTES = 38;

    private static final ThreadLocal<byte @Nullable []> PROPOSED = new ThreadLocal<>();

    /** The kinds of commands, in the order of their codes. */
    public enum Kind {
        OPEN(1, 10),
        EXECUTE(2, EXECUTE_HEADER_BYTES),
        KEEP_ALIVE(3, 26),
        CLOSE(4, 18),
        SET_LIMITS(5, 34);

        private static final Kind[] ALL = values();

        private final byte code;
        private final int minBytes;

        Kind(int code, int minBytes) {
            this.code = (byte) code;
            this.minBytes = minBytes;
        }

        public byte code() {
            return code;
        }

        /** Returns the length of the command in bytes; for {@link #EXECUTE}, without the payload. */
        public int minBytes() {
            return minBytes;
        }
    }

    /** The fields before the payload or the limits. Those that the kind lacks are 0. */
    public record Header(Kind kind, long nowMillis, long sessionId, long sequence, long acknowledged) {}

    private SessionFormat() {}

    /**
     * Reads the header of a command, and checks all its fields, because clients can propose any bytes.
     *
     * @param bytes the whole command, at position 0. Afterwards, the payload or the limits remain
     * @throws IllegalArgumentException if the bytes are no session command
     */
    public static Header read(ByteBuffer bytes) {
        Kind kind = readKind(bytes);
        long nowMillis = between("clock", bytes.getLong(), 0, MAX_NOW_MILLIS);
        if (kind == Kind.OPEN || kind == Kind.SET_LIMITS) {
            return new Header(kind, nowMillis, 0, 0, 0);
        }
        long sessionId = between("session id", bytes.getLong(), 1, Long.MAX_VALUE);
        if (kind != Kind.EXECUTE) {
            long acknowledged = kind == Kind.CLOSE ? 0 : between("acknowledged", bytes.getLong(), 0, Long.MAX_VALUE);
            return new Header(kind, nowMillis, sessionId, 0, acknowledged);
        }
        long sequence = between("sequence", bytes.getLong(), 1, Long.MAX_VALUE);
        long acknowledged = between("acknowledged", bytes.getLong(), 0, sequence - 1);
        int length = bytes.getInt();
        if (length != bytes.remaining()) {
            throw invalid("a payload length of " + length + " bytes, but " + bytes.remaining() + " bytes remain");
        }
        return new Header(kind, nowMillis, sessionId, sequence, acknowledged);
    }

    private static Kind readKind(ByteBuffer bytes) {
        int length = bytes.remaining();
        if (length < Kind.OPEN.minBytes) {
            throw invalid(length + " bytes; it must have at least " + Kind.OPEN.minBytes);
        }
        byte version = bytes.get();
        if (version != VERSION) {
            throw invalid("version " + version + ", but this program knows only version " + VERSION
                    + ". Send commands through a Session, or encode them with SessionCommand");
        }
        byte code = bytes.get();
        if (code < 1 || code > Kind.ALL.length) {
            throw invalid("kind " + code + "; this version knows only 1 to " + Kind.ALL.length);
        }
        Kind kind = Kind.ALL[code - 1];
        if (kind == Kind.EXECUTE ? length < kind.minBytes : length != kind.minBytes) {
            throw new IllegalArgumentException("The session command " + kind + " has " + length
                    + " bytes; it must have " + (kind == Kind.EXECUTE ? "at least " : "") + kind.minBytes);
        }
        return kind;
    }

    private static long between(String name, long value, long least, long most) {
        if (value < least || value > most) {
            throw invalid(name + " " + value + "; it must be " + least + " to " + most);
        }
        return value;
    }

    private static IllegalArgumentException invalid(String what) {
        return new IllegalArgumentException("The session command has " + what);
    }

    private static @Nullable Header headerOf(byte[] command) {
        try {
            return read(ByteBuffer.wrap(command));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Returns whether an entry is a command that a session of an earlier entry can execute. */
    public static boolean isExecute(Entry entry) {
        return isExecute(entry.payload(), entry.index());
    }

    /** Returns whether a session can execute this command at this index. */
    public static boolean isExecute(byte[] command, long index) {
        int payloadBytes = command.length - EXECUTE_HEADER_BYTES;
        // A node without sessions asks this for each command, which must not cost an exception.
        if (payloadBytes < 0
                || command[0] != VERSION
                || command[1] != Kind.EXECUTE.code
                || ByteBuffer.wrap(command).getInt(EXECUTE_HEADER_BYTES - Integer.BYTES) != payloadBytes) {
            return false;
        }
        Header header = headerOf(command);
        return header != null && header.sessionId < index;
    }

    /**
     * Runs the proposal of a session command, and identifies it to the node. A wrapper of the state machine can hide
     * the sessions until their first command is applied, and the bytes alone could be a command of the user.
     */
    public static <T> T proposing(byte[] command, Supplier<T> proposal) {
        PROPOSED.set(command);
        try {
            return proposal.get();
        } finally {
            PROPOSED.set(null);
        }
    }

    /** Returns whether the calling thread is in {@link #proposing} for this array. */
    public static boolean isProposing(byte[] command) {
        return command.length >= Kind.OPEN.minBytes && command[0] == VERSION && PROPOSED.get() == command;
    }

    /** Replaces the clock value of a session command. Leaves the own commands of a wrapper unchanged. */
    public static void stamp(byte[] command, long epochMillis) {
        if (command.length >= Kind.OPEN.minBytes && command[0] == VERSION && headerOf(command) != null) {
            ByteBuffer.wrap(command).putLong(CLOCK_OFFSET, Math.min(epochMillis, MAX_NOW_MILLIS));
        }
    }
}
