package io.jangada.backup.format;

import io.jangada.kv.KvCommands;
import io.jangada.kv.model.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * An applied command. Without a command, it states that there are no further changes up to its index.
 *
 * @param revision the revision of the store after the command
 * @param timeMillis when this member has applied the command, in milliseconds since 1970
 * @param checksum covers all fields but the time, so it is equal on all members
 */
public record ArchivedChange(long index, long revision, long timeMillis, Bytes command, int checksum) {
    private static final int HEADER_BYTES = 32;
    private static final int MAX_COMMAND_BYTES = 256 << 20;

    public static ArchivedChange of(long index, long revision, long timeMillis, Bytes command) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(16).putLong(index).putLong(revision).array());
        crc.update(command.array());
        return new ArchivedChange(index, revision, timeMillis, command, (int) crc.getValue());
    }

    /** Reads a record. Returns null at the end of the stream, and throws if the record is incomplete or damaged. */
    public static @Nullable ArchivedChange read(InputStream in) throws IOException {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
        int count = in.readNBytes(header.array(), 0, HEADER_BYTES);
        if (count == 0) {
            return null;
        }
        int length = header.getInt();
        if (count == HEADER_BYTES && length >= 0 && length <= MAX_COMMAND_BYTES) {
            ArchivedChange change =
                    of(header.getLong(), header.getLong(), header.getLong(), Bytes.wrap(in.readNBytes(length)));
            if (change.command.length() == length && change.check() == header.getInt()) {
                return change;
            }
        }
        throw new IOException("a change is incomplete or has a wrong checksum");
    }

    public void writeTo(OutputStream out) throws IOException {
        out.write(ByteBuffer.allocate(HEADER_BYTES)
                .putInt(command.length())
                .putLong(index)
                .putLong(revision)
                .putLong(timeMillis)
                .putInt(check())
                .array());
        out.write(command.array());
    }

    /** Returns by how much this command can raise the revision. */
    public long maxRevisionStep() {
        return KvCommands.startsEpoch(command.array()) ? revision : 1;
    }

    public ArchivedChange at(long millis) {
        return new ArchivedChange(index, revision, millis, command, checksum);
    }

    /** Returns whether this record has neither a command nor a time. */
    public boolean isFiller() {
        return timeMillis == 0 && command.isEmpty();
    }

    private int check() {
        return checksum ^ Long.hashCode(timeMillis);
    }

    /** Returns the size of the record. */
    public int bytes() {
        return HEADER_BYTES + command.length();
    }
}
