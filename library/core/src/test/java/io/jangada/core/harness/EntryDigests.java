package io.jangada.core.harness;

import io.jangada.core.model.Entry;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/** A state machine that keeps 16 bytes for each entry of any type, so that the size of a snapshot is predictable. */
final class EntryDigests implements TestStateMachine {
    private static final int DIGEST_BYTES = 16;

    private final ByteArrayOutputStream digests = new ByteArrayOutputStream();

    @Override
    public void apply(Entry entry) {
        byte[] digest = new byte[DIGEST_BYTES];
        digest[0] = (byte) entry.index();
        digest[1] = (byte) entry.term();
        digest[2] = (byte) Arrays.hashCode(entry.payload());
        digests.writeBytes(digest);
    }

    @Override
    public byte[] content() {
        return digests.toByteArray();
    }

    @Override
    public void restore(byte[] content) {
        digests.reset();
        digests.writeBytes(content);
    }
}
