package io.jangada.storage.snapshot;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;

/** Computes the digest and the checksums of a state file from its chunks, in order. */
final class PartHasher {
    private final int chunkBytes;
    private final MessageDigest digest;
    private int[] checksums = new int[16];
    private int chunks;
    private long size;

    PartHasher(int chunkBytes) {
        this.chunkBytes = chunkBytes;
        this.digest = newDigest();
    }

    static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime has no SHA-256, which every one must have", e);
        }
    }

    /** Adds the remaining bytes of the buffer, and keeps its position. Only the last chunk may be shorter. */
    void add(ByteBuffer content) {
        if (chunks == checksums.length) {
            checksums = Arrays.copyOf(checksums, chunks * 2);
        }
        checksums[chunks++] = SnapshotPart.checksumOf(content);
        size += content.remaining();
        digest.update(content.duplicate());
    }

    /** Returns the description of the file. Call this only once. */
    SnapshotPart finish(String name) {
        return new SnapshotPart(
                name, size, HexFormat.of().formatHex(digest.digest()), chunkBytes, Arrays.copyOf(checksums, chunks));
    }
}
