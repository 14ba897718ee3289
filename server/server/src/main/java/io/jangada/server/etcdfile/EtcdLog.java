package io.jangada.server.etcdfile;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The entries after a given index in the write-ahead log of etcd 3.4 to 3.6. They include uncommitted entries, because
 * etcd does not sync its commit index. Only their positions are kept in memory. Not thread-safe.
 */
final class EtcdLog {
    /** The types of records. */
    private static final int METADATA = 1;

    private static final int ENTRY = 2;
    private static final int CHECKSUM = 4;
    private static final int SNAPSHOT = 5;

    private static final int SECTOR_BYTES = 512;
    private static final int MAX_RECORD_BYTES = 1 << 30;
    private static final int CRC32C_POLYNOMIAL = 0x82f63b78;

    private final List<Path> files;
    private final long after;
    private final List<Position> entries = new ArrayList<>();
    private UnknownFieldSet metadata = UnknownFieldSet.getDefaultInstance();
    private long snapshotIndex;
    private boolean hasGap;
    private long recordNumber;

    private record Position(long recordNumber, long term) {}

    /** Receives the type and the content of a record or an entry. */
    @FunctionalInterface
    interface Visitor {
        void accept(long type, ByteString data) throws IOException;
    }

    private EtcdLog(List<Path> files, long after) {
        this.files = files;
        this.after = after;
    }

