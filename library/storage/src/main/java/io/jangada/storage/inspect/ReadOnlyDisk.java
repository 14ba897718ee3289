package io.jangada.storage.inspect;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.disk.ForwardingDisk;
import io.jangada.storage.disk.ForwardingFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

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
        return created.contains(name) ? new EmptyFile() : new ReadOnlyFile(super.open(name));
    }

    @Override
    public DiskFile create(String name) {
        created.add(name);
        return new EmptyFile();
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

    /** An existing file. */
    private static final class ReadOnlyFile extends ForwardingFile {
        ReadOnlyFile(DiskFile file) {
            super(file);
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
    }

    /** A new file, which does not really exist. */
    private static final class EmptyFile implements DiskFile {
        @Override
        public long size() {
            return 0;
        }

        @Override
        public int read(ByteBuffer target, long position) {
            return 0;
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
        public void close() {
            // nothing to close
        }
    }
}
