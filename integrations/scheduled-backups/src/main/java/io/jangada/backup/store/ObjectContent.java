package io.jangada.backup.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** The bytes of a new object, which a store may read in parts and more than once. */
public record ObjectContent(long bytes, Ranges ranges) {
    public static final ObjectContent EMPTY = of(new byte[0]);

    /** Opens a part of the content. */
    @FunctionalInterface
    public interface Ranges {
        InputStream open(long from, long length);
    }

    public static ObjectContent of(byte[] all) {
        return new ObjectContent(all.length, (from, length) -> new ByteArrayInputStream(all, (int) from, (int) length));
    }

    /** Returns the content of a file. Its streams do not close the file. */
    public static ObjectContent of(FileChannel file) throws IOException {
        return new ObjectContent(file.size(), (from, length) -> new FileRange(file, from, from + length));
    }

    private static final class FileRange extends ArrayInput {
        private final FileChannel file;
        private final long end;
        private long position;

        FileRange(FileChannel file, long position, long end) {
            this.file = file;
            this.position = position;
            this.end = end;
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            if (position == end) {
                return length == 0 ? 0 : -1;
            }
            int count = file.read(ByteBuffer.wrap(target, from, (int) Math.min(length, end - position)), position);
            position += Math.max(0, count);
            return count;
        }
    }
}
