package io.jangada.coordination.state;

import io.jangada.session.ResultCodec;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a {@link GroupRequest}, whose type defines the number, the text and the rows. */
public record GroupAnswer(
        Status status, long number, @Nullable String text, List<Row> rows) {
    /** The wire has the position of a constant, so add new ones at the end. */
    public enum Status {
        DONE,
        WAITING,
        /** A condition of the command does not hold. */
        REFUSED,
        /** The owner has ended. */
        GONE,
        /** The request is invalid or exceeds a limit. The text has the reason and the remedy. */
        REJECTED,
        WHOLE
    }

    /** An entry or a change of a map (key and value), a claim (all four), or a grant (id of the claim and token). */
    public record Row(String name, @Nullable String text, long number, long token) {}

    public static final ResultCodec<GroupAnswer> CODEC = new ResultCodec<>() {
        @Override
        public byte[] encode(GroupAnswer answer) {
            return WireText.bytes(answer::writeTo);
        }

        @Override
        public GroupAnswer decode(byte[] bytes) {
            try {
                return read(new DataInputStream(new ByteArrayInputStream(bytes)));
            } catch (IOException | IndexOutOfBoundsException e) {
                throw new IllegalStateException(
                        "Cannot read the answer of a member. Run the same version of Jangada on all instances", e);
            }
        }
    };

    static GroupAnswer of(Status status) {
        return of(status, 0);
    }

    static GroupAnswer of(Status status, long number) {
        return new GroupAnswer(status, number, null, List.of());
    }

    static GroupAnswer of(Status status, @Nullable String text) {
        return new GroupAnswer(status, 0, text, List.of());
    }

    static GroupAnswer rejected(String reason) {
        return of(Status.REJECTED, reason);
    }

    /**
     * Returns this answer.
     *
     * @throws IllegalStateException if the group has rejected the request
     */
    public GroupAnswer accepted() {
        if (status == Status.REJECTED) {
            throw new IllegalStateException(text);
        }
        return this;
    }

    private void writeTo(DataOutputStream out) throws IOException {
        out.writeByte(List.of(Status.values()).indexOf(status));
        out.writeLong(number);
        WireText.writeOptional(out, text);
        out.writeInt(rows.size());
        for (Row row : rows) {
            out.writeUTF(row.name);
            WireText.writeOptional(out, row.text);
            out.writeLong(row.number);
            out.writeLong(row.token);
        }
    }

    private static GroupAnswer read(DataInputStream in) throws IOException {
        Status status = Status.values()[in.readByte()];
        long number = in.readLong();
        String text = WireText.readOptional(in);
        List<Row> rows = new ArrayList<>();
        for (int count = in.readInt(); count > 0; count--) {
            rows.add(new Row(in.readUTF(), WireText.readOptional(in), in.readLong(), in.readLong()));
        }
        return new GroupAnswer(status, number, text, rows);
    }
}
