package io.jangada.session;

import java.nio.ByteBuffer;

/** Decodes {@link SessionCommand}s and checks all fields, because clients can propose any bytes. */
final class SessionCommandDecoder {

    private SessionCommandDecoder() {}

    static SessionCommand decode(byte[] command) throws SessionFormatException {
        if (command.length < SessionCommandKind.OPEN.minBytes()) {
            throw new SessionFormatException("The session command has " + command.length
                    + " bytes; it must have at least " + SessionCommandKind.OPEN.minBytes());
        }
        ByteBuffer bytes = ByteBuffer.wrap(command);
        byte version = bytes.get();
        if (version != SessionCommandKind.VERSION) {
            throw new SessionFormatException("The session command has version " + version
                    + ", but this program knows only version " + SessionCommandKind.VERSION
                    + ". Send commands through a Session, or encode them with SessionCommand");
        }
        SessionCommandKind kind = SessionCommandKind.ofCode(bytes.get());
        boolean fits = kind == SessionCommandKind.EXECUTE
                ? command.length >= kind.minBytes()
                : command.length == kind.minBytes();
        if (!fits) {
            throw new SessionFormatException(
                    "The session command " + kind + " has " + command.length + " bytes; it must have "
                            + (kind == SessionCommandKind.EXECUTE ? "at least " : "") + kind.minBytes());
        }
        long nowMillis = between("clock", bytes.getLong(), 0, SessionCommand.MAX_NOW_MILLIS);
        return switch (kind) {
            case OPEN -> new SessionCommand.Open(nowMillis);
            case EXECUTE -> execute(nowMillis, bytes);
            case KEEP_ALIVE ->
                new SessionCommand.KeepAlive(
                        nowMillis, sessionId(bytes), between("acknowledged", bytes.getLong(), 0, Long.MAX_VALUE));
            case CLOSE -> new SessionCommand.Close(nowMillis, sessionId(bytes));
            case SET_LIMITS -> new SessionCommand.SetLimits(nowMillis, LimitsCodec.get(bytes));
        };
    }

    private static SessionCommand execute(long nowMillis, ByteBuffer bytes) throws SessionFormatException {
        long sessionId = sessionId(bytes);
        long sequence = between("sequence", bytes.getLong(), 1, Long.MAX_VALUE);
        long acknowledged = between("acknowledged", bytes.getLong(), 0, sequence - 1);
        int length = bytes.getInt();
        if (length != bytes.remaining()) {
            throw new SessionFormatException("The session command has a payload length of " + length + " bytes, but "
                    + bytes.remaining() + " bytes remain");
        }
        byte[] payload = new byte[length];
        bytes.get(payload);
        return new SessionCommand.Execute(nowMillis, sessionId, sequence, acknowledged, payload);
    }

    private static long sessionId(ByteBuffer bytes) throws SessionFormatException {
        return between("session id", bytes.getLong(), 1, Long.MAX_VALUE);
    }

    private static long between(String name, long value, long least, long most) throws SessionFormatException {
        if (value < least || value > most) {
            throw new SessionFormatException(
                    "The session command has " + name + " " + value + "; it must be " + least + " to " + most);
        }
        return value;
    }

    /** Lowers the clock value of a valid command to a limit. */
    static void limitClock(byte[] command, long limitMillis) {
        if (command.length >= SessionCommandKind.OPEN.minBytes()
                && ByteBuffer.wrap(command).getLong(2) > limitMillis) {
            try {
                SessionCommand.setClock(command, Math.min(decode(command).nowMillis(), limitMillis));
            } catch (SessionFormatException e) {
                // A wrapper of the state machine can have commands of its own.
            }
        }
    }
}
