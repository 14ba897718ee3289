package io.jangada.session;

/** The kinds of {@link SessionCommand}, with their codes and lengths. */
enum SessionCommandKind {
    OPEN(1, 10),
    EXECUTE(2, SessionCommand.EXECUTE_HEADER_BYTES),
    KEEP_ALIVE(3, 26),
    CLOSE(4, 18),
    SET_LIMITS(5, 10 + LimitsCodec.BYTES);

    /** The version of the encoding, and the first byte of every command. */
    static final byte VERSION = 1;

    private static final SessionCommandKind[] ALL = values();

    private final int code;
    private final int minBytes;

    SessionCommandKind(int code, int minBytes) {
        this.code = code;
        this.minBytes = minBytes;
    }

    byte code() {
        return (byte) code;
    }

    /** Returns the length of the command in bytes; for {@link #EXECUTE}, without the payload. */
    int minBytes() {
        return minBytes;
    }

    static SessionCommandKind ofCode(int code) throws SessionFormatException {
        for (SessionCommandKind kind : ALL) {
            if (kind.code == code) {
                return kind;
            }
        }
        throw new SessionFormatException(
                "The session command has kind " + code + "; this version knows only 1 to " + ALL.length);
    }
}