    /** Returns the files of a log in their order; none if the folder does not exist. */
    static List<Path> filesIn(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> found = Files.list(folder)) {
            return found.filter(file -> String.valueOf(file.getFileName()).matches("[0-9a-f]{16}-[0-9a-f]{16}\\.wal"))
                    .sorted()
                    .toList();
        }
    }

    /**
     * Reads and checks the files that can have entries after this index.
     *
     * @throws IOException if they are damaged. A torn write at the end is no damage
     */
    static EtcdLog read(Path folder, long after) throws IOException {
        List<Path> files = filesIn(folder);
        int first = files.size() - 1;
        while (first > 0 && firstIndexOf(files.get(first)) > after) {
            first--;
        }
        EtcdLog log = new EtcdLog(files.subList(Math.max(0, first), files.size()), after);
        log.scan(log::add);
        return log;
    }

    private static long firstIndexOf(Path file) {
        return HexFormat.fromHexDigitsToLong(String.valueOf(file.getFileName()), 17, 33);
    }

    private void add(long type, ByteString data) throws IOException {
        if (type == METADATA) {
            metadata = UnknownFieldSet.parseFrom(data);
        } else if (type == ENTRY) {
            UnknownFieldSet entry = UnknownFieldSet.parseFrom(data);
            long offset = number(entry, 3) - after - 1;
            hasGap |= offset > entries.size();
            // An entry of a later leader replaces those from its index on (§5.3).
            entries.subList((int) Math.max(0, Math.min(offset, entries.size())), entries.size())
                    .clear();
            if (offset >= 0) {
                entries.add(new Position(recordNumber, number(entry, 2)));
            }
        } else if (type == SNAPSHOT) {
            UnknownFieldSet snapshot = UnknownFieldSet.parseFrom(data);
            snapshotIndex = number(snapshot, 1);
            long offset = snapshotIndex - after - 1;
            hasGap |= offset >= entries.size()
                    || (offset >= 0 && entries.get((int) offset).term() != number(snapshot, 2));
        }
    }

    long memberId() {
        return number(metadata, 1);
    }

    long clusterId() {
        return number(metadata, 2);
    }

    /** Returns the index of the latest snapshot; 0 if there is none. */
    long snapshotIndex() {
        return snapshotIndex;
    }

    int size() {
        return entries.size();
    }

    /** Returns whether entries are missing, for example because a snapshot of the leader has replaced them. */
    boolean hasGap() {
        return hasGap;
    }

    /** Reads the entries in their order. */
    void forEach(Visitor visitor) throws IOException {
        int[] next = {0};
        scan((type, data) -> {
            if (next[0] < entries.size() && entries.get(next[0]).recordNumber() == recordNumber) {
                next[0]++;
                UnknownFieldSet entry = UnknownFieldSet.parseFrom(data);
                visitor.accept(number(entry, 1), bytes(entry, 4));
            }
        });
    }

    private void scan(Visitor visitor) throws IOException {
        recordNumber = 0;
        CRC32C sum = new CRC32C();
        for (Path file : files) {
            try (InputStream in = new BufferedInputStream(Files.newInputStream(file), 1 << 16)) {
                scan(file, in, sum, visitor);
            }
        }
    }

    private void scan(Path file, InputStream in, CRC32C sum, Visitor visitor) throws IOException {
        long offset = 0;
        for (byte[] head = in.readNBytes(Long.BYTES); head.length == Long.BYTES; head = in.readNBytes(Long.BYTES)) {
            // The highest byte has the length of the padding, and the others that of the record.
            long frame = BoltLayout.wrap(head).getLong();
            if (frame == 0) {
                return; // etcd fills a new file with zeros.
            }
            long length = (frame << 8) >>> 8;
            if (length > MAX_RECORD_BYTES) {
                throw damaged(file, offset);
            }
            int padded = (int) (length + (frame < 0 ? (frame >>> 56) & 7 : 0));
            byte[] content = in.readNBytes(padded);
            UnknownFieldSet record =
                    content.length < padded ? null : checked(ByteString.copyFrom(content, 0, (int) length), sum);
            if (record == null) {
                boolean torn = content.length < padded || hasEmptySector(content, offset + Long.BYTES);
                if (torn && file.equals(files.get(files.size() - 1))) {
                    return;
                }
                throw damaged(file, offset);
            }
            recordNumber++;
            visitor.accept(number(record, 1), bytes(record, 3));
            offset += Long.BYTES + (long) padded;
        }
    }

    /** Returns the record, or null if it is invalid. Each checksum covers the data of all records since the first. */
    private @Nullable UnknownFieldSet checked(ByteString content, CRC32C sum) {
        UnknownFieldSet record;
        try {
            record = UnknownFieldSet.parseFrom(content);
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
        if (recordNumber == 0 && number(record, 1) == CHECKSUM) {
            continueFrom((int) number(record, 2), sum);
        }
        sum.update(bytes(record, 3).asReadOnlyByteBuffer());
        return number(record, 1) != 0 && sum.getValue() == number(record, 2) ? record : null;
    }

    /** CRC32C has no setter. So this runs its register backwards, to find four bytes that have this checksum. */
    private static void continueFrom(int checksum, CRC32C sum) {
        int register = ~checksum;
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            register = register < 0 ? ((register ^ CRC32C_POLYNOMIAL) << 1) | 1 : register << 1;
        }
        sum.update(BoltLayout.wrap(new byte[Integer.BYTES]).putInt(0, ~register));
    }

    private static boolean hasEmptySector(byte[] content, long offset) {
        boolean empty = true;
        for (int i = 0; i < content.length; i++) {
            empty &= content[i] == 0;
            if (i == content.length - 1 || (offset + i + 1) % SECTOR_BYTES == 0) {
                if (empty) {
                    return true;
                }
                empty = true;
            }
        }
        return false;
    }

    private static IOException damaged(Path file, long offset) {
        return new IOException("etcd's log " + file + " is damaged at offset " + offset);
    }

    /** Returns a numeric field of a protobuf message; 0 if it is absent. */
    static long number(UnknownFieldSet message, int field) {
        List<Long> values = message.getField(field).getVarintList();
        return values.isEmpty() ? 0 : values.get(0);
    }

    /** Returns a string or nested message in a protobuf message; empty if it is absent. */
    static ByteString bytes(UnknownFieldSet message, int field) {
        List<ByteString> values = message.getField(field).getLengthDelimitedList();
        return values.isEmpty() ? ByteString.EMPTY : values.get(0);
    }
}
