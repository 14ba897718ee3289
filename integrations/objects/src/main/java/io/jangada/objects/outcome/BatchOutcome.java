package io.jangada.objects.outcome;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The log entry with the effects of consecutive commands.
 *
 * @param previous the outcome on whose data the commands have run. After any other one, this entry has no effect
 * @param replies by the numbers of the requests in the log, in their order
 * @param answers to the requests that members have handed to the leader
 */
record BatchOutcome(
        Id previous,
        Head head,
        Collection<TableSet.Change> changes,
        List<byte[]> events,
        Map<Long, byte[]> replies,
        List<Answer> answers) {

    /** The size of an empty outcome without announcements. */
    static final int EMPTY_BYTES = 2 + 5 * Long.BYTES + Short.BYTES + 4 * Integer.BYTES;

    private static final int REPLY_HEADER_BYTES = Long.BYTES + Integer.BYTES;

    /** Identifies an outcome. A term has one leader, which never repeats a sequence number. */
    record Id(long term, long sequence) {}

    /**
     * The part of the latest outcome that stays in the state.
     *
     * @param running the announcement of {@link InheritedWork}, or empty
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

    /** The reply to a handed request, with the numbers that its session needs. */
    static final class Answer {
        /** Its size beyond that of a reply to a request in the log. */
        static final int HEADER_BYTES = 2 * Long.BYTES;

        final HandedRequest.Name name;
        final long acknowledged;
        final byte[] reply;

        Answer(HandedRequest.Name name, long acknowledged, byte[] reply) {
            this.name = name;
            this.acknowledged = acknowledged;
            this.reply = reply;
        }
    }

    /** Creates an outcome without handed requests. */
    BatchOutcome(
            Id previous,
            Head head,
            Collection<TableSet.Change> changes,
            List<byte[]> events,
            Map<Long, byte[]> replies) {
        this(previous, head, changes, events, replies, List.of());
    }

    private int maxBytes() {
        long bytes = EMPTY_BYTES + 3L * head.running.length() + sizeOf(events) + sizeOf(replies.values());
        for (TableSet.Change change : changes) {
            bytes += change.size();
        }
        for (Answer answer : answers) {
            bytes += Answer.HEADER_BYTES + REPLY_HEADER_BYTES + answer.reply.length;
        }
        return Math.toIntExact(bytes);
    }

    private static int sizeOf(Collection<byte[]> replies) {
        int bytes = 0;
        for (byte[] reply : replies) {
            bytes += REPLY_HEADER_BYTES + reply.length;
        }
        return bytes;
    }

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(maxBytes());
        out.put(OutcomeMachine.FORMAT).put(OutcomeMachine.OUTCOME);
        out.putLong(previous.term).putLong(previous.sequence);
        out.putLong(head.id.term).putLong(head.id.sequence).putLong(head.timeMillis);
        putText(out, head.running);
        out.putInt(changes.size());
        for (TableSet.Change change : changes) {
            putText(out, change.table());
            putText(out, change.key());
            byte[] value = change.value();
            out.put((byte) (value == null ? 0 : 1));
            if (value != null) {
                putBlock(out, value);
            }
        }
        out.putInt(events.size());
        events.forEach(event -> putBlock(out, event));
        out.putInt(replies.size());
        replies.forEach((number, reply) -> putBlock(out.putLong(number), reply));
        if (!answers.isEmpty()) {
            out.putInt(answers.size());
            for (Answer answer : answers) {
                out.putLong(answer.name.session()).putLong(answer.name.sequence());
                putBlock(out.putLong(answer.acknowledged), answer.reply);
            }
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    /** Returns the id of the outcome in an entry. */
    static Id idIn(byte[] entry) {
        ByteBuffer in = ByteBuffer.wrap(entry).position(2 + 2 * Long.BYTES);
        return new Id(in.getLong(), in.getLong());
    }

    static BatchOutcome decode(byte[] entry) {
        ByteBuffer in = ByteBuffer.wrap(entry).position(2);
        Id previous = new Id(in.getLong(), in.getLong());
        Head head = new Head(new Id(in.getLong(), in.getLong()), in.getLong(), getText(in));
        List<TableSet.Change> changes = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            changes.add(new TableSet.Change(getText(in), getText(in), in.get() != 0 ? getBlock(in) : null));
        }
        List<byte[]> events = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            events.add(getBlock(in));
        }
        Map<Long, byte[]> replies = new LinkedHashMap<>();
        for (int left = in.getInt(); left > 0; left--) {
            replies.put(in.getLong(), getBlock(in));
        }
        List<Answer> answers = new ArrayList<>();
        for (int left = in.hasRemaining() ? in.getInt() : 0; left > 0; left--) {
            answers.add(new Answer(new HandedRequest.Name(in.getLong(), in.getLong()), in.getLong(), getBlock(in)));
        }
        return new BatchOutcome(previous, head, changes, events, replies, answers);
    }

    /** Returns the row that keeps some replies: the time, and their list. */
    byte[] rowOf(Map<Long, byte[]> some) {
        ByteBuffer row = ByteBuffer.allocate(REPLY_HEADER_BYTES + sizeOf(some.values()));
        row.putLong(head.timeMillis).putInt(some.size());
        some.forEach((number, reply) -> putBlock(row.putLong(number), reply));
        return row.array();
    }

    /** Returns such a row for the answers, under consecutive numbers. */
    byte[] rowOfAnswers(long firstNumber) {
        List<byte[]> all = answers.stream().map(answer -> answer.reply).toList();
        ByteBuffer row = ByteBuffer.allocate(REPLY_HEADER_BYTES + sizeOf(all));
        row.putLong(head.timeMillis).putInt(all.size());
        for (int i = 0; i < all.size(); i++) {
            putBlock(row.putLong(firstNumber + i), all.get(i));
        }
        return row.array();
    }

    static byte @Nullable [] replyIn(byte[] row, long number) {
        for (ByteBuffer in = ByteBuffer.wrap(row).position(REPLY_HEADER_BYTES); in.hasRemaining(); ) {
            if (in.getLong() == number) {
                return getBlock(in);
            }
            int length = in.getInt();
            in.position(in.position() + length);
        }
        return null;
    }

    private static void putBlock(ByteBuffer out, byte[] bytes) {
        out.putInt(bytes.length).put(bytes);
    }

    private static byte[] getBlock(ByteBuffer in) {
        byte[] bytes = new byte[in.getInt()];
        in.get(bytes);
        return bytes;
    }

    /** Writes what {@link DataOutputStream#writeUTF} does, without the locks and buffers of a stream. */
    private static void putText(ByteBuffer out, String text) {
        int start = out.putChar('\0').position();
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            if (next >= 0x800) {
                out.put((byte) (0xE0 | (next >> 12))).put((byte) (0x80 | ((next >> 6) & 0x3F)));
            } else if (next >= 0x80 || next == 0) {
                out.put((byte) (0xC0 | (next >> 6)));
            }
            out.put((byte) (next >= 0x80 || next == 0 ? 0x80 | (next & 0x3F) : next));
        }
        if (out.position() - start > Character.MAX_VALUE) {
            throw new IllegalArgumentException("A key has " + text.length() + " characters. Use a shorter one");
        }
        out.putChar(start - Short.BYTES, (char) (out.position() - start));
    }

    private static String getText(ByteBuffer in) {
        char[] text = new char[in.getChar()];
        int length = 0;
        for (int end = in.position() + text.length; in.position() < end; length++) {
            int next = in.get();
            if (next < 0) {
                int first = (next & 0x20) == 0 ? next & 0x1F : ((next & 0x0F) << 6) | (in.get() & 0x3F);
                next = (first << 6) | (in.get() & 0x3F);
            }
            text[length] = (char) next;
        }
        return new String(text, 0, length);
    }
}
