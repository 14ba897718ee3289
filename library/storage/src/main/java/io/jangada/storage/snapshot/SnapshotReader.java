package io.jangada.storage.snapshot;

import io.jangada.storage.CorruptSnapshotException;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads a snapshot file in chunks, and checks each chunk every time. Not thread-safe. */
final class SnapshotReader implements Closeable {
    private final String location;
    private final StoredSnapshot snapshot;
    private final DiskFile file;
    private final ByteBuffer window;

    SnapshotReader(Disk disk, StoredSnapshot snapshot) throws IOException {
        this.location = disk.location();
        this.snapshot = snapshot;
        this.file = disk.open(snapshot.name());
        int chunkBytes = (int) Math.min(snapshot.layout().chunkBytes(), snapshot.contentBytes());
        this.window = ByteBuffer.allocate(SnapshotLayout.CHECKSUM_BYTES + chunkBytes);
    }

    StoredSnapshot snapshot() {
        return snapshot;
    }

    /** Returns the content of this chunk, which is valid until the next call. */
    ByteBuffer chunk(long number) throws IOException {
        SnapshotLayout layout = snapshot.layout();
        int length = layout.lengthOf(number, snapshot.contentBytes());
        window.clear().limit(SnapshotLayout.CHECKSUM_BYTES + length);
        long position = layout.position(number);
        if (SnapshotFormatException.read(file, window, position, location, snapshot.name()) < window.limit()) {
            throw damaged(position, "the file ends inside a chunk");
        }
        window.position(SnapshotLayout.CHECKSUM_BYTES);
        if (window.getInt(0) != layout.checksum(number, window)) {
            throw damaged(position, "the checksum of the content is wrong");
        }
        return window;
    }

    /** Returns this part of the content, which must exist completely. */
    byte[] read(long offset, int length) throws IOException {
        byte[] bytes = new byte[length];
        int chunkBytes = snapshot.layout().chunkBytes();
        int done = 0;
        while (done < length) {
            long at = offset + done;
            ByteBuffer content = chunk(at / chunkBytes);
            content.position(content.position() + (int) (at % chunkBytes));
            int count = Math.min(content.remaining(), length - done);
            content.get(bytes, done, count);
            done += count;
        }
        return bytes;
    }

    CorruptSnapshotException damaged(long offset, String problem) {
        return new CorruptSnapshotException(location, snapshot.name(), offset, problem);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
