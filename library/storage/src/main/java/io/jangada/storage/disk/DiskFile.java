package io.jangada.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file of a {@link Disk}. The message of each {@link IOException} contains its name. */
public interface DiskFile extends Closeable {

    /** Returns the length in bytes. */
    long size() throws IOException;

    /**
     * Reads from this position until the target is full or the file ends. Returns the number of bytes, 0 at the end of
     * the file.
     */
    int read(ByteBuffer target, long position) throws IOException;

    /**
     * Writes the remaining bytes of the source at this position, and extends the file if necessary. They are durable
     * after {@link #force}.
     */
    void write(ByteBuffer source, long position) throws IOException;

    /**
     * Makes the content and the length of the file durable.
     *
     * @param metadata whether other metadata, such as times, must be durable too
     */
    void force(boolean metadata) throws IOException;

    /** Truncates the file to this length. Has no effect on a shorter file. */
    void truncate(long size) throws IOException;
}
