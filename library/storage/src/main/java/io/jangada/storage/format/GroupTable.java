package io.jangada.storage.format;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A record of a shared log with the state of several groups. If earlier records are lost, a table shows which groups
 * they belonged to, and what they did.
 *
 * @param from the table has a row for each group that has changed since this record; {@link #ALL} if it has all groups
 * @param lastReplica the highest number that any replica has had
 */
public record GroupTable(long from, long lastReplica, List<TableRow> rows) {
    /** The value of {@code from} in a complete table. A replica without a row in such a table does not exist. */
    public static final long ALL = 1;

    /** Returns the maximum length of a table with this number of rows, with header and padding. */
    public static int maxSize(int rows) {
        return RecordHeader.sizeOf(Math.multiplyExact(rows, TableRow.MAX_BYTES));
    }

    public boolean isComplete() {
        return from == ALL;
    }

    public Encoded encoded() {
        return new Encoded(
                from,
                lastReplica,
                rows.stream()
                        .map(row -> row.encode(new byte[TableRow.MAX_BYTES]))
                        .toArray(byte[][]::new));
    }

    /** A table for writing. Successive tables share the bytes of each row that has not changed. */
    public static final class Encoded {
        private final long from;
        private final long lastReplica;
        private final byte[][] rows;

        public Encoded(long from, long lastReplica, byte[][] rows) {
            this.from = from;
            this.lastReplica = lastReplica;
            this.rows = rows;
        }

        public int maxSize() {
            return GroupTable.maxSize(rows.length);
        }

        public boolean isComplete() {
            return from == ALL;
        }

        /**
         * Writes the record to the target, whose position must be a multiple of 8.
         *
         * @param binding see {@link RecordHeader#encode}
         */
        public void write(ByteBuffer target, long sequence, long durable, long binding) {
            int length = 0;
            for (byte[] row : rows) {
                length += row.length;
            }
            byte[] padded = new byte[RecordHeader.sizeOf(length) - RecordHeader.BYTES];
            int end = 0;
            for (byte[] row : rows) {
                System.arraycopy(row, 0, padded, end, row.length);
                end += row.length;
            }
            int at = target.position();
            target.position(at + RecordHeader.BYTES).put(padded);
            int checksum = Checksum.of(target, at + RecordHeader.BYTES, length);
            new RecordHeader(
                            length,
                            checksum,
                            sequence,
                            durable,
                            from,
                            lastReplica,
                            rows.length,
                            RecordHeader.TABLE,
                            LogSummary.EMPTY)
                    .encode(target, at, binding);
        }

        /**
         * Returns this table as the first record of a segment, between position and limit. It proves nothing durable.
         */
        public ByteBuffer asFirstRecord(SegmentHeader segment) {
            ByteBuffer bytes = ByteBuffer.allocate(maxSize());
            write(bytes, segment.firstSequence(), 0, segment.segmentId() + SegmentHeader.FIRST_RECORD_AT);
            return bytes.flip();
        }
    }

    /**
     * Reads the table in an intact record.
     *
     * @throws IllegalArgumentException if it has impossible values
     */
    public static GroupTable decode(RecordHeader header, ByteBuffer body) {
        ByteBuffer source = body.duplicate().position(0);
        List<TableRow> rows = new ArrayList<>();
        while (source.hasRemaining()) {
            rows.add(TableRow.decode(source));
        }
        if (rows.size() != header.count() || header.firstIndex() < ALL || header.term() < 0) {
            throw new IllegalArgumentException("a table of " + rows.size() + " groups contradicts " + header);
        }
        return new GroupTable(header.firstIndex(), header.term(), rows);
    }
}
