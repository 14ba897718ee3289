package io.jangada.storage.snapshot;

import io.jangada.storage.device.ForwardingDisk;
import io.jangada.storage.device.ForwardingFile;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import io.jangada.storage.log.LogFailure;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongSupplier;

/**
 * The disk for snapshots. Its files cannot use the disk space that the next segment of the log needs: a failed snapshot
 * is repeated later, but a log without space blocks the node.
 *
 * <p>The log and the snapshots share a folder. After a failed sync of the folder, the next sync can succeed although a
 * file name is lost, perhaps that of a segment. So a failed sync also fails the log.
 */
public final class SnapshotDisk extends ForwardingDisk {
    private final long reservedBytes;
    private final LongSupplier maxFileBytes;
    private final LogFailure logFailure;
    private volatile boolean synced;

    /**
     * Creates a view of the disk of a log.
     *
     * @param reservedBytes the space that remains for the log
     * @param maxFileBytes returns the limit for a file that is created now
     * @param logFailure receives the failure if the folder cannot be synced
     */
    public SnapshotDisk(Disk disk, long reservedBytes, LongSupplier maxFileBytes, LogFailure logFailure) {
        super(disk);
        this.reservedBytes = reservedBytes;
        this.maxFileBytes = maxFileBytes;
        this.logFailure = logFailure;
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new SnapshotFile(name, super.open(name), Long.MAX_VALUE);
    }

    @Override
    public DiskFile create(String name) throws IOException {
        return new SnapshotFile(name, super.create(name), maxFileBytes.getAsLong());
    }

    @Override
    public void sync() throws IOException {
        try {
            super.sync();
            synced = true;
        } catch (IOException | RuntimeException e) {
            logFailure.set(e);
            throw e;
        }
    }

    public boolean wasSynced() {
        return synced;
    }

    @Override
    public long usableBytes() {
        long usable = super.usableBytes();
        return usable == Long.MAX_VALUE ? usable : Math.max(0, usable - reservedBytes);
    }

    private final class SnapshotFile extends ForwardingFile {
        private final String name;
        private final long maxBytes;

        SnapshotFile(String name, DiskFile file, long maxBytes) {
            super(file);
            this.name = name;
            this.maxBytes = maxBytes;
        }

        @Override
        public void write(ByteBuffer source, long position) throws IOException {
            long growth = position + source.remaining() - size();
            if (growth > 0 && usableBytes() < growth) {
                throw new IOException("cannot write " + name + " in " + location() + ": the file system has only "
                        + disk().usableBytes() + " bytes left, and up to " + reservedBytes
                        + " are kept for the log; free space there");
            }
            if (position + source.remaining() > maxBytes) {
                throw new IOException("cannot write " + name + " in " + location() + ": more than " + maxBytes
                        + " bytes would use the reserve of the other groups; free space there");
            }
            super.write(source, position);
        }
    }
}
