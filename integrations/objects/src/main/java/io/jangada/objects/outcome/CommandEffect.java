package io.jangada.objects.outcome;

import java.nio.charset.StandardCharsets;
import java.util.List;

/** The reply, the changes and the events of one run of a command. */
public final class CommandEffect {
    /** The reply for a command whose result has been discarded. */
    public static final byte UNKNOWN = 'U';

    static final byte RESULT = 'R';
    static final byte FAILED = 'F';
    static final byte REJECTED = 'X';
    static final byte OVERLOADED = 'O';

    final byte[] reply;
    final List<TableSet.Change> changes;
    final List<byte[]> events;

    public CommandEffect(byte[] reply, List<TableSet.Change> changes, List<byte[]> events) {
        this.reply = reply;
        this.changes = changes;
        this.events = events;
    }

    /** Returns the effect of a command that has failed with this reply. */
    public static CommandEffect none(byte[] reply) {
        return new CommandEffect(reply, List.of(), List.of());
    }

    /** Returns the effect of a command that the library has rejected. */
    public static CommandEffect rejected(String reason) {
        return none(reply(REJECTED, "The command had no effect. " + reason));
    }

    static byte[] reply(byte kind, String text) {
        return ("1" + (char) kind + text).getBytes(StandardCharsets.UTF_8);
    }

    byte kind() {
        return reply[1];
    }

    String text() {
        return new String(reply, 2, reply.length - 2, StandardCharsets.UTF_8);
    }

    /** Returns an upper limit for its bytes in an outcome. */
    long size() {
        long size = Long.BYTES + Integer.BYTES + (long) reply.length;
        for (TableSet.Change change : changes) {
            size += change.size();
        }
        for (byte[] event : events) {
            size += Integer.BYTES + event.length;
        }
        return size;
    }
}
