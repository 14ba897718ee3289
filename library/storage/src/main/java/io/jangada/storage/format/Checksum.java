package io.jangada.storage.format;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** CRC-32C, for which processors have an instruction. */
public final class Checksum {
    /**
     * The library uses the instruction only after the compiler has fully optimized the loop, which depends on the
     * number of calls. With one call for a whole record, the first hundred megabytes of a log take four times as long.
     */
    private static final int PIECE_BYTES = 8 << 10;

    private Checksum() {}

    /**
     * Returns the checksum of the bytes from this absolute position. Ignores and restores the position and limit of the
     * buffer.
     */
    public static int of(ByteBuffer buffer, int from, int length) {
        CRC32C crc = new CRC32C();
        int position = buffer.position();
        int limit = buffer.limit();
        for (int done = 0; done < length; done += PIECE_BYTES) {
            crc.update(buffer.limit(from + done + Math.min(PIECE_BYTES, length - done))
                    .position(from + done));
        }
        buffer.limit(limit).position(position);
        return (int) crc.getValue();
    }
}
