package io.jangada.api.internal;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A stream of content that is read and checked in chunks. Not thread-safe. */
public abstract class ChunkStream extends InputStream {

    private ByteBuffer current = ByteBuffer.allocate(0);

    /** Returns the next chunk, which is not empty and valid until the next call, or null at the end. */
    protected abstract @Nullable ByteBuffer next() throws IOException;

    @Override
    public int read() throws IOException {
        return advance() ? current.get() & 0xff : -1;
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!advance()) {
            return -1;
        }
        int count = Math.min(length, current.remaining());
        current.get(target, from, count);
        return count;
    }

    /** Loads the next chunk if necessary. Returns false at the end. */
    private boolean advance() throws IOException {
        if (!current.hasRemaining()) {
            ByteBuffer following = next();
            if (following == null) {
                return false;
            }
            current = following;
        }
        return true;
    }
}
