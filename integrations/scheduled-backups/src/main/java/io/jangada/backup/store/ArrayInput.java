package io.jangada.backup.store;

import java.io.IOException;
import java.io.InputStream;

/** A stream with a method only for arrays. */
public abstract class ArrayInput extends InputStream {
    /** Skips bytes of a stream, and closes it if that fails. */
    static InputStream skipping(InputStream in, long bytes) throws IOException {
        try {
            in.skipNBytes(bytes);
            return in;
        } catch (IOException e) {
            in.close();
            throw e;
        }
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public abstract int read(byte[] target, int from, int length) throws IOException;
}
