package io.jangada.objects.outcome;

import io.jangada.session.SessionCommand;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Writes and parses requests and replies. Each has a character for its format, a letter, and JSON or text. */
public final class RequestCodec {
    public static final int HEADER_BYTES = 2;

    /** Starts the content of a request that imports rows. Only an administrator may send it. */
    public static final byte IMPORT = '+';

    /** The format of replies, and of the requests of remote clients. */
    private static final byte FORMAT = '1';

    private static final byte COMMAND = 'T';
    private static final byte QUERY = 'V';

    /** The kinds of replies. */
    public enum Reply {
        RESULT('R'),
        /** The class, the location and the message of an exception follow, as lines. */
        FAILED('F'),
        REJECTED('X'),
        OVERLOADED('O'),
        /** Another command has the idempotency key. */
        KEY_REUSED('K'),
        /** The result of a query cannot be written. */
        NO_RESULT('N'),
        /** The result of a command has been discarded. */
        UNKNOWN('U'),
        /** Any bytes that are no reply. */
        INVALID('?');

        private static final Reply[] ALL = values();

        private final byte letter;

        Reply(char letter) {
            this.letter = (byte) letter;
        }

        public static Reply of(byte[] reply) {
            for (Reply kind : ALL) {
                if (kind.letter == letterAt(reply, 0)) {
                    return kind;
                }
            }
            return INVALID;
        }

        public byte[] withJson(byte[] json) {
            return framed(FORMAT, letter, json);
        }

        public byte[] withText(String text) {
            return framed(FORMAT, letter, text.getBytes(StandardCharsets.UTF_8));
        }
    }

    private RequestCodec() {}

    public static String textOf(byte[] reply) {
        return new String(reply, HEADER_BYTES, reply.length - HEADER_BYTES, StandardCharsets.UTF_8);
    }

    /** Returns a request for the log, with a letter of {@link OutcomeMachine}. */
    public static byte[] forLog(byte kind, byte[] json) {
        return framed(OutcomeMachine.FORMAT, kind, json);
    }

    public static byte[] remoteCommand(byte[] json) {
        return framed(FORMAT, COMMAND, markedComplete(json));
    }

    /** Appends a space, which states that the JSON has all fields of its sender. */
    public static byte[] markedComplete(byte[] json) {
        byte[] marked = Arrays.copyOf(json, json.length + 1);
        marked[json.length] = ' ';
        return marked;
    }

    public static boolean isComplete(byte[] request) {
        return request[request.length - 1] == ' ';
    }

    public static byte[] remoteQuery(byte[] json) {
        return framed(FORMAT, QUERY, json);
    }

    public static boolean isRemoteQuery(byte[] request) {
        return letterAt(request, 0) == QUERY;
    }

    /**
     * Changes a valid session command of a remote client into one for the log, in place. Returns false if its request
     * is no command. So a client cannot send the other requests of a member, such as the command of a listener.
     */
    public static boolean convertForLog(byte[] sessionCommand) {
        int start = SessionCommand.EXECUTE_HEADER_BYTES;
        if (sessionCommand.length < start) {
            return true; // It manages the session, and has no request.
        } else if (letterAt(sessionCommand, start) != COMMAND) {
            return false;
        } else if (sessionCommand.length == start + HEADER_BYTES || sessionCommand[start + HEADER_BYTES] != '[') {
            return false;
        }
        sessionCommand[start] = OutcomeMachine.FORMAT;
        sessionCommand[start + 1] = OutcomeMachine.COMMAND;
        return true;
    }

    /** Returns the letter of the frame at this offset, or 0 if it has another format. */
    private static int letterAt(byte[] bytes, int offset) {
        return bytes.length >= offset + HEADER_BYTES && bytes[offset] == FORMAT ? bytes[offset + 1] : 0;
    }

    private static byte[] framed(byte format, byte letter, byte[] body) {
        byte[] frame = new byte[HEADER_BYTES + body.length];
        frame[0] = format;
        frame[1] = letter;
        System.arraycopy(body, 0, frame, HEADER_BYTES, body.length);
        return frame;
    }
}
