package io.jangada.bench.group;

import io.jangada.storage.device.ForwardingDisk;
import io.jangada.storage.device.ForwardingFile;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.disk.DiskFile;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;

/** A disk on which each sync of a file takes at least 5 ms. */
final class SlowSyncDisk extends ForwardingDisk {
    private static final long SYNC_NANOS = 5_000_000;

    SlowSyncDisk(Disk disk) {
        super(disk);
    }

    @Override
    public DiskFile open(String name) throws IOException {
        return new SlowFile(disk().open(name));
    }

    @Override
    public DiskFile openForBlocks(String name) throws IOException {
        return new SlowFile(disk().openForBlocks(name));
    }

    @Override
    public DiskFile create(String name) throws IOException {
        return new SlowFile(disk().create(name));
    }

    private static final class SlowFile extends ForwardingFile {
        SlowFile(DiskFile file) {
            super(file);
        }

        @Override
        public void force(boolean metadata) throws IOException {
            long end = System.nanoTime() + SYNC_NANOS;
            super.force(metadata);
            boolean parked = false;
            for (long wait = end - System.nanoTime(); wait > 0; wait = end - System.nanoTime()) {
                LockSupport.parkNanos(wait);
                parked = true;
            }
            if (parked) {
                // The wait may have consumed a wake-up that the node has sent to its thread.
                LockSupport.unpark(Thread.currentThread());
            }
        }
    }
}
