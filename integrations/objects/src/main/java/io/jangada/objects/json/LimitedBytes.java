package io.jangada.objects.json;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;

/** An output that counts all bytes, and stores them only while they are within a limit. */
final class LimitedBytes extends OutputStream {
    final ByteArrayOutputStream stored = new ByteArrayOutputStream();
    long count;
    private final int limit;

    LimitedBytes(int limit) {
        this.limit = limit;
    }

    @Override
    public void write(int value) {
        if (++count <= limit) {
            stored.write(value);
        }
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        count += length;
        if (count <= limit) {
            stored.write(bytes, offset, length);
        }
    }
}
