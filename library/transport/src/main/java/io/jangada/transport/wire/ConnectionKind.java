package io.jangada.transport.wire;

import org.jspecify.annotations.Nullable;

/** The kinds of connections, which the handshake determines. The codes are part of the wire format: never reuse one. */
public enum ConnectionKind {
    /** Carries all messages except snapshots from the dialer to the responder, in order. */
    MESSAGES(0),
    /**
     * Carries snapshots from the dialer to the responder, so that they do not delay other messages. It is open only
     * while it is used.
     */
    BULK(1);

    private final int code;

    ConnectionKind(int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Returns the kind with this code, or null if this version does not know it. */
    public static @Nullable ConnectionKind ofCode(int code) {
        return switch (code) {
            case 0 -> MESSAGES;
            case 1 -> BULK;
            default -> null;
        };
    }
}
