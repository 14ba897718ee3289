package io.jangada.storage;

import io.jangada.storage.snapshot.SnapshotFingerprint;
import java.nio.ByteBuffer;

/** A 64-bit checksum of the content of a snapshot: CRC-32C in the upper half, CRC-32 in the lower half. */
public final class Fingerprint {
    private final SnapshotFingerprint fingerprint = new SnapshotFingerprint();

    /** Adds the remaining bytes of the buffer, and keeps its position. */
    public void update(ByteBuffer bytes) {
        fingerprint.update(bytes);
    }

    public long value() {
        return fingerprint.value();
    }
}
