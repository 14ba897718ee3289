package io.jangada.storage.snapshot;

import io.jangada.storage.CorruptSnapshotException;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads a state file in chunks, and checks each chunk every time. Not thread-safe. */
final class PartReader implements Closeable {
    private final String location;
    private final SnapshotPart part;
    private final DiskFile file;
    private final ByteBuffer window;

    PartReader(Disk disk, SnapshotPart part) throws IOException {
        this.location = disk.location();
        this.part = part;
        this.file = disk.open(part.fileName());
        this.window = ByteBuffer.allocate((int) Math.min(part.chunkBytes(), part.sizeBytes()));
    }

    /** Returns the content of this chunk, which is valid until the next call. */
    ByteBuffer chunk(int number) throws IOException {
        window.clear().limit(part.lengthOf(number));
        long position = part.positionOf(number);
        if (SnapshotFormatException.read(file, window, position, location, part.fileName()) < window.limit()) {
            throw damaged(number, "the file ends inside a chunk");
        }
        if (!part.isChunk(number, window.flip())) {
            throw damaged(number, "the checksum of the chunk is wrong");
        }
        return window;
    }

    /** Reads content into the target until the target is full or the file ends. */
    void read(long offset, ByteBuffer target) throws IOException {
        long at = offset;
        while (target.hasRemaining() && at < part.sizeBytes()) {
            ByteBuffer content = chunk((int) (at / part.chunkBytes()));
            content.position((int) (at % part.chunkBytes()));
            int count = Math.min(content.remaining(), target.remaining());
            target.put(content.limit(content.position() + count));
            at += count;
        }
    }

    /** Reads and checks the whole file. */
    void verify() throws IOException {
        for (int chunk = 0; chunk < part.chunks(); chunk++) {
            chunk(chunk);
        }
        verifyLength();
    }

    void verifyLength() throws IOException {
        if (file.size() != part.sizeBytes()) {
            throw damaged(part.chunks(), "the file is longer than its content");
        }
    }

    private CorruptSnapshotException damaged(int chunk, String problem) {
        return new CorruptSnapshotException(location, part.fileName(), part.positionOf(chunk), problem);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
