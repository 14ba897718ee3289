package io.jangada.server.data;

import io.jangada.backup.store.ArrayOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * Marks the stream of a state as compacted at its revision, so that a store needs no memory for its history. Only the
 * header changes, because a store skips compacted history when it reads.
 */
final class CompactedState extends ArrayOutput {
    /** The header of a stream ends with the revision and the compact revision (docs/internals/formats/store.md). */
    private static final int HEADER_BYTES = 40;

    private static final int REVISION_AT = 24;

    private final OutputStream target;
    private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);

    CompactedState(OutputStream target) {
        this.target = target;
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        int count = Math.min(length, header.remaining());
        if (count > 0 && !header.put(bytes, from, count).hasRemaining()) {
            header.putLong(REVISION_AT + Long.BYTES, header.getLong(REVISION_AT));
            target.write(header.array());
        }
        target.write(bytes, from + count, length - count);
    }
}
