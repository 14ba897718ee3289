package io.jangada.storage.snapshot;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Computes the identity and the checksums of a state file from its chunks, in order. */
final class PartHasher {
    private final int chunkBytes;
    private final Consumer<ByteBuffer> digest;
    private final Supplier<String> identity;
    private int[] checksums = new int[16];
    private int chunks;
    private long size;

    private PartHasher(int chunkBytes, Consumer<ByteBuffer> digest, Supplier<String> identity) {
        this.chunkBytes = chunkBytes;
        this.digest = digest;
        this.identity = identity;
    }

    /** Returns a hasher for a file whose identity is its SHA-256. */
    static PartHasher withDigest(int chunkBytes) {
        MessageDigest digest = newDigest();
        return new PartHasher(chunkBytes, digest::update, () -> HexFormat.of().formatHex(digest.digest()));
    }

    /** Returns a hasher that computes only the checksums. */
    static PartHasher withIdentity(int chunkBytes, String identity) {
        return new PartHasher(chunkBytes, content -> {}, () -> identity);
    }

    private static MessageDigest newDigest() {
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
        digest.accept(content.duplicate());
    }

    /** Returns the description of the file. Call this only once. */
    SnapshotPart finish(String name) {
        return new SnapshotPart(name, size, identity.get(), chunkBytes, Arrays.copyOf(checksums, chunks));
    }
}
