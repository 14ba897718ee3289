package io.jangada.storage.inspect;

import io.jangada.storage.device.ForwardingDisk;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A disk that ignores all changes. So the code that recovers a log can analyze a folder without modifying it. Written
 * data cannot be read back.
 */
public final class ReadOnlyDisk extends ForwardingDisk {
    private final Set<String> created = ConcurrentHashMap.newKeySet();

    public ReadOnlyDisk(Disk disk) {
        super(disk);
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new ReadOnlyFile(created.contains(name) ? null : super.open(name));
    }

    @Override
    public DiskFile create(String name) {
        created.add(name);
        return new ReadOnlyFile(null);
    }

    @Override
    public boolean link(Path source, String name) {
        return false;
    }

    @Override
    public void delete(String name) {
        // ignored
    }

    @Override
    public void rename(String from, String to) throws IOException {
        if (created.contains(from) && !list().contains(to)) {
            created.add(to);
        }
    }

    @Override
    public void sync() {
        // nothing to sync
    }

    @Override
    public Closeable lock(String name) throws IOException {
        return lockUnchanged(name);
    }

    /**
     * A file that ignores all changes.
     *
     * @param existing the real file; null for a new file, which is empty
     */
    private record ReadOnlyFile(@Nullable DiskFile existing) implements DiskFile {
        @Override
        public long size() throws IOException {
            return existing == null ? 0 : existing.size();
        }

        @Override
        public int read(ByteBuffer target, long position) throws IOException {
            return existing == null ? 0 : existing.read(target, position);
        }

        @Override
        public void write(ByteBuffer source, long position) {
            source.position(source.limit());
        }

        @Override
        public void force(boolean metadata) {
            // nothing to sync
        }

        @Override
        public void truncate(long size) {
            // ignored
        }

        @Override
        public void close() throws IOException {
            if (existing != null) {
                existing.close();
            }
        }
    }
}
