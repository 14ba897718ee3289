package io.jangada.server.data;

import io.jangada.backup.store.ArrayOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * Raises the revision of a state and marks it as compacted. A watch that continues from an earlier cluster then ends
 * with an error, and its client reads the keys again.
 *
 * @param amount the number that is added to the revision; 0 changes nothing
 */
public record RevisionBump(long amount) {
    public static final RevisionBump NONE = new RevisionBump(0);

    /** The largest amount. A million restores with it cannot make a revision overflow. */
    public static final long MAX_AMOUNT = 1_000_000_000_000L;

    /** The header of a stream ends with the revision and the compact revision (docs/internals/formats/store.md). */
    private static final int HEADER_BYTES = 40;

    private static final int REVISION_AT = 24;

    public RevisionBump {
        if (amount < 0 || amount > MAX_AMOUNT) {
            throw new IllegalArgumentException("the amount must be from 0 to " + MAX_AMOUNT + ", but is " + amount);
        }
    }

    public boolean isNone() {
        return amount == 0;
    }

    /** Returns the changed state. Only its header differs, because a store skips compacted history when it reads. */
    BackupWriter.Content applyTo(BackupWriter.Content state) {
        return isNone() ? state : out -> state.writeTo(new HeaderChange(out));
    }

    private final class HeaderChange extends ArrayOutput {
        private final OutputStream target;
        private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);

        HeaderChange(OutputStream target) {
            this.target = target;
        }

        @Override
        public void write(byte[] bytes, int from, int length) throws IOException {
            int count = Math.min(length, header.remaining());
            if (count > 0 && !header.put(bytes, from, count).hasRemaining()) {
                long revision = header.getLong(REVISION_AT) + amount;
                header.putLong(REVISION_AT, revision).putLong(REVISION_AT + Long.BYTES, revision);
                target.write(header.array());
            }
            target.write(bytes, from + count, length - count);
        }
    }
}
