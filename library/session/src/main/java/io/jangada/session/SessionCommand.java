package io.jangada.session;

import io.jangada.api.internal.SessionFormat;
import io.jangada.api.internal.SessionFormat.Kind;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A command for a {@link SessionStateMachine}, with its encoding. {@link Session} creates these commands. Use this
 * class only to write a client of your own.
 *
 * <pre>
 *   offset  size  field
 *        0     1  version, 1
 *        1     1  kind: 1 open, 2 execute, 3 keep alive, 4 close, 5 set limits
 *        2     8  the client's clock in milliseconds since 1970, 0 to {@link #MAX_NOW_MILLIS}; 0 in a repetition
 *                 of a command that may have run
 *   execute:
 *       10     8  session id, at least 1
 *       18     8  sequence, at least 1
 *       26     8  acknowledged, at least 0 and below sequence
 *       34     4  n, length of the payload in bytes
 *       38     n  payload, the command of the wrapped state machine
 *   keep alive:
 *       10     8  session id, at least 1
 *       18     8  acknowledged, at least 0
 *   close:
 *       10     8  session id, at least 1
 *   set limits:
 *       10    24  {@link SessionLimits}: 8 timeToLiveMillis, 4 maxSessions, 4 maxResultsPerSession, 8 maxResultBytes
 * </pre>
 *
 * All numbers are big endian, and no bytes may follow. The encoding has no checksum, because the log has one. All
 * methods are thread-safe.
 */
public sealed interface SessionCommand {
    /**
     * The largest valid clock value: the last millisecond of the year 9999. A larger one would expire all sessions,
     * also in the future, because log time never decreases.
     */
    long MAX_NOW_MILLIS = SessionFormat.MAX_NOW_MILLIS;

    /** The number of bytes before the payload of {@link Execute}. */
    int EXECUTE_HEADER_BYTES = SessionFormat.EXECUTE_HEADER_BYTES;

    /**
     * The lowest sequence number that asks for order, 2<sup>62</sup>. The group executes such a command only if the one
     * with the previous number was executed or is acknowledged.
     */
    long FIRST_ORDERED_SEQUENCE = 1L << 62;

    /** Returns the client's clock when it sent the command, in milliseconds since 1970. */
    long nowMillis();

    /** Opens a session. The reply is {@link SessionReply.Opened}. */
    record Open(long nowMillis) implements SessionCommand {}

    /** Executes a command of the wrapped state machine once. */
    final class Execute implements SessionCommand {
        private final long nowMillis;
        private final long sessionId;
        private final long sequence;
        private final long acknowledged;
        private final byte[] payload;

        /** Creates a command without checking its ranges; {@link SessionCommand#of} lists them. */
        Execute(long nowMillis, long sessionId, long sequence, long acknowledged, byte[] payload) {
            this.nowMillis = nowMillis;
            this.sessionId = sessionId;
            this.sequence = sequence;
            this.acknowledged = acknowledged;
            this.payload = payload;
        }

        @Override
        public long nowMillis() {
            return nowMillis;
        }

        public long sessionId() {
            return sessionId;
        }

        /** Returns the number of the command in its session. A repeated command has the same number. */
        public long sequence() {
            return sequence;
        }

        /** Returns the sequence number up to which the client needs no results. */
        public long acknowledged() {
            return acknowledged;
        }

        /** Returns the command for the wrapped state machine. Do not modify the array. */
        public byte[] payload() {
            return payload;
        }

        @Override
        public String toString() {
            return "Execute[nowMillis=" + nowMillis + ", sessionId=" + sessionId + ", sequence=" + sequence
                    + ", acknowledged=" + acknowledged + ", " + payload.length + " B]";
        }
    }

    /** Restarts the time to live of a session, and acknowledges results up to a sequence number. */
    record KeepAlive(long nowMillis, long sessionId, long acknowledged) implements SessionCommand {}

    /** Closes a session. */
    record Close(long nowMillis, long sessionId) implements SessionCommand {}

    /** Changes the limits of the group. */
    record SetLimits(long nowMillis, SessionLimits limits) implements SessionCommand {}

    /**
     * Returns the bytes of {@link Open}.
     *
     * @throws IllegalArgumentException if the clock value is out of range
     */
    static byte[] open(long nowMillis) {
        byte[] bytes = new byte[Kind.OPEN.minBytes()];
        begin(bytes, Kind.OPEN, nowMillis);
        return bytes;
    }

