package io.jangada.server.etcdfile;

import io.jangada.api.internal.PrivateFiles;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Temporary bytes, which move to a file when they exceed a buffer. On Unix the file has no name, so it does not outlive
 * a killed process. Not thread-safe.
 */
public final class Scratch implements Closeable {
    private static final int BUFFER_BYTES = 256 << 10;
    private static final long CHECK_BYTES = 16 << 20;

    private final Place place;
    private byte[] buffer = {};
    private int filled;
    private long stored;
    private long checkedUpTo;
    private @Nullable FileChannel file;

    /**
     * The folder for temporary files.
     *
     * @param reserveBytes the disk space that must stay free
     */
    public record Place(Path folder, long reserveBytes) {}

    Scratch(Place place) {
        this.place = place;
    }

    long size() {
        return stored + filled;
    }

    /** Appends the bytes and returns their offset. */
    long append(byte[] bytes) throws IOException {
        long offset = size();
        if (bytes.length > BUFFER_BYTES - filled) {
            store(ByteBuffer.wrap(buffer, 0, filled));
            filled = 0;
        }
        if (bytes.length > BUFFER_BYTES) {
            store(ByteBuffer.wrap(bytes));
            return offset;
        }
        if (filled + bytes.length > buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.min(BUFFER_BYTES, 2 * (filled + bytes.length)));
        }
        System.arraycopy(bytes, 0, buffer, filled, bytes.length);
        filled += bytes.length;
        return offset;
    }

    private void store(ByteBuffer bytes) throws IOException {
        try {
            requireSpace(bytes.remaining());
            FileChannel channel = file();
            while (bytes.hasRemaining()) {
                stored += channel.write(bytes, stored);
            }
        } catch (IOException e) {
            throw new IOException(
                    "cannot write a temporary file in " + place.folder() + ": " + e.getMessage()
                            + ". Check the free space and the permissions of the folder",
                    e);
        }
    }

    private void requireSpace(int bytes) throws IOException {
        if (place.reserveBytes() > 0 && stored + bytes > checkedUpTo) {
            long next = bytes + CHECK_BYTES;
            if (Files.getFileStore(place.folder()).getUsableSpace() - next < place.reserveBytes()) {
                throw new IOException("less than " + place.reserveBytes() + " bytes would stay free");
            }
            checkedUpTo = stored + next;
        }
    }

    private FileChannel file() throws IOException {
        if (file == null) {
            file = PrivateFiles.temporary(place.folder());
        }
        return file;
    }

    /** Returns bytes that were appended. */
    byte[] read(long offset, int length) throws IOException {
        byte[] bytes = new byte[length];
        int inFile = (int) Math.max(0, Math.min(length, stored - offset));
        if (inFile > 0) {
            readFully(file(), ByteBuffer.wrap(bytes, 0, inFile), offset);
        }
        if (inFile < length) {
            System.arraycopy(buffer, (int) (offset + inFile - stored), bytes, inFile, length - inFile);
        }
        return bytes;
    }

    /** Fills a buffer whose position is 0 from this offset of a file. */
    static void readFully(FileChannel channel, ByteBuffer target, long offset) throws IOException {
        while (target.hasRemaining()) {
            if (channel.read(target, offset + target.position()) < 0) {
                throw new EOFException("the file ends at offset " + (offset + target.position()));
            }
        }
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}
