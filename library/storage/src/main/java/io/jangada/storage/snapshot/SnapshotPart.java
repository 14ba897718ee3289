package io.jangada.storage.snapshot;

import io.jangada.storage.file.FileNames;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * A state file of a snapshot: its name in the state, its identity and the checksums of its content. In the log folder,
 * the file is named after its identity.
 */
final class SnapshotPart {
    private final String name;
    private final long sizeBytes;
    private final String identity;
    private final int chunkBytes;
    private final int[] checksums;

    /**
     * Creates a description.
     *
     * @param identity 64 hexadecimal digits: the SHA-256 of the content, or one of the {@link PartIdentities}
     * @param checksums the CRC-32C of each chunk; the array is not copied
     */
    SnapshotPart(String name, long sizeBytes, String identity, int chunkBytes, int[] checksums) {
        this.name = name;
        this.sizeBytes = sizeBytes;
        this.identity = identity;
        this.chunkBytes = chunkBytes;
        this.checksums = checksums;
    }

    String name() {
        return name;
    }

    long sizeBytes() {
        return sizeBytes;
    }

    String identity() {
        return identity;
    }

    int chunkBytes() {
        return chunkBytes;
    }

    /** Returns the name of the file in the log folder. */
    String fileName() {
        return FileNames.part(identity);
    }

    int chunks() {
        return checksums.length;
    }

    /** Returns the number of chunks in a file of this size. */
    static long chunks(long sizeBytes, int chunkBytes) {
        return (sizeBytes + chunkBytes - 1) / chunkBytes;
    }

    long positionOf(int chunk) {
        return (long) chunk * chunkBytes;
    }

    int lengthOf(int chunk) {
        return (int) Math.min(chunkBytes, sizeBytes - positionOf(chunk));
    }

    int checksum(int chunk) {
        return checksums[chunk];
    }

    /** Returns whether the remaining bytes of the buffer are the content of this chunk. */
    boolean isChunk(int chunk, ByteBuffer content) {
        return content.remaining() == lengthOf(chunk) && checksumOf(content) == checksums[chunk];
    }

    static int checksumOf(ByteBuffer content) {
        CRC32C crc = new CRC32C();
        crc.update(content.duplicate());
        return (int) crc.getValue();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SnapshotPart that
                && name.equals(that.name)
                && sizeBytes == that.sizeBytes
                && identity.equals(that.identity)
                && chunkBytes == that.chunkBytes
                && Arrays.equals(checksums, that.checksums);
    }

    @Override
    public int hashCode() {
        return name.hashCode() * 31 + identity.hashCode();
    }

    @Override
    public String toString() {
        return name + " (" + sizeBytes + " bytes, " + identity + ")";
    }
}
