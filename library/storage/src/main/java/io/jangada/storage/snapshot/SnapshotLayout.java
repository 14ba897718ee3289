package io.jangada.storage.snapshot;

import io.jangada.storage.format.Checksum;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The offsets in a snapshot file: the header, the content in chunks with a checksum before each, and the trailer. All
 * chunks have the same size, except that the last one may be shorter.
 *
 * @param headerChecksum binds the chunks and the trailer to this file
 */
public record SnapshotLayout(int headerBytes, int headerChecksum, int chunkBytes) {
    public static final int MIN_CHUNK_BYTES = 64;
    public static final int MAX_CHUNK_BYTES = 1 << 20;

    static final int CHECKSUM_BYTES = 4;
    static final int TRAILER_BYTES = 32;

    private static final long TRAILER_MAGIC = 0x4a414e4741534e45L; // "JANGASNE"

    /** Returns the number of chunks for content of this size. */
    long chunks(long size) {
        return (size + chunkBytes - 1) / chunkBytes;
    }

    /** Returns the offset of the checksum of this chunk. The content follows it. */
    long position(long chunk) {
        return headerBytes + chunk * (CHECKSUM_BYTES + chunkBytes);
    }

    /** Returns the length of the content in this chunk. */
    int lengthOf(long chunk, long size) {
        return (int) Math.min(chunkBytes, size - chunk * chunkBytes);
    }

    long trailerPosition(long size) {
        return headerBytes + size + chunks(size) * CHECKSUM_BYTES;
    }

    /** Returns the size of the content in a complete file of this length, or a negative number if it is too short. */
    long sizeIn(long fileBytes) {
        long body = fileBytes - headerBytes - TRAILER_BYTES;
        long full = CHECKSUM_BYTES + (long) chunkBytes;
        return body < 0 ? body : body - (body + full - 1) / full * CHECKSUM_BYTES;
    }

    /** Returns the checksum of this chunk, whose content is the remaining part of the buffer. */
    int checksum(long chunk, ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(12)
                .putInt(headerChecksum)
                .putLong(chunk * chunkBytes)
                .flip());
        crc.update(content.duplicate());
        return (int) crc.getValue();
    }

    /** Writes {@link #TRAILER_BYTES} bytes to the start of the target. */
    void encodeTrailer(ByteBuffer target, long size, long fingerprint) {
        target.putLong(0, TRAILER_MAGIC).putLong(8, size).putLong(16, fingerprint);
        target.putInt(24, headerChecksum);
        target.putInt(28, Checksum.of(target, 0, 28));
    }

    /** Returns whether the first {@link #TRAILER_BYTES} bytes are the trailer for content of this size. */
    boolean isTrailer(ByteBuffer bytes, long size) {
        return bytes.getLong(0) == TRAILER_MAGIC
                && bytes.getLong(8) == size
                && bytes.getInt(24) == headerChecksum
                && bytes.getInt(28) == Checksum.of(bytes, 0, 28);
    }

    static long fingerprintIn(ByteBuffer trailer) {
        return trailer.getLong(16);
    }
}
