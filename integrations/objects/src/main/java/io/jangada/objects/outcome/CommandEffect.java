package io.jangada.objects.outcome;

import java.util.List;

/** The reply, the changes and the events of one run of a command. */
public final class CommandEffect {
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
        return none(RequestCodec.Reply.REJECTED.withText("The command had no effect. " + reason));
    }

    RequestCodec.Reply kind() {
        return RequestCodec.Reply.of(reply);
    }

    String text() {
        return RequestCodec.textOf(reply);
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
