package io.jangada.remote.wire;

import io.jangada.session.SessionCommand;
import java.net.ProtocolException;

/**
 * The frames of the client protocol. A connection has version 4 if it is for one group, and version 3 if it is for all
 * groups of a host. The greeting selects the version.
 *
 * <p>Each side first sends the 4 bytes "JGRC", then frames: type (1 byte), request number (8; 0 outside of requests),
 * length of the body (4), body. Numbers are big endian. A text is its length (2) and UTF-8. The client waits for
 * {@link #WELCOME} before it sends requests. Each request gets one reply, in any order.
 *
 * <p>The header, {@link #HELLO} and {@link #REFUSAL} are the same in all versions. Version 3 replaces {@link #VIEW},
 * {@link #COMMAND} and {@link #SESSION} by the frames from {@link #SELECT} on, and its {@link #WELCOME} has the node 0.
 */
public enum FrameType {
    /** The first frame of a client: lowest version (1), highest version (1), name of the group (text). */
    HELLO(1),
    /**
     * No body. The client sends it four times in each idle timeout and during a slow read, and the server sends one
     * back. With a request number, it also cancels that {@link #QUERY}; a server may ignore the number.
     */
    PING(2),
    /** A request: timeout in milliseconds (4), then a {@link SessionCommand}. */
    COMMAND(3),
    /** A request: level (1: linearizable 0, lease 1, local 2, bounded stale 3), lag in nanoseconds (8), query. */
    QUERY(4),
    /** The server accepts the client: chosen version (1), node (8), idle timeout in milliseconds (4). */
    WELCOME(5),
    /** The server refuses the client: reason (text). */
    REFUSAL(6),
    /**
     * Follows the welcome and each change: term (8), leader or 0 (8), count (1), addresses of servers (texts). The
     * identity of the group (8) follows if it has one.
     */
    VIEW(7),
    /** A reply: the result of a command or query. */
    RESULT(8),
    /** A reply: kind (1: opened 0, alive 1, closed 2, expired 3), session (8), time to live in milliseconds (8). */
    SESSION(9),
    /** A reply: {@link FailureKind} (1), reason (text). */
    FAILURE(10),
    /** The client names the group (8) of the following requests. No reply. */
    SELECT(11),
    /** The client asks for the views of a group (8). A host that does not run the group ignores it. */
    WATCH(12),
    /** Follows a watch and each change: group (8), its node on this host (8), then the body of a {@link #VIEW}. */
    GROUP_VIEW(13),
    /** A watched group (8) has stopped on this host. This ends the watch. */
    GROUP_LEFT(14),
    /**
     * A request: identity of the group that has opened the session (8; ignored when a session opens), then the body of
     * a {@link #COMMAND}. For a group with another identity, the session has expired.
     */
    GROUP_COMMAND(15),
    /** A reply: identity of the group, or 0 if it has none yet (8), then the body of a {@link #SESSION}. */
    GROUP_SESSION(16);

    /** The version of a connection for one group. */
    public static final int GROUP_VERSION = 4;

    /** The version of a connection for all groups of a host. */
    public static final int HOST_VERSION = 3;

    /** A server of release 0.8.0 refuses a client for one group unless its offer includes this version. */
    public static final int LOWEST_OFFER = 1;

    static final int MAGIC = 0x4a475243;
    static final int HEADER_BYTES = 13;
    private static final FrameType[] ALL = values();

    final int code;

    FrameType(int code) {
        this.code = code;
    }

    /** Returns how many bytes of a body with this length are the command, query or result of the user. */
    public int payloadBytes(int bodyBytes) {
        return switch (this) {
            case COMMAND -> bodyBytes - Integer.BYTES - SessionCommand.EXECUTE_HEADER_BYTES;
            case GROUP_COMMAND -> COMMAND.payloadBytes(bodyBytes - Long.BYTES);
            case QUERY -> bodyBytes - 1 - Long.BYTES;
            case RESULT -> bodyBytes;
            default -> 0;
        };
    }

    /** Returns the limit of the protocol. Each side also has its own limit for payloads. */
    int maxBodyBytes() {
        return switch (this) {
            case COMMAND, GROUP_COMMAND, QUERY, RESULT -> Integer.MAX_VALUE;
            case VIEW, GROUP_VIEW -> 256 << 10;
            default -> 4 << 10;
        };
    }

    static FrameType of(int code) throws ProtocolException {
        for (FrameType type : ALL) {
            if (type.code == code) {
                return type;
            }
        }
        throw new ProtocolException("it sent a frame of the unknown type " + code);
    }
}
