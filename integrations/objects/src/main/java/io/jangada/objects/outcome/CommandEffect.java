package io.jangada.objects.outcome;

import java.util.List;

/** The reply, the changes and the events of one run of a command. */
public final class CommandEffect {
    private static final int MAX_CAUSES = 16;

    /** The risk for the leader if a failed command runs again. It decides the pause of a timer. */
    enum Harm {
        NONE,
        MAY_STALL,
        MAY_END_JVM
    }

    final byte[] reply;
    final List<TableSet.Change> changes;
    final List<byte[]> events;
    final Harm harm;

    public CommandEffect(byte[] reply, List<TableSet.Change> changes, List<byte[]> events) {
        this(reply, changes, events, Harm.NONE);
    }

    private CommandEffect(byte[] reply, List<TableSet.Change> changes, List<byte[]> events, Harm harm) {
        this.reply = reply;
        this.changes = changes;
        this.events = events;
        this.harm = harm;
    }

    /** Returns the effect of a command that has thrown. An error, such as a full heap, is no decision of its code. */
    public static CommandEffect thrown(byte[] reply, Throwable why) {
        return none(reply).harming(hasError(why) ? Harm.MAY_STALL : Harm.NONE);
    }

    /** Futures and reflection wrap errors. */
    private static boolean hasError(Throwable why) {
        try {
            Throwable cause = why;
            for (int left = MAX_CAUSES; left > 0 && cause != null && !(cause instanceof Error); left--) {
                cause = cause.getCause();
            }
            return cause instanceof Error;
        } catch (Throwable e) {
            return true; // The method getCause is user code too.
        }
    }

    /** Returns the effect of a command that has failed with this reply. */
    public static CommandEffect none(byte[] reply) {
        return new CommandEffect(reply, List.of(), List.of());
    }

    /** Returns the effect of a command that the library has rejected. */
    public static CommandEffect rejected(String reason) {
        return none(RequestCodec.Reply.REJECTED.withText("The command had no effect. " + reason));
    }

    CommandEffect harming(Harm possible) {
        return new CommandEffect(reply, changes, events, possible);
    }

    /** Returns the size with which its events count towards limits. */
    long eventBytes() {
        long bytes = 0;
        for (byte[] event : events) {
            bytes += Long.BYTES + RowMap.costOf("", event);
        }
        return bytes;
    }

    RequestCodec.Reply kind() {
        return RequestCodec.Reply.of(reply);
    }

    String text() {
        return RequestCodec.textOf(reply);
    }

    /** Returns the reason for a failure. For an exception, it has the class, the message and the location. */
    String error() {
        String[] lines = text().split("\n", 3);
        return kind() != RequestCodec.Reply.FAILED || lines.length < 3
                ? text()
                : lines[0] + " at " + lines[1].split(",", 2)[0] + ": " + lines[2];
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
