package io.jangada.storage.snapshot;

import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.disk.ForwardingDisk;
import io.jangada.storage.disk.ForwardingFile;
import io.jangada.storage.log.LogFailure;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The disk for snapshots. Its files cannot use the disk space that the next segment of the log needs: a failed snapshot
 * is repeated later, but a failed log stops the node.
 *
 * <p>The log and the snapshots share a folder. After a failed sync of the folder, the next sync can succeed although a
 * file name is lost, perhaps that of a segment. So a failed sync also fails the log.
 */
public final class SnapshotDisk extends ForwardingDisk {
    private final long reservedBytes;
    private final LogFailure logFailure;

    /**
     * Creates a view of the disk of a log.
     *
     * @param reservedBytes the space that remains for the log
     * @param logFailure receives the failure if the folder cannot be synced
     */
    public SnapshotDisk(Disk disk, long reservedBytes, LogFailure logFailure) {
        super(disk);
        this.reservedBytes = reservedBytes;
        this.logFailure = logFailure;
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new SnapshotFile(name, super.open(name));
    }

    @Override
    public DiskFile create(String name) throws IOException {
        return new SnapshotFile(name, super.create(name));
    }

    @Override
    public void sync() throws IOException {
        try {
            super.sync();
        } catch (IOException | RuntimeException e) {
            logFailure.set(e);
            throw e;
        }
    }

    @Override
    public long usableBytes() {
        long usable = super.usableBytes();
        return usable == Long.MAX_VALUE ? usable : Math.max(0, usable - reservedBytes);
    }

    private final class SnapshotFile extends ForwardingFile {
        private final String name;

        SnapshotFile(String name, DiskFile file) {
            super(file);
            this.name = name;
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            long growth = position + source.remaining() - size();
            if (growth > 0 && usableBytes() < growth) {
                throw new IOException("cannot write " + name + " in " + location() + ": the file system has only "
                        + disk().usableBytes() + " bytes left, and " + reservedBytes
                        + " of them are kept for the log; free space there");
            }
            super.write(source, position);
        }
    }
}
