package io.jangada.storage.snapshot;

import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;

/** A 64-bit checksum of the content of a snapshot: CRC-32C in the upper half, CRC-32 in the lower half. */
public final class SnapshotFingerprint {
    private final CRC32C upper = new CRC32C();
    private final CRC32 lower = new CRC32();

    /** Returns the fingerprint of these bytes. */
    public static long of(byte[] bytes) {
        SnapshotFingerprint fingerprint = new SnapshotFingerprint();
        fingerprint.update(ByteBuffer.wrap(bytes));
        return fingerprint.value();
    }

    /** Adds the remaining bytes of the buffer, and keeps its position. */
    public void update(ByteBuffer bytes) {
        upper.update(bytes.duplicate());
        lower.update(bytes.duplicate());
    }

    public long value() {
        return (upper.getValue() << 32) | lower.getValue();
    }
}