    /**
     * Returns the bytes of {@link Execute}.
     *
     * @throws IllegalArgumentException if a number is out of range
     */
    static byte[] of(long sessionId, long sequence, long acknowledged, long nowMillis, byte[] payload) {
        requireAtLeast("sequence", sequence, 1);
        requireAcknowledged(acknowledged, sequence);
        byte[] bytes = new byte[Math.addExact(EXECUTE_HEADER_BYTES, payload.length)];
        begin(bytes, Kind.EXECUTE, nowMillis)
                .putLong(requireSession(sessionId))
                .putLong(sequence)
                .putLong(acknowledged)
                .putInt(payload.length)
                .put(payload);
        return bytes;
    }

    /**
     * Returns the bytes of {@link KeepAlive}.
     *
     * @throws IllegalArgumentException if a number is out of range
     */
    static byte[] keepAlive(long sessionId, long acknowledged, long nowMillis) {
        byte[] bytes = new byte[Kind.KEEP_ALIVE.minBytes()];
        begin(bytes, Kind.KEEP_ALIVE, nowMillis)
                .putLong(requireSession(sessionId))
                .putLong(requireAtLeast("acknowledged", acknowledged, 0));
        return bytes;
    }

    /**
     * Returns the bytes of {@link Close}.
     *
     * @throws IllegalArgumentException if a number is out of range
     */
    static byte[] close(long sessionId, long nowMillis) {
        byte[] bytes = new byte[Kind.CLOSE.minBytes()];
        begin(bytes, Kind.CLOSE, nowMillis).putLong(requireSession(sessionId));
        return bytes;
    }

    /** Returns the bytes of {@link SetLimits}. Propose them to a node; no session is needed. */
    static byte[] setLimits(SessionLimits limits, long nowMillis) {
        byte[] bytes = new byte[Kind.SET_LIMITS.minBytes()];
        LimitsCodec.put(limits, begin(bytes, Kind.SET_LIMITS, nowMillis));
        return bytes;
    }

    /**
     * Returns the command in these bytes.
     *
     * @throws SessionFormatException if the bytes are not a valid command. The message gives the reason and is the same
     *     on all nodes
     */
    static SessionCommand decode(byte[] command) throws SessionFormatException {
        ByteBuffer bytes = ByteBuffer.wrap(command);
        SessionFormat.Header header;
        try {
            header = SessionFormat.read(bytes);
        } catch (IllegalArgumentException e) {
            throw new SessionFormatException(String.valueOf(e.getMessage()));
        }
        long nowMillis = header.nowMillis();
        return switch (header.kind()) {
            case OPEN -> new Open(nowMillis);
            case EXECUTE -> {
                byte[] payload = Arrays.copyOfRange(command, EXECUTE_HEADER_BYTES, command.length);
                yield new Execute(nowMillis, header.sessionId(), header.sequence(), header.acknowledged(), payload);
            }
            case KEEP_ALIVE -> new KeepAlive(nowMillis, header.sessionId(), header.acknowledged());
            case CLOSE -> new Close(nowMillis, header.sessionId());
            case SET_LIMITS -> new SetLimits(nowMillis, LimitsCodec.get(bytes));
        };
    }

    /**
     * Replaces the clock value in the bytes of a valid command. A node replaces that value by the time of its group, so
     * a server need not call this.
     *
     * @throws IllegalArgumentException if the clock value is out of range
     */
    static void setClock(byte[] command, long nowMillis) {
        ByteBuffer.wrap(command).putLong(SessionFormat.CLOCK_OFFSET, requireClock(nowMillis));
    }

    private static long requireClock(long nowMillis) {
        if (nowMillis < 0 || nowMillis > MAX_NOW_MILLIS) {
            throw new IllegalArgumentException(
                    "The clock value is " + nowMillis + " ms since 1970; it must be 0 to " + MAX_NOW_MILLIS);
        }
        return nowMillis;
    }

    private static ByteBuffer begin(byte[] bytes, Kind kind, long nowMillis) {
        return ByteBuffer.wrap(bytes)
                .put(SessionFormat.VERSION)
                .put(kind.code())
                .putLong(requireClock(nowMillis));
    }

    private static long requireSession(long sessionId) {
        return requireAtLeast("session id", sessionId, 1);
    }

    private static long requireAtLeast(String name, long value, long least) {
        if (value < least) {
            throw new IllegalArgumentException(name + " is " + value + "; it must be at least " + least);
        }
        return value;
    }

    private static void requireAcknowledged(long acknowledged, long sequence) {
        if (acknowledged < 0 || acknowledged >= sequence) {
            throw new IllegalArgumentException(
                    "acknowledged is " + acknowledged + "; it must be at least 0 and below the sequence, " + sequence);
        }
    }
}
