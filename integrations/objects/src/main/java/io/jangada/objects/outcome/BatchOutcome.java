package io.jangada.objects.outcome;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The log entry with the effects of consecutive commands.
 *
 * @param previous the outcome on whose data the commands have run. After any other one, this entry has no effect
 * @param replies by the numbers of the requests, in their order
 */
record BatchOutcome(
        Id previous, Head head, Collection<TableSet.Change> changes, List<byte[]> events, Map<Long, byte[]> replies) {
    /** Identifies an outcome. A term has one leader, which never repeats a sequence number. */
    record Id(long term, long sequence) {}

    /**
     * The part of the latest outcome that stays in the state.
     *
     * @param running the announcements of {@link InheritedWork}, or empty
     */
    record Head(Id id, long timeMillis, String running) {
        static final Head FIRST = new Head(new Id(0, 0), 0, "");

        void writeTo(DataOutputStream out) throws IOException {
            out.writeLong(id.term);
            out.writeLong(id.sequence);
            out.writeLong(timeMillis);
            out.writeUTF(running);
        }

        static Head readFrom(DataInputStream in) throws IOException {
            return new Head(new Id(in.readLong(), in.readLong()), in.readLong(), in.readUTF());
        }
    }

    private interface Content {
        void writeTo(DataOutputStream out) throws IOException;
    }

    private static byte[] bytesOf(Content content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256);
        try {
            content.writeTo(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    byte[] encode() {
        return bytesOf(out -> {
            out.write(new byte[] {OutcomeMachine.FORMAT, OutcomeMachine.OUTCOME});
            out.writeLong(previous.term);
            out.writeLong(previous.sequence);
            head.writeTo(out);
            out.writeInt(changes.size());
            for (TableSet.Change change : changes) {
                out.writeUTF(change.table());
                out.writeUTF(change.key());
                byte[] value = change.value();
                out.writeBoolean(value != null);
                if (value != null) {
                    RowMap.writeBlock(out, value);
                }
            }
            out.writeInt(events.size());
            for (byte[] event : events) {
                RowMap.writeBlock(out, event);
            }
            writeReplies(out);
        });
    }

    static BatchOutcome decode(byte[] entry) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(entry, 2, entry.length - 2));
        Id previous = new Id(in.readLong(), in.readLong());
        Head head = Head.readFrom(in);
        List<TableSet.Change> changes = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            changes.add(
                    new TableSet.Change(in.readUTF(), in.readUTF(), in.readBoolean() ? RowMap.readBlock(in) : null));
        }
        List<byte[]> events = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            events.add(RowMap.readBlock(in));
        }
        return new BatchOutcome(previous, head, changes, events, readReplies(in));
    }

    /** Returns the row that keeps the replies: the time, and the end of the entry. */
    byte[] replyRow() {
        return bytesOf(out -> {
            out.writeLong(head.timeMillis);
            writeReplies(out);
        });
    }

    static Map<Long, byte[]> repliesOf(byte[] row) {
        try {
            return readReplies(new DataInputStream(new ByteArrayInputStream(row, Long.BYTES, row.length - Long.BYTES)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void writeReplies(DataOutputStream out) throws IOException {
        out.writeInt(replies.size());
        for (Map.Entry<Long, byte[]> reply : replies.entrySet()) {
            out.writeLong(reply.getKey());
            RowMap.writeBlock(out, reply.getValue());
        }
    }

    private static Map<Long, byte[]> readReplies(DataInputStream in) throws IOException {
        Map<Long, byte[]> replies = new LinkedHashMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            replies.put(in.readLong(), RowMap.readBlock(in));
        }
        return replies;
    }
}
