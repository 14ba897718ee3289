package io.jangada.backup.write;

import io.jangada.backup.store.ArrayInput;
import io.jangada.backup.store.ArrayOutput;
import io.jangada.storage.disk.DiskFile;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** Buffered streams on the files of a disk. Closing a stream closes its file. */
final class DiskStreams {
    private static final int BUFFER_BYTES = 32 << 10;

    private DiskStreams() {}

    static InputStream reading(DiskFile file) {
        return new BufferedInputStream(
                new ArrayInput() {
                    private long position;

                    @Override
                    public int read(byte[] target, int from, int length) throws IOException {
                        int count = file.read(ByteBuffer.wrap(target, from, length), position);
                        position += count;
                        return count == 0 ? -1 : count;
                    }

                    @Override
                    public void close() throws IOException {
                        file.close();
                    }
                },
                BUFFER_BYTES);
    }

    static OutputStream writing(DiskFile file, long start) {
        return new BufferedOutputStream(
                new ArrayOutput() {
                    private long position = start;

                    @Override
                    public void write(byte[] bytes, int from, int length) throws IOException {
                        file.write(ByteBuffer.wrap(bytes, from, length), position);
                        position += length;
                    }

                    @Override
                    public void close() throws IOException {
                        file.close();
                    }
                },
                4 * BUFFER_BYTES);
    }
}
